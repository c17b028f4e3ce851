import type { StateBatch } from '@gregor/coordinator'
import type { OffsetRange, RecordRange } from './record-range.ts'

export interface AfterSave {
  readonly range: RecordRange
  readonly next: 'offer' | 'backoff' | 'pause' | 'dead-letter' | 'end-turn'
}

/** The changes to a share partition that will be saved in a single write. */
export class UnsavedChanges {
  #batches: StateBatch[] = []
  #afterwards: AfterSave[] = []

  get isEmpty(): boolean {
    return this.#batches.length === 0
  }

  get afterwards(): readonly AfterSave[] {
    return this.#afterwards
  }

  add({ firstOffset, lastOffset }: OffsetRange, deliveryState: number, deliveryCount: number): void {
    const before = this.#batches.at(-1)
    const isAlike = before?.deliveryState === deliveryState && before.deliveryCount === deliveryCount
    if (isAlike && before.lastOffset + 1 === firstOffset)
      this.#batches[this.#batches.length - 1] = { ...before, lastOffset }
    else this.#batches.push({ firstOffset, lastOffset, deliveryState, deliveryCount })
  }

  /** Drops the changes to these offsets. */
  discard({ firstOffset, lastOffset }: OffsetRange): void {
    this.#batches = this.#batches.flatMap((batch) =>
      [
        { ...batch, lastOffset: Math.min(batch.lastOffset, firstOffset - 1) },
        { ...batch, firstOffset: Math.max(batch.firstOffset, lastOffset + 1) }
      ].filter((part) => part.firstOffset <= part.lastOffset)
    )
  }

  whenSaved(range: RecordRange, next: AfterSave['next']): void {
    this.#afterwards.push({ range, next })
  }

  /** Marks the changes from a failed write as unsaved again. */
  takeBack(failed: UnsavedChanges): void {
    this.#batches = failed.#batches.concat(this.#batches)
    this.#afterwards = failed.#afterwards.concat(this.#afterwards)
  }

  /** Omits records below the start offset, because the start offset already marks them as complete. */
  batchesFrom(startOffset: number): StateBatch[] {
    return this.#batches
      .filter(({ lastOffset }) => lastOffset >= startOffset)
      .map((batch) => (batch.firstOffset < startOffset ? { ...batch, firstOffset: startOffset } : batch))
  }
}
