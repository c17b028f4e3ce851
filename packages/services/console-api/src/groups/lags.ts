import { groupBy } from '@gregor/base'
import {
  allGroups,
  lagInRecords,
  type ListedGroup,
  logEnds,
  offsetsOfGroups,
  offsetsOfShareGroups
} from '@gregor/admin/groups'
import {
  answerText,
  atBrokers,
  type Cluster,
  type Connection,
  partitionText,
  type TopicPartition
} from '@gregor/client'
import { type HttpRequest, rights } from '@gregor/http'
import { ErrorCode } from '@gregor/protocol'
import { noReports, reportsOf } from './deliveries.ts'
import { withLagSeconds } from './lag-seconds.ts'
import { type GroupPartitionLag, type LagTotal, lagTotal, worstFirst } from './lag-total.ts'
import { mapInTurns } from './map-in-turns.ts'
import { shareLags, timedShareLags } from './share-lags.ts'

export interface GroupLag extends ListedGroup, LagTotal {}

type Asking = Pick<HttpRequest, 'session' | 'node' | 'caller'>

interface Lags {
  /** By group. */
  readonly lags: ReadonlyMap<string, readonly GroupPartitionLag[]>
  readonly missing: readonly string[]
}

/** A coordinator answers a request in one turn of its event loop. */
const GROUPS_PER_REQUEST = 50

/**
 * The lag of all groups that the caller may see, for every page that shows one. `missing` says why some may be absent. With
 * `seconds: false` no records are read.
 */
export async function groupLags(
  request: Asking,
  { seconds = true }: { readonly seconds?: boolean } = {}
): Promise<{ groups: GroupLag[]; missing: string[] }> {
  const listed = await allGroups(request.session.cluster)
  const describable = listed.groups.filter(({ id }) => request.caller.may(rights.group.describe, id))
  const ofType = (isShare: boolean) => describable.filter(({ type }) => (type === 'share') === isShare)
  const [consumers, shared] = await Promise.all([
    consumerLags(request, ofType(false), seconds),
    shareGroupLags(request, ofType(true), seconds)
  ])
  const groups = await mapInTurns(request.node, listed.groups, (group) => ({
    ...group,
    ...lagTotal(consumers.lags.get(group.id) ?? shared.lags.get(group.id) ?? [])
  }))
  return { groups, missing: [...new Set([...listed.missing, ...consumers.missing, ...shared.missing])] }
}

async function consumerLags(request: Asking, groups: readonly ListedGroup[], seconds: boolean): Promise<Lags> {
  const { cluster } = request.session
  const { found, missing } = await atCoordinators(cluster, groups, offsetsOfGroups)
  const partitions = new Map<string, TopicPartition>()
  await mapInTurns(request.node, found, (answer) =>
    answer.offsets.forEach((at) => partitions.set(partitionText(at), at))
  )
  const ends = await logEnds(cluster, [...partitions.values()])
  const inRecords = await mapInTurns(request.node, found, ({ offsets }) =>
    offsets.map((offset) => lagInRecords(offset, ends))
  )
  const lags = seconds ? await withLagSeconds(request, inRecords) : inRecords
  return { lags: new Map(found.map(({ group }, index) => [group, lags[index]!])), missing }
}

async function shareGroupLags(request: Asking, groups: readonly ListedGroup[], seconds: boolean): Promise<Lags> {
  const { found, missing } = await atCoordinators(request.session.cluster, groups, offsetsOfShareGroups)
  const queues = []
  for (const { group, offsets } of found) {
    const needsReports = seconds && offsets.some(({ lag }) => lag !== 0)
    queues.push({ group, offsets, reports: needsReports ? await reportsOf(request, { group }) : noReports })
  }
  const lags = seconds ? await timedShareLags(request, queues) : queues.map(shareLags)
  return {
    lags: new Map(found.map(({ group }, index) => [group, lags[index]!])),
    missing: [...missing, ...queues.flatMap(({ reports }) => reports.missing)]
  }
}

async function atCoordinators<Answer extends { readonly errorCode: number }>(
  cluster: Cluster,
  groups: readonly ListedGroup[],
  ask: (coordinator: Connection, ids: readonly string[]) => Promise<Answer[]>
): Promise<{ found: Answer[]; missing: string[] }> {
  const { found, missing } = await atBrokers(cluster, async (broker) => {
    const ids = groups.filter(({ coordinator }) => coordinator === broker).map(({ id }) => id)
    const answers = []
    while (ids.length > 0) answers.push(...(await ask(await cluster.broker(broker), ids.splice(0, GROUPS_PER_REQUEST))))
    return answers
  })
  const refused = found.filter(({ errorCode }) => errorCode !== ErrorCode.NONE)
  return { found, missing: [...missing, ...refused.map(({ errorCode }) => answerText(errorCode))] }
}

export interface TopicReader extends Pick<LagTotal, 'lag' | 'lagSeconds'> {
  readonly group: string
}

/** The groups that have offsets in each topic, with their lag there, worst first. */
export function readersByTopic(groups: readonly Pick<GroupLag, 'id' | 'partitions'>[]): Map<string, TopicReader[]> {
  const readers = groups.flatMap(({ id, partitions }) =>
    Array.from(
      groupBy(partitions, ({ topic }) => topic),
      ([topic, own]) => {
        const { lag, lagSeconds } = lagTotal(own)
        return { topic, group: id, lag, lagSeconds }
      }
    )
  )
  return groupBy(readers.sort(worstFirst), ({ topic }) => topic)
}
