import type { SavedState } from '@gregor/coordinator'

type Progress = Pick<SavedState, 'startOffset' | 'stateBatches'>

/** The offset after the last record that the group has seen. */
export const seenEndOffset = ({ startOffset, stateBatches }: Progress): number =>
  Math.max(startOffset, (stateBatches.at(-1)?.lastOffset ?? -1) + 1)

/** Returns the progress up to `offset`. The records at or after that offset are treated as never delivered. */
export function progressBefore({ startOffset, stateBatches }: Progress, offset: number): Progress {
  return {
    startOffset: Math.min(startOffset, offset),
    stateBatches: stateBatches
      .filter(({ firstOffset }) => firstOffset < offset)
      .map((batch) => ({ ...batch, lastOffset: Math.min(batch.lastOffset, offset - 1) }))
  }
}
