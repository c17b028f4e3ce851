import type { RecordRange } from './record-range.ts'

/**
 * The records of each key that are not done, oldest first. The order belongs to the key and not to a member, so members that join or
 * leave hold up nothing. Each key has a ring: the map has its newest record, whose `nextOfKey` is the oldest.
 */
export class KeyOrder {
  readonly #newest = new Map<number, RecordRange>()

  get isEmpty(): boolean {
    return this.#newest.size === 0
  }

  /** The record whose turn it is. */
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

  /** Returns the record whose turn it is afterwards. It is quick for the oldest records. */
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
