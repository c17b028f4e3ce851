import { type LeaderEpoch, Offset } from '@gregor/base'
import type { EpochEnd, PartitionLog } from '@gregor/log'

/** The end offset that a mirror reports for an epoch that may still have more records at the source. */
export const OPEN_EPOCH_END = Offset(Number.MAX_SAFE_INTEGER)

/**
 * Returns the OffsetForLeaderEpoch result for a read-only mirror, or undefined if the mirror has copied an epoch later
 * than the requested one. If the response contained the mirror's own end offset, a consumer that is ahead of the mirror
 * would detect a truncation (KIP-320).
 */
export function endOfLatestEpoch(log: PartitionLog, asked: LeaderEpoch): EpochEnd | undefined {
  if (asked < 0 || log.nextEpoch(asked) !== undefined) return undefined
  const { cut } = log.mirror.history
  if (cut?.endOffset !== log.logEndOffset || asked > cut.sourceEpoch) return { epoch: asked, endOffset: OPEN_EPOCH_END }
  return log.endOffsetForEpoch(asked) ?? { epoch: asked, endOffset: log.logEndOffset }
}

/**
 * A consumer that has switched over from the source may be ahead of the mirror. It must wait for the records rather
 * than reset its offset.
 */
export function isAheadOfMirror(log: PartitionLog, fetchOffset: Offset, lastFetchedEpoch: LeaderEpoch): boolean {
  if (fetchOffset < log.logEndOffset) return false
  return lastFetchedEpoch < 0 || endOfLatestEpoch(log, lastFetchedEpoch)?.endOffset === OPEN_EPOCH_END
}
