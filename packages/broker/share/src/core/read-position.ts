import { DeliveryState, type StateBatch } from '@gregor/coordinator'
import { sizeOf } from './record-range.ts'

/** How far this leader has read, and what earlier leaders saved about the records from there on. */
export class ReadPosition {
  /** The first offset that is neither read nor known to need no delivery. */
  #offset = -1
  /** The next one is last. None ends below the offset. */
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

  /** Records from the offset on that will not be delivered again. */
  get settledRecords(): number {
    return this.#settledRecords
  }

  /** How often the record at the offset was delivered. */
  get deliveryCount(): number {
    const next = this.#saved.at(-1)
    return next !== undefined && next.firstOffset <= this.#offset ? next.deliveryCount : 0
  }

  /** The last offset up to which the saved state is that of the offset. */
  get lastAlike(): number {
    const next = this.#saved.at(-1)
    if (next === undefined) return Infinity
    return next.firstOffset <= this.#offset ? next.lastOffset : next.firstOffset - 1
  }

  /** Moves to an offset, and on past records that need no delivery. It never goes back. */
  advance(offset: number): void {
    this.#offset = Math.max(this.#offset, offset)
    for (let next = this.#saved.at(-1); next !== undefined; next = this.#saved.at(-1)) {
      if (next.firstOffset > this.#offset || (!isSettled(next) && next.lastOffset >= this.#offset)) return
      this.#saved.pop()
      if (isSettled(next)) this.#settledRecords -= sizeOf(next)
      this.#offset = Math.max(this.#offset, next.lastOffset + 1)
    }
  }

  /** What was saved about a record that is not read yet; undefined = it will not be delivered again. */
  deliveryCountAt(offset: number): number | undefined {
    const batch = this.#saved.find(({ firstOffset, lastOffset }) => firstOffset <= offset && offset <= lastOffset)
    if (batch === undefined) return 0
    return isSettled(batch) ? undefined : batch.deliveryCount
  }
}

const isSettled = ({ deliveryState }: StateBatch): boolean => deliveryState !== DeliveryState.available
