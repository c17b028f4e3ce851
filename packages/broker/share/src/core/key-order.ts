import type { RecordRange } from './record-range.ts'

/**
 * The unfinished records of each key, oldest first. Ordering is per key rather than per member, so nothing is blocked
 * when members join or leave. The records of each key form a ring. The map points to the newest record, whose
 * `nextOfKey` points to the oldest.
 */
export class KeyOrder {
  readonly #newest = new Map<number, RecordRange>()

  get isEmpty(): boolean {
    return this.#newest.size === 0
  }

  oldest(key: number): RecordRange | undefined {
    return this.#newest.get(key)?.nextOfKey
  }

  add(range: RecordRange, key: number): void {
    const newest = this.#newest.get(key)
    range.key = key
    range.nextOfKey = newest?.nextOfKey ?? range
    if (newest !== undefined) newest.nextOfKey = range
    this.#newest.set(key, range)
  }

  /** Removes a record and returns the next deliverable record with the same key. Removing an old record is fast. */
  remove(range: RecordRange): RecordRange | undefined {
    const { key } = range
    if (key === undefined) return undefined
    const newest = this.#newest.get(key)!
    let before = newest
    while (before.nextOfKey !== range) before = before.nextOfKey!
    before.nextOfKey = range.nextOfKey
    if (before === range) this.#newest.delete(key)
    else if (newest === range) this.#newest.set(key, before)
    range.key = undefined
    range.nextOfKey = undefined
    return this.oldest(key)
  }
}
