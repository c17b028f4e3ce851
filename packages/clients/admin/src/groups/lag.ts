import {
  responseText,
  atBrokers,
  atLeaders,
  checked,
  type Cluster,
  type CommittedOffset,
  type Connection,
  listOffsets,
  logPlace,
  type OffsetResponse,
  partitionText,
  type TopicPartition
} from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import * as s from '../schema.ts'
import type { Session } from '../session.ts'
import { allGroups, type ListedGroup } from './all-groups.ts'
import { offsetsOfGroups } from './committed.ts'
import { mapInSlices } from './map-in-slices.ts'
import { offsetsOfShareGroups, type ShareOffset } from './share-offsets.ts'

export const partitionLagFields = {
  ...s.partitionFields,
  committedOffset: s.integer(),
  endOffset: s.nullable(s.integer('Null if the partition has no leader, or if its topic was deleted.')),
  stableOffset: s.nullable(
    s.integer('The last stable offset, which is less than the end offset while a transaction is open.')
  ),
  lag: s.nullable(s.integer('The number of records between the committed offset and the last stable offset.')),
  lagSeconds: s.nullable(s.integer('The age of the oldest unread record. 0 if there is no lag, null if unknown.'))
}

export type PartitionLag = s.ObjectOf<typeof partitionLagFields>

type LogEnd = Pick<PartitionLag, 'endOffset' | 'stableOffset'> & { readonly errorCode: number }

/** The end of each partition, keyed by `partitionText`. */
type LogEnds = ReadonlyMap<string, LogEnd>

/** Sends two requests to each leader, even if `partitions` contains duplicates. Skips leaders that do not respond. */
export async function logEnds(cluster: Cluster, partitions: readonly TopicPartition[]): Promise<LogEnds> {
  const ends = new Map<string, LogEnd>()
  await atLeaders(cluster, distinct(partitions), async (_, led) => {
    // The order of these two requests matters. If a record arrives between them, it must not be mistaken for an open
    // transaction.
    const latest = await listOffsets(cluster, led, logPlace.latest)
    const stable = await listOffsets(cluster, led, logPlace.latest, { readCommitted: true })
    for (const [name, response] of latest) {
      const [end, stableOffset] = [offsetIn(response), offsetIn(stable.get(name))]
      const errorCode = stable.get(name)?.errorCode ?? ErrorCode.LEADER_NOT_AVAILABLE
      ends.set(name, { endOffset: end === null ? null : Math.max(end, stableOffset ?? 0), stableOffset, errorCode })
    }
  })
  return ends
}

export const distinct = (partitions: readonly TopicPartition[]): TopicPartition[] => [
  ...new Map(partitions.map((partition) => [partitionText(partition), partition])).values()
]

const offsetIn = (response: OffsetResponse | undefined): number | null =>
  response?.errorCode === ErrorCode.NONE ? response.offset : null

/** If a leader does not report its end offset, the lag is null. With `requireAll`, the call fails instead. */
export async function partitionLags(
  cluster: Cluster,
  committed: readonly CommittedOffset[],
  { requireAll = false } = {}
): Promise<PartitionLag[]> {
  const ends = await logEnds(cluster, committed)
  for (const name of requireAll ? committed.map(partitionText) : [])
    checked(ends.get(name)?.errorCode ?? ErrorCode.LEADER_NOT_AVAILABLE, `the end offset of ${name}`)
  return committed.map((offset) => lagAt(offset, ends))
}

function lagAt({ topic, partition, offset }: CommittedOffset, ends: LogEnds): PartitionLag {
  const { endOffset = null, stableOffset = null } = ends.get(partitionText({ topic, partition })) ?? {}
  const lag = stableOffset === null ? null : Math.max(0, stableOffset - offset)
  return { topic, partition, committedOffset: offset, endOffset, stableOffset, lag, lagSeconds: lag === 0 ? 0 : null }
}

/** The coordinator computes a share group's lag (KIP-1226). This function omits partitions with no start offset. */
export const shareLags = (offsets: readonly ShareOffset[]): PartitionLag[] =>
  offsets.flatMap(({ topic, partition, startOffset: committedOffset, lag }) => {
    if (committedOffset === null) return []
    const lagSeconds = lag === 0 ? 0 : null
    return { topic, partition, committedOffset, endOffset: null, stableOffset: null, lag, lagSeconds }
  })

export const isBehind = ({ lag }: Pick<PartitionLag, 'lag'>): boolean => lag !== null && lag > 0

