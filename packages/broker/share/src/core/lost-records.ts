import type { LogEpoch, SavedState, SeenLog } from '@gregor/coordinator'
import type { LedLog } from '@gregor/replication'

type Progress = Pick<SavedState, 'startOffset' | 'stateBatches' | 'notes'>
type Seen = Omit<SeenLog, 'topicId' | 'partition'>
type Log = Pick<LedLog, 'epochs' | 'logEndOffset' | 'divergedAt'>

/** How many of the log's last epochs are saved with the state. Each write includes them. */
export const SAVED_EPOCHS_MAX = 8

/** The offset after the last record that the group has seen. */
export const seenEndOffset = ({ startOffset, stateBatches }: Progress): number =>
  Math.max(startOffset, (stateBatches.at(-1)?.lastOffset ?? -1) + 1)

/**
 * Returns the first offset at which the log no longer has the records that the state describes, or undefined if it has
 * all of them. `leaderEpoch` is the epoch in which a leader last loaded the state, or -1 after a reset.
 */
export function firstLostOffset(seen: Seen, log: Log): number | undefined {
  const { logEpochs, leaderEpoch: lastLeaderEpoch, seenEndOffset: endOffset } = seen
  const epochs = log.epochs()
  if (logEpochs.length === 0) {
    if (lastLeaderEpoch < 0 || endOffset <= 0) return undefined
    // That leader may have stayed in office for later epochs, so the end of its epoch alone does not prove a loss.
    const [first] = epochs
    const beganAgain = first?.startOffset === 0 && first.epoch > lastLeaderEpoch
    return beganAgain ? 0 : log.divergedAt(lastLeaderEpoch, endOffset)
  }
  // A reset may deliberately point past the end of the log.
  const logEndOffset = lastLeaderEpoch < 0 ? Infinity : log.logEndOffset
  const sharedEnd = Math.min(commonEnd(logEpochs, epochs), logEndOffset)
  return sharedEnd < endOffset ? sharedEnd : undefined
}

/**
 * For a state without epochs in which `firstLostOffset` finds no loss, returns the offset from which a loss cannot be
 * ruled out either. The group has seen records of a later epoch than its last leader's, or the offsets were reused.
 */
export function firstDoubtfulOffset({ leaderEpoch, seenEndOffset: endOffset }: Seen, log: Log): number | undefined {
  const offset = log.epochs().find(({ epoch }) => epoch > leaderEpoch)?.startOffset ?? Infinity
  return leaderEpoch >= 0 && offset < endOffset ? offset : undefined
}

/** Two logs agree until the last epoch that both have ends in either of them (KIP-279). */
function commonEnd(saved: readonly LogEpoch[], current: readonly LogEpoch[]): number {
  const shared = saved.findLast(({ epoch }) => current.some((one) => one.epoch === epoch))
  const endIn = (epochs: readonly LogEpoch[], { epoch }: LogEpoch): number =>
    epochs.find((one) => one.epoch > epoch)?.startOffset ?? Infinity
  return shared === undefined ? endIn(current, saved[0]!) : Math.min(endIn(saved, shared), endIn(current, shared))
}

/** Returns the progress up to `offset`. The records at or after that offset are treated as never delivered. */
export function progressBefore({ startOffset, stateBatches, notes }: Progress, offset: number): Progress {
  return {
    startOffset: Math.min(startOffset, offset),
    stateBatches: stateBatches
      .filter(({ firstOffset }) => firstOffset < offset)
      .map((batch) => ({ ...batch, lastOffset: Math.min(batch.lastOffset, offset - 1) })),
    notes: notes.filter((note) => note.offset < offset)
  }
}
