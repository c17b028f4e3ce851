import type { BrokerEpoch, BrokerId, SparseMap } from '@gregor/base'
import { isTiered, type PartitionLog } from '@gregor/log'
import type { PushInput } from '@gregor/rpc'
import type { LeaderState } from '../core/leader-state.ts'
import type { PartitionMetadata } from '../core/partition-state.ts'

/** A follower that began with an empty log. It has nothing that the earlier purges apply to. */
export interface FreshCopy {
  /** A broker that has restarted may have come back with an older log. */
  readonly brokerEpoch: BrokerEpoch
  /** The leader's `purges` when the copy began. */
  readonly purges: number
}

interface LedPartition {
  readonly openLog: PartitionLog
  readonly leader: LeaderState | undefined
  readonly metadata: PartitionMetadata
  readonly sessions: { keys(): Iterable<BrokerId> }
  readonly freshCopies: SparseMap<BrokerId, FreshCopy>
}

/** Called when a follower's log has been found to match the leader's. */
export function noteFollowerStart(
  { freshCopies, openLog: { purges, purgedBefore } }: LedPartition,
  follower: { brokerId: BrokerId; brokerEpoch: BrokerEpoch; logStartOffset: number; logEndOffset: number }
): void {
  const { brokerId, brokerEpoch, logStartOffset, logEndOffset } = follower
  if (logEndOffset <= logStartOffset && purgedBefore > 0) freshCopies.set(brokerId, { brokerEpoch, purges })
  else if (freshCopies.get(brokerId)?.brokerEpoch !== brokerEpoch) freshCopies.delete(brokerId)
}

/**
 * Whether a follower that continues at `offset` could miss a tombstone or marker for one of its records. It would then
 * keep a deleted key, or apply a later marker to an open transaction. (P19)
 */
export function missesPurged(partition: LedPartition, follower: BrokerId, offset: number): boolean {
  const { openLog: log, leader, metadata, freshCopies } = partition
  if (offset >= log.purgedBefore || isTiered(log.config)) return false
  // `purgedBefore` can be an overestimate. An electable replica has all committed records, and must keep them.
  const isElectable = [leader?.isr.maximal, metadata.isr, metadata.elr].some((brokers) => brokers?.includes(follower))
  return !isElectable && freshCopies.get(follower)?.purges !== log.purges
}

/** Tells a follower to empty its log and to copy it again. */
export function recopyOf({ logStartOffset, purgedBefore }: PartitionLog): Pick<PushInput, 'resetTo' | 'purgedBefore'> {
  return { resetTo: logStartOffset, purgedBefore }
}

/**
 * Returns the offset from which the leader keeps tombstones and markers for its connected followers. Otherwise a slow
 * copy could have to start over forever. Followers that are away or out of space hold back nothing.
 */
export function purgeLimitOf(partition: LedPartition): number {
  if (partition.leader === undefined) return Infinity
  const { leader, openLog: log, sessions } = partition
  let limit = Infinity
  for (const broker of sessions.keys()) {
    const follower = leader.follower(broker)
    if (follower !== undefined && !follower.lacksRoom) limit = Math.min(limit, follower.flushedOffset)
  }
  // Any purge would invalidate a fresh copy that has not passed the earlier purges yet.
  return limit < Math.min(log.purgedBefore, log.highWatermark) ? 0 : limit
}
