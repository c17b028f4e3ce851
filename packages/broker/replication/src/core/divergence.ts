import { Offset, type LeaderEpoch } from '@gregor/base'
import type { EpochEnd } from '@gregor/log'

export interface EpochHistory {
  readonly logStartOffset: Offset
  /** Greater than `logStartOffset` if the oldest records exist only in tiered storage. */
  readonly localStartOffset: Offset
  readonly logEndOffset: Offset
  endOffsetForEpoch(epoch: LeaderEpoch): EpochEnd | undefined
}

export interface FollowerEnd {
  readonly logEndOffset: Offset
  /** The epoch of the follower's last batch, or -1 if unknown. */
  readonly lastEpoch: LeaderEpoch
}

export type FollowVerdict =
  | { readonly kind: 'equal'; readonly nextOffset: Offset }
  | { readonly kind: 'diverged'; readonly epochEnd: EpochEnd }
  | { readonly kind: 'reset'; readonly startOffset: Offset }

/**
 * Compares a follower's log with the leader's log by leader epoch. The high watermark is not used. The function finds
 * the largest epoch that both logs contain, and the end offset of that epoch in each log. The logs agree up to the
 * smaller of the two offsets (KIP-101, KIP-279). (P11, B12-B16)
 */
export function compareLogs(leader: EpochHistory, follower: FollowerEnd): FollowVerdict {
  const { logStartOffset, logEndOffset } = leader
  if (follower.logEndOffset < leader.localStartOffset) return { kind: 'reset', startOffset: logStartOffset }
  if (follower.lastEpoch < 0) {
    // The follower has no epoch to compare, so its end offset only has to be within the leader's log.
    if (follower.logEndOffset <= logEndOffset) return { kind: 'equal', nextOffset: follower.logEndOffset }
    return { kind: 'reset', startOffset: logStartOffset }
  }
  const known = leader.endOffsetForEpoch(follower.lastEpoch)
  if (known === undefined) return beforeOurMemory(leader, follower)
  if (known.epoch === follower.lastEpoch && known.endOffset >= follower.logEndOffset) {
    return { kind: 'equal', nextOffset: follower.logEndOffset }
  }
  return { kind: 'diverged', epochEnd: known }
}

/**
 * Handles a follower whose last epoch is older than all of the leader's epochs. The two logs then have no records in
 * common from the leader's log start offset onward. A non-empty leader log may start in the middle of a batch. Only an
 * empty follower can accept such a batch.
 */
function beforeOurMemory({ logStartOffset, logEndOffset }: EpochHistory, follower: FollowerEnd): FollowVerdict {
  const isAtOurEnd = follower.logEndOffset === logStartOffset && logStartOffset === logEndOffset
  if (isAtOurEnd) return { kind: 'equal', nextOffset: follower.logEndOffset }
  return { kind: 'reset', startOffset: logStartOffset }
}

/** Tells a diverged follower either to truncate its log, or to delete it and restart at a given offset. */
export type Truncation =
  | { readonly kind: 'truncate'; readonly offset: Offset }
  | { readonly kind: 'reset'; readonly offset: Offset }

/**
 * Returns the offset to which a follower truncates its log. This is the smaller of two offsets. One is the leader's end
 * offset for the given epoch. The other is the follower's end offset for its last epoch at or below the given one.
 * (KIP-279, P11)
 */
export function truncationPoint(
  own: EpochHistory,
  leader: { readonly epochEnd: EpochEnd; readonly logStartOffset: Offset }
): Truncation {
  const { epoch, endOffset } = leader.epochEnd
  const known = own.endOffsetForEpoch(epoch)
  const shared = known === undefined ? own.logStartOffset : Math.min(known.endOffset, endOffset)
  const offset = Offset(Math.min(shared, own.logEndOffset))
  if (offset > own.logStartOffset && offset >= own.localStartOffset) return { kind: 'truncate', offset }
  // The follower's log would become empty, so the follower restarts at the leader's log start offset (B16). There is
  // one exception. If the logs diverge exactly at the follower's own start offset, then the follower had all of the
  // committed records and has since deleted them. Lowering its end offset would look like data loss if the follower
  // later became the leader.
  const hadAll = known !== undefined && offset === own.logStartOffset && offset > leader.logStartOffset
  return { kind: 'reset', offset: hadAll ? offset : leader.logStartOffset }
}
