import type { Holder } from '../reports.ts'
import { type OffsetRange, sizeOf } from './record-range.ts'

export interface AcquiredRange extends OffsetRange {
  readonly deliveryCount: number
}

export interface DeliveryLimits {
  readonly maxRecords: number
  /** Whether batches are split in order to respect `maxRecords` exactly (KIP-1206). */
  readonly isExact: boolean
  /** The client's preferred size for acquired ranges. */
  readonly batchSize: number
}

/** Tracks what one ShareFetch acquires across all its partitions. */
export class Delivery {
  readonly holder: Holder
  #limits: DeliveryLimits
  #records = 0
  /**
   * The delivery count of the acquired records. This is set only if the records have failed so often that only a few of
   * them are delivered at a time.
   */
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

  /** Whether the delivery can take more records, either from another partition or from another read. */
  get wantsMore(): boolean {
    return this.recordsLeft > 0 && this.#suspectCount === undefined
  }

  /**
   * Returns how many records this delivery can take from a range. Records that are subject to the `perAttempt` limit
   * are never mixed with other records.
   */
  capacityFor({ deliveryCount }: AcquiredRange, perAttempt: number): number {
    if (perAttempt < Infinity && this.#records === 0) {
      this.#suspectCount = deliveryCount
      this.#limits = { ...this.#limits, isExact: true, maxRecords: Math.min(perAttempt, this.#limits.maxRecords) }
    }
    const fits = this.#suspectCount === undefined ? perAttempt === Infinity : deliveryCount === this.#suspectCount
    if (!fits) return 0
    return this.#limits.isExact ? this.recordsLeft : Infinity
  }

  /** Adds a range to the partition's acquired ranges, and includes its records in the delivery's record count. */
  take({ firstOffset, lastOffset, deliveryCount }: AcquiredRange, acquired: AcquiredRange[]): void {
    this.#records += lastOffset - firstOffset + 1
    const before = acquired.at(-1)
    const continues = before?.lastOffset === firstOffset - 1 && before.deliveryCount === deliveryCount
    if (continues && sizeOf(before) < this.#limits.batchSize) acquired[acquired.length - 1] = { ...before, lastOffset }
    else acquired.push({ firstOffset, lastOffset, deliveryCount })
  }
}
