/** A min-heap of items by due time. The times are kept in a separate array, which avoids boxing the numbers. */
export class DueHeap<Item> {
  #times: number[] = []
  #items: Item[] = []

  /** The earliest due time, or Infinity if the heap is empty. */
  get nextMs(): number {
    return this.#times[0] ?? Infinity
  }

  add(item: Item, dueMs: number): void {
    let at = this.#items.length
    while (at > 0) {
      const parent = (at - 1) >>> 1
      if (this.#times[parent]! <= dueMs) break
      this.#put(at, this.#items[parent]!, this.#times[parent]!)
      at = parent
    }
    this.#put(at, item, dueMs)
  }

  takeDue(nowMs: number): Item | undefined {
    if (this.nextMs > nowMs) return undefined
    const due = this.#items[0]
    const item = this.#items.pop()!
    const dueMs = this.#times.pop()!
    const { length } = this.#items
    let at = 0
    for (let child = 1; child < length; child = 2 * at + 1) {
      if (child + 1 < length && this.#times[child + 1]! < this.#times[child]!) child++
      if (dueMs <= this.#times[child]!) break
      this.#put(at, this.#items[child]!, this.#times[child]!)
      at = child
    }
    if (length > 0) this.#put(at, item, dueMs)
    return due
  }

  /** Returns an item's due time. Takes linear time. */
  dueMsOf(item: Item): number | undefined {
    return this.#times[this.#items.indexOf(item)]
  }

  /** Keeps only the items that pass the test. Rebuilds the heap. */
  keep(isKept: (item: Item, dueMs: number) => boolean): void {
    const [times, items] = [this.#times, this.#items]
    this.#times = []
    this.#items = []
    for (const [at, item] of items.entries()) if (isKept(item, times[at]!)) this.add(item, times[at]!)
  }

  #put(at: number, item: Item, dueMs: number): void {
    this.#items[at] = item
    this.#times[at] = dueMs
  }
}
