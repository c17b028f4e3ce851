import type { Clock } from '@gregor/base'
import {
  atLeaders,
  type Cluster,
  listOffsets,
  logPlace,
  type OffsetAnswer,
  partitionText,
  type TopicPartition
} from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import type { CommittedOffset } from './committed.ts'
import { firstTimestamp, recordsAt } from './records-at.ts'

export interface PartitionLag {
  readonly topic: string
  readonly partition: number
  readonly committedOffset: number
  /** Null while the partition has no leader, or when its topic was deleted. */
  readonly endOffset: number | null
  /** The last stable offset: before the end while a transaction is open. */
  readonly stableOffset: number | null
  /** Records from the committed to the last stable offset: what the group could have read in any isolation level. */
  readonly lag: number | null
  /**
   * Age of the oldest unread record, by its timestamp and the clock of this machine; 0 without a lag, null when it is unknown.
   */
  readonly lagSeconds: number | null
}

/** The lag of a group in each partition. */
export async function lagOf(
  cluster: Cluster,
  clock: Clock,
  committed: readonly CommittedOffset[]
): Promise<PartitionLag[]> {
  const ends = await logEnds(cluster, committed)
  const lags = committed.map((offset) => lagInRecords(offset, ends))
  const times = await unreadTimes(cluster, lags.filter(isBehind))
  return lags.map((lag) => withSeconds(lag, times.get(positionText(lag)), clock.wallMs()))
}

/** By `partitionText`. */
export type LogEnds = ReadonlyMap<string, Pick<PartitionLag, 'endOffset' | 'stableOffset'>>

/** Asks each leader twice, however often a partition is named. The ends of a leader that does not answer are null. */
export async function logEnds(cluster: Cluster, partitions: readonly TopicPartition[]): Promise<LogEnds> {
  const ends = new Map<string, Pick<PartitionLag, 'endOffset' | 'stableOffset'>>()
  await atLeaders(cluster, distinct(partitions), async (_, led) => {
    // In this order, a record that arrives in between does not look like an open transaction.
    const latest = await listOffsets(cluster, led, logPlace.latest)
    const stable = await listOffsets(cluster, led, logPlace.latest, { readCommitted: true })
    for (const [name, answer] of latest) {
      const [end, stableOffset] = [known(answer), known(stable.get(name))]
      ends.set(name, { endOffset: end === null ? null : Math.max(end, stableOffset ?? 0), stableOffset })
    }
  })
  return ends
}

const distinct = (partitions: readonly TopicPartition[]): TopicPartition[] => [
  ...new Map(partitions.map((partition) => [partitionText(partition), partition])).values()
]

const known = (answer: OffsetAnswer | undefined): number | null =>
  answer === undefined || answer.errorCode !== ErrorCode.NONE ? null : answer.offset

export function lagInRecords({ topic, partition, offset }: CommittedOffset, ends: LogEnds): PartitionLag {
  const { endOffset = null, stableOffset = null } = ends.get(partitionText({ topic, partition })) ?? {}
  const lag = stableOffset === null ? null : Math.max(0, stableOffset - offset)
  return { topic, partition, committedOffset: offset, endOffset, stableOffset, lag, lagSeconds: lag === 0 ? 0 : null }
}

/** The sum of the lags that are known. */
export const totalLag = (partitions: readonly Pick<PartitionLag, 'lag'>[]): number =>
  partitions.reduce((sum, { lag }) => sum + (lag ?? 0), 0)

export const isBehind = ({ lag }: PartitionLag): boolean => lag !== null && lag > 0

export const positionText = (lag: PartitionLag): string => `${partitionText(lag)}@${lag.committedOffset}`

export function withSeconds(lag: PartitionLag, unreadAtMs: number | undefined, nowMs: number): PartitionLag {
  if (unreadAtMs === undefined || !isBehind(lag)) return lag
  return { ...lag, lagSeconds: Math.max(0, Math.round((nowMs - unreadAtMs) / 1000)) }
}

/**
 * The timestamp of the oldest unread record by `positionText`; infinity where only markers of transactions are unread. Reads one
 * batch for each, until `bytesMax` are read.
 */
export async function unreadTimes(
  cluster: Cluster,
  lags: readonly PartitionLag[],
  { bytesMax = Infinity, timeOf = firstTimestamp } = {}
): Promise<ReadonlyMap<string, number>> {
  const times = new Map<string, number>()
  let bytesLeft = bytesMax
  await atLeaders(cluster, lags, async (leader, led) => {
    const starts = await listOffsets(cluster, distinct(led), logPlace.earliest)
    for (const lag of led) {
      if (bytesLeft <= 0) return
      const offset = Math.max(lag.committedOffset, starts.get(partitionText(lag))?.offset ?? 0)
      const records = await recordsAt(leader, { ...lag, offset })
      if (records === undefined) continue
      if (records !== 'end') bytesLeft -= records.bytes.length
      const timestamp = records === 'end' ? Infinity : timeOf(records)
      if (timestamp >= 0) times.set(positionText(lag), timestamp)
    }
  })
  return times
}
