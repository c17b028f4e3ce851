import { PROMOTION_EPOCHS, type PromotionPoint } from '@gregor/metadata'
import type { BatchMatch } from './batches.ts'

/** The result of comparing a mirror's log with the log of the source's leader. */
export interface Comparison {
  readonly logEndOffset: number
  /** The leader epoch of the mirror's last batch, or -1. */
  readonly lastEpoch: number
  /** The source's current leader epoch, or -1 if the source does not report epochs. */
  readonly sourceEpoch: number
  /** According to the leader epochs, both logs have the same records below this offset. */
  readonly commonEnd: number
  /** The result of comparing the batches just below `commonEnd`. */
  readonly match: BatchMatch
  readonly hasSourceId: boolean
}

/**
 * - `equal`: the mirror is a prefix of the source's log.
 * - `diverged`: the source has lost the records from `commonEnd` on.
 * - `other-log`: the source's log is not the one that was copied.
 */
export type Verdict = 'equal' | 'diverged' | 'other-log'

export function verdictOf(comparison: Comparison): Verdict {
  const { logEndOffset, lastEpoch, sourceEpoch, commonEnd, match, hasSourceId } = comparison
  if (match === 'different' || (sourceEpoch >= 0 && sourceEpoch < lastEpoch)) return 'other-log'
  if (commonEnd >= logEndOffset) return 'equal'
  // An election starts a new epoch, so if the source has lost records from its current epoch, it must have been
  // restored from a backup. Its next records would have the same offsets and epoch as the truncated records, and tiered
  // storage would confuse the two.
  if (sourceEpoch >= 0 && sourceEpoch === lastEpoch) return 'other-log'
  // Without topic ids, a re-created topic also looks truncated. Only a common batch proves that it is the same topic.
  return hasSourceId || match === 'same' ? 'diverged' : 'other-log'
}

/**
 * Returns the offset beyond which an adopted log cannot agree with the cluster that took over. This offset cannot be
 * derived from that cluster's epochs after its log start has moved past the offset. The limit stops applying once the
 * adopted log contains a batch written by that cluster.
 */
export const takeoverLimit = (point: PromotionPoint | undefined, lastEpoch: number): number =>
  point !== undefined && lastEpoch >= 0 && lastEpoch < point.sourceEpoch + PROMOTION_EPOCHS ? point.offset : Infinity

/**
 * While the controller raises the epoch, the source can have this many leader elections before copying has to pause.
 */
const EPOCH_MARGIN = 20

export const needsHigherEpoch = (ownEpoch: number, sourceEpoch: number): boolean =>
  sourceEpoch >= 0 && ownEpoch - sourceEpoch <= EPOCH_MARGIN
