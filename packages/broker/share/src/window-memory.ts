/** An upper bound on the memory per range, including its entries in lists and key queues. */
const RANGE_BYTES = 180

/** Counts the ranges in the windows of all share partitions. When memory is low, large windows stop growing. */
export class WindowMemory {
  readonly #rangesMax: number
  #ranges = 0

  constructor(bytesMax: number) {
    this.#rangesMax = bytesMax / RANGE_BYTES
  }

  get isShort(): boolean {
    return this.#ranges > this.#rangesMax
  }

  change(ranges: number): void {
    this.#ranges += ranges
  }
}
