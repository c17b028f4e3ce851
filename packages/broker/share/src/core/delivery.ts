import type { Holder } from '../reports.ts'
import { type OffsetRange, sizeOf } from './record-range.ts'

export interface AcquiredRange extends OffsetRange {
  readonly deliveryCount: number
}

export interface DeliveryLimits {
  readonly maxRecords: number
  /** Whether batches are split to obey it (KIP-1206). */
  readonly isExact: boolean
  /** The length that the client wants ranges to have. */
  readonly batchSize: number
}

/** What one ShareFetch acquires, in all its partitions. */
export class Delivery {
  readonly holder: Holder
  #limits: DeliveryLimits
  #records = 0
  /** The delivery count of its records, if they are among the few of a late try. */
  #suspectCount: number | undefined

  constructor(holder: Holder, limits: DeliveryLimits) {
    this.holder = holder
    this.#limits = limits
  }

  get records(): number {
    return this.#records
  }

  get recordsLeft(): number {
    return Math.max(0, this.#limits.maxRecords - this.#records)
  }

  /** Whether it takes records of another partition or read. */
  get wantsMore(): boolean {
    return this.recordsLeft > 0 && this.#suspectCount === undefined
  }

  /**
   * How many records of a range it takes, within a batch that it has begun to take or not. Records that may come only `perTry` at a
   * time do not mix with others.
   */
  capacityFor({ deliveryCount }: AcquiredRange, perTry: number): number {
    if (perTry < Infinity && this.#records === 0) {
      this.#suspectCount = deliveryCount
      this.#limits = { ...this.#limits, isExact: true, maxRecords: Math.min(perTry, this.#limits.maxRecords) }
    }
    const fits = this.#suspectCount === undefined ? perTry === Infinity : deliveryCount === this.#suspectCount
    if (!fits) return 0
    return this.#limits.isExact ? this.recordsLeft : Infinity
  }

  /** Counts a range, and adds it to those of its partition. */
  take({ firstOffset, lastOffset, deliveryCount }: AcquiredRange, acquired: AcquiredRange[]): void {
    this.#records += lastOffset - firstOffset + 1
    const before = acquired.at(-1)
    const continues = before?.lastOffset === firstOffset - 1 && before.deliveryCount === deliveryCount
    if (continues && sizeOf(before) < this.#limits.batchSize) acquired[acquired.length - 1] = { ...before, lastOffset }
    else acquired.push({ firstOffset, lastOffset, deliveryCount })
  }
}
