import { groupBy } from '@gregor/base'
import { atBrokers } from '@gregor/cli/client/at-brokers'
import { answerText } from '@gregor/cli/client/checked'
import type { Cluster } from '@gregor/cli/client/cluster'
import { partitionText, type TopicPartition } from '@gregor/cli/client/partitions'
import { offsetsOfGroups } from '@gregor/cli/commands/groups/committed'
import { lagInRecords, logEnds } from '@gregor/cli/commands/groups/lag'
import { allGroups, type ListedGroup } from '@gregor/cli/commands/groups/list'
import { type HttpRequest, rights } from '@gregor/http'
import { ErrorCode } from '@gregor/protocol'
import { withLagSeconds } from './lag-seconds.ts'
import { type LagTotal, lagTotal, worstFirst } from './lag-total.ts'
import { mapInTurns } from './map-in-turns.ts'

export interface GroupLag extends ListedGroup, LagTotal {}

/** A coordinator answers a request in one turn of its event loop. */
const groupsPerRequest = 50

/**
 * The lag of all groups that the caller may see, for every page that shows one. `missing` says why some may be absent. With
 * `seconds: false` no records are read.
 */
export async function groupLags(
  request: Pick<HttpRequest, 'session' | 'node' | 'caller'>,
  { seconds = true }: { readonly seconds?: boolean } = {}
): Promise<{ groups: GroupLag[]; missing: string[] }> {
  const { cluster } = request.session
  const listed = await allGroups(cluster)
  const describable = listed.groups.filter(({ id }) => request.caller.may(rights.group.describe, id))
  const { found, missing } = await offsetsOf(cluster, describable)
  const offsets = new Map(found.map((answer) => [answer.group, answer.offsets]))
  const partitions = new Map<string, TopicPartition>()
  await mapInTurns(request.node, found, (answer) =>
    answer.offsets.forEach((at) => partitions.set(partitionText(at), at))
  )
  const ends = await logEnds(cluster, [...partitions.values()])
  const inRecords = await mapInTurns(request.node, listed.groups, ({ id }) =>
    (offsets.get(id) ?? []).map((offset) => lagInRecords(offset, ends))
  )
  const lags = seconds ? await withLagSeconds(request, inRecords) : inRecords
  const refusals = found
    .filter(({ errorCode }) => errorCode !== ErrorCode.NONE)
    .map(({ errorCode }) => answerText(errorCode))
  return {
    groups: await mapInTurns(request.node, listed.groups, (group, index) => ({ ...group, ...lagTotal(lags[index]!) })),
    missing: [...new Set([...listed.missing, ...missing, ...refusals])]
  }
}

function offsetsOf(cluster: Cluster, groups: readonly ListedGroup[]) {
  return atBrokers(cluster, async (broker) => {
    const ids = groups.filter(({ coordinator }) => coordinator === broker).map(({ id }) => id)
    const answers = []
    while (ids.length > 0)
      answers.push(...(await offsetsOfGroups(await cluster.broker(broker), ids.splice(0, groupsPerRequest))))
    return answers
  })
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
