import { partitionText, type TopicPartition } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import * as s from '../schema.ts'
import type { LogEnds } from './log-ends.ts'
import type { ShareOffset } from './share-offsets.ts'

export const partitionLagFields = {
  ...s.partitionFields,
  committedOffset: s.nullable(s.integer()),
  endOffset: s.nullable(s.integer('Null if the partition has no leader, or if its topic was deleted.')),
  stableOffset: s.nullable(
    s.integer('The last stable offset, which is less than the end offset while a transaction is open.')
  ),
  lag: s.nullable(
    s.integer(
      'The number of records between the committed offset (or `countedFrom`) and the last stable offset, or 0 if only transaction markers and aborted records remain. Null if it is unknown, or if `isUnsubscribed` is set.'
    )
  ),
  lagSeconds: s.nullable(s.integer('The age of the oldest unread record. 0 if there is no lag, null if unknown.')),
  countedFrom: s.optional(
    s.integer(
      'Set if the committed offset is missing or beyond the end of the log. The lag is then counted from this offset, which is the offset at which the member started (if known) or else the log start offset.'
    )
  ),
  isUpperBound: s.optional(
    s.boolean(
      'True if the lag covers the whole log. The actual lag is smaller if the consumer starts at the latest offset.'
    )
  ),
  expired: s.optional(s.integer('The number of offsets that were deleted before the group read them.')),
  isUnsubscribed: s.optional(s.boolean('The group has members, and none of them subscribes to this topic.'))
}

export type PartitionLag = s.ObjectOf<typeof partitionLagFields>

export interface GroupPosition extends TopicPartition {
  readonly committedOffset: number | null
  /**
   * The offset at which the member started consuming. Set only if there is no committed offset and the coordinator
   * knows the starting offset.
   */
  readonly startedAt?: number | undefined
  readonly isUnsubscribed?: boolean
}

export function lagAt(position: GroupPosition, ends: LogEnds): PartitionLag {
  const { topic, partition, committedOffset, startedAt, isUnsubscribed } = position
  const { logStartOffset = null, endOffset = null, stableOffset = null } = ends.get(partitionText(position)) ?? {}
  const unknown = { topic, partition, committedOffset, endOffset, stableOffset, lag: null, lagSeconds: null }
  if (isUnsubscribed) return { ...unknown, isUnsubscribed }
  if (logStartOffset === null || stableOffset === null || endOffset === null) return unknown
  const offset = committedOffset ?? startedAt
  // Without a valid offset, the consumer applies its auto.offset.reset, so any record in the log may be unread.
  const isValid = offset !== undefined && offset <= endOffset
  const from = isValid ? offset : logStartOffset
  const lag = Math.max(0, stableOffset - from)
  return {
    ...unknown,
    lag,
    lagSeconds: lag === 0 ? 0 : null,
    ...(from !== committedOffset && { countedFrom: from }),
    ...(!isValid && lag > 0 && { isUpperBound: true }),
    ...(from < logStartOffset && { expired: logStartOffset - from })
  }
}

/** The coordinator computes a share group's lag (KIP-1226), except in partitions that no member has fetched yet. */
export const shareLags = (offsets: readonly ShareOffset[], ends: LogEnds): PartitionLag[] =>
  offsets.map(({ topic, partition, startOffset: committedOffset, lag, errorCode }) => {
    const inLog = lagAt({ topic, partition, committedOffset }, errorCode === ErrorCode.NONE ? ends : new Map())
    return committedOffset === null ? inLog : { ...inLog, lag, lagSeconds: lag === 0 ? 0 : null }
  })

/** The offset from which to search for the oldest unread record. */
export const unreadOffset = ({ countedFrom, committedOffset, expired = 0 }: PartitionLag): number =>
  (countedFrom ?? committedOffset ?? 0) + expired

export const isBehind = ({ lag }: Pick<PartitionLag, 'lag'>): boolean => lag !== null && lag > 0

export const totalLag = (partitions: readonly Pick<PartitionLag, 'lag'>[]): number =>
  partitions.reduce((sum, { lag }) => sum + (lag ?? 0), 0)

/** Omits the topics that the group no longer subscribes to. */
export const subscribed = <Lag extends Pick<PartitionLag, 'isUnsubscribed'>>(partitions: readonly Lag[]): Lag[] =>
  partitions.filter(({ isUnsubscribed }) => !isUnsubscribed)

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
