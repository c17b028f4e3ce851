import { DeliveryState, type StateBatch } from '@gregor/coordinator'
import { sizeOf } from './record-range.ts'

/** Tracks how far this leader has read. Also holds the state that previous leaders saved for the unread records. */
export class ReadPosition {
  /** The first offset that has not been read and may still need delivery. */
  #offset = -1
  /** Stored in reverse order, so the next batch is the last element. No batch ends below the current offset. */
  readonly #saved: StateBatch[]
  #settledRecords = 0

  constructor(startOffset: number, stateBatches: readonly StateBatch[]) {
    this.#saved = stateBatches.toReversed()
    for (const batch of stateBatches) if (isSettled(batch)) this.#settledRecords += sizeOf(batch)
    this.advance(startOffset)
  }

  get offset(): number {
    return this.#offset
  }

  /** The number of records at or after the current offset that will not be delivered again. */
  get settledRecords(): number {
    return this.#settledRecords
  }

  /** How many times the record at the current offset has been delivered. */
  get deliveryCount(): number {
    const next = this.#saved.at(-1)
    return next !== undefined && next.firstOffset <= this.#offset ? next.deliveryCount : 0
  }

  /** The last offset that has the same saved state as the current offset. */
  get lastAlike(): number {
    const next = this.#saved.at(-1)
    if (next === undefined) return Infinity
    return next.firstOffset <= this.#offset ? next.lastOffset : next.firstOffset - 1
  }

  /** Advances to `offset`, then skips any records that will not be delivered. The position never moves backward. */
  advance(offset: number): void {
    this.#offset = Math.max(this.#offset, offset)
    for (let next = this.#saved.at(-1); next !== undefined; next = this.#saved.at(-1)) {
      if (next.firstOffset > this.#offset || (!isSettled(next) && next.lastOffset >= this.#offset)) return
      this.#saved.pop()
      if (isSettled(next)) this.#settledRecords -= sizeOf(next)
      this.#offset = Math.max(this.#offset, next.lastOffset + 1)
    }
  }

  /** Returns the saved delivery count of an unread record, or undefined if the record will not be delivered again. */
  deliveryCountAt(offset: number): number | undefined {
    const batch = this.#saved.find(({ firstOffset, lastOffset }) => firstOffset <= offset && offset <= lastOffset)
    if (batch === undefined) return 0
    return isSettled(batch) ? undefined : batch.deliveryCount
  }
}

const isSettled = ({ deliveryState }: StateBatch): boolean => deliveryState !== DeliveryState.available
