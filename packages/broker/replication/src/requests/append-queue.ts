import type { Partition } from '../partition.ts'

/** Keeps a partition's appends in order while one of its batches is being prepared. */
export class AppendQueue<Append> {
  readonly #waiting = new Map<Partition, Append[]>()
  readonly #append: (append: Append) => void

  constructor(append: (append: Append) => void) {
    this.#append = append
  }

  /** True if no batch is being prepared. In that case there is no need to call `waits`. */
  get idle(): boolean {
    return this.#waiting.size === 0
  }

  /** Queues the append if it has to wait. Returns true if it was queued, in which case it runs later. */
  waits(partition: Partition | undefined, append: Append): boolean {
    const waiting = partition === undefined ? undefined : this.#waiting.get(partition)
    waiting?.push(append)
    return waiting !== undefined
  }

  /** Makes all other appends to the partition wait until `preparation` has finished. */
  async hold(partition: Partition, preparation: Promise<void>): Promise<void> {
    const waiting: Append[] = []
    this.#waiting.set(partition, waiting)
    await preparation
    this.#waiting.delete(partition)
    // If one of these appends also needs preparation, the remaining appends wait again in the same order.
    for (const append of waiting) this.#append(append)
  }
}
