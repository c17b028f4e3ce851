import { Offset, type LeaderEpoch } from '@gregor/base'
import type { EpochEnd } from '@gregor/log'

/** What must be known of a log to find out where it diverges from another. */
export interface EpochHistory {
  readonly logStartOffset: Offset
  /** Above `logStartOffset` where the oldest records are only in the tier. */
  readonly localStartOffset: Offset
  readonly logEndOffset: Offset
  endOffsetForEpoch(epoch: LeaderEpoch): EpochEnd | undefined
}

/** Where a follower's log ends. */
export interface FollowerEnd {
  readonly logEndOffset: Offset
  /** The epoch of its last batch; -1 = unknown. */
  readonly lastEpoch: LeaderEpoch
}

/** How a follower's log compares with the leader's. */
export type FollowVerdict =
  | { readonly kind: 'equal'; readonly nextOffset: Offset }
  | { readonly kind: 'diverged'; readonly epochEnd: EpochEnd }
  | { readonly kind: 'reset'; readonly startOffset: Offset }

/**
 * Compares a follower's log with the leader's by leader epochs. Two logs agree up to where the largest epoch that both
 * know ends in either (KIP-101, KIP-279); the high watermark plays no part in it. (P11, B12-B16)
 */
export function compareLogs(leader: EpochHistory, follower: FollowerEnd): FollowVerdict {
  const { logStartOffset, logEndOffset } = leader
  if (follower.logEndOffset < leader.localStartOffset) return { kind: 'reset', startOffset: logStartOffset }
  if (follower.lastEpoch < 0) {
    // The follower has no batch whose epoch could be compared: its end only has to lie within the leader's log.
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
 * All epochs of the leader are newer than the follower's last, so the logs share nothing at or above the leader's log start.
 * If the leader has records, its log may start within a batch, which only an empty log can take.
 */
function beforeOurMemory({ logStartOffset, logEndOffset }: EpochHistory, follower: FollowerEnd): FollowVerdict {
  const isAtOurEnd = follower.logEndOffset === logStartOffset && logStartOffset === logEndOffset
  if (isAtOurEnd) return { kind: 'equal', nextOffset: follower.logEndOffset }
  return { kind: 'reset', startOffset: logStartOffset }
}

/** How a follower repairs a divergence: it truncates its log, or empties it and starts at an offset. */
export type Truncation =
  | { readonly kind: 'truncate'; readonly offset: Offset }
  | { readonly kind: 'reset'; readonly offset: Offset }

/**
 * Where a follower truncates its log: at the end that the leader names for the epoch, or at the follower's own end of the
 * largest epoch up to that one, whichever is smaller. (KIP-279, P11)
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
  // Nothing would be left of the follower's log, so it starts where the leader's does (B16). But if the logs part just where its own
  // starts, it had all that is committed, and has deleted it: an earlier end would be a loss if it leads next.
  const hadAll = known !== undefined && offset === own.logStartOffset && offset > leader.logStartOffset
  return { kind: 'reset', offset: hadAll ? offset : leader.logStartOffset }
}