export const totalLag = (partitions: readonly Pick<PartitionLag, 'lag'>[]): number =>
  partitions.reduce((sum, { lag }) => sum + (lag ?? 0), 0)

export interface LagSummary<Lag extends PartitionLag = PartitionLag> {
  readonly partitions: readonly Lag[]
  /** The sum of the known lags, or null if no lag is known. */
  readonly lag: number | null
  readonly lagSeconds: number | null
  /** The partition with the worst lag, or null if no partition is behind. */
  readonly worst: Lag | null
}

type Lag = Pick<PartitionLag, 'lag' | 'lagSeconds'>

export const worstFirst = (a: Lag, b: Lag): number =>
  (b.lagSeconds ?? 0) - (a.lagSeconds ?? 0) || (b.lag ?? 0) - (a.lag ?? 0)

export function lagSummary<Lag extends PartitionLag>(partitions: readonly Lag[]): LagSummary<Lag> {
  const [worst] = partitions.filter(({ lag }) => lag !== null).sort(worstFirst)
  if (worst === undefined) return { partitions, lag: null, lagSeconds: null, worst: null }
  const lag = totalLag(partitions)
  return { partitions, lag, lagSeconds: worst.lagSeconds, worst: lag > 0 ? worst : null }
}

export interface GroupOffsetsLag extends ListedGroup {
  readonly partitions: readonly PartitionLag[]
  /** True if the group has offsets and the lag of every partition is known. */
  readonly isComplete: boolean
}

/** A coordinator handles a whole request in one iteration of its event loop, so requests must stay small. */
const GROUPS_PER_REQUEST = 50

/**
 * Returns all groups, along with the lag of each group for which `mayDescribe` is true. `unlisted` explains why the
 * list of groups may be incomplete. `missing` explains why either groups or their offsets may be missing.
 */
export async function groupLags(
  session: Session,
  mayDescribe: (group: string) => boolean = () => true
): Promise<{ groups: GroupOffsetsLag[]; unlisted: string[]; missing: string[] }> {
  const { cluster } = session
  const listed = await allGroups(cluster)
  const ofKind = (isShare: boolean) =>
    listed.groups.filter(({ id, type }) => (type === 'share') === isShare && mayDescribe(id))
  const [consumer, share] = await Promise.all([
    atCoordinators(cluster, ofKind(false), offsetsOfGroups),
    atCoordinators(cluster, ofKind(true), offsetsOfShareGroups)
  ])
  const partitions = new Map<string, TopicPartition>()
  await mapInSlices(session, [...consumer.found.values()], (offsets) =>
    offsets.forEach((at) => partitions.set(partitionText(at), at))
  )
  const ends = await logEnds(cluster, [...partitions.values()])
  const groups = await mapInSlices(session, listed.groups, (group) => {
    const starts = share.found.get(group.id) ?? []
    const lags = consumer.found.get(group.id)?.map((offset) => lagAt(offset, ends)) ?? shareLags(starts)
    const isComplete = lags.length > 0 && [...lags, ...starts].every(({ lag }) => lag !== null)
    return { ...group, partitions: lags, isComplete }
  })
  const missing = [...new Set([...listed.missing, ...consumer.missing, ...share.missing])]
  return { groups, unlisted: listed.missing, missing }
}

type GroupOffsets<Offset> = { readonly group: string; readonly errorCode: number; readonly offsets: Offset[] }

async function atCoordinators<Offset>(
  cluster: Cluster,
  groups: readonly ListedGroup[],
  fetchOffsets: (coordinator: Connection, ids: readonly string[]) => Promise<GroupOffsets<Offset>[]>
): Promise<{ found: Map<string, Offset[]>; missing: string[] }> {
  const { found, missing } = await atBrokers(cluster, async (broker) => {
    const ids = groups.filter(({ coordinator }) => coordinator === broker).map(({ id }) => id)
    const responses = []
    while (ids.length > 0)
      responses.push(...(await fetchOffsets(await cluster.broker(broker), ids.splice(0, GROUPS_PER_REQUEST))))
    return responses
  })
  const offsetsByGroup = new Map<string, Offset[]>()
  for (const { group, errorCode, offsets } of found) {
    if (errorCode === ErrorCode.NONE) offsetsByGroup.set(group, offsets)
    else missing.push(responseText(errorCode))
  }
  return { found: offsetsByGroup, missing }
}
