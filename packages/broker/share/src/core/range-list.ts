import type { RecordRange } from './record-range.ts'

/** Inserting or deleting a range moves at most this many entries, no matter how long the list is. */
const CHUNK_MAX = 256

/** Non-overlapping ranges, sorted by offset. */
export class RangeList {
  /** Invariant: no chunk is empty. */
  readonly #chunks: RecordRange[][] = []
  #size = 0

  get size(): number {
    return this.#size
  }

  get first(): RecordRange | undefined {
    return this.#chunks[0]?.[0]
  }

  /** The first range that ends at or after an offset. */
  from(offset: number): RecordRange | undefined {
    const chunk = this.#chunks[this.#chunkFor(offset)]
    return chunk?.[indexFor(chunk, offset)]
  }

  /** Yields the ranges that overlap the given interval. The list may be modified during iteration. */
  *between(firstOffset: number, lastOffset: number): Generator<RecordRange> {
    let range = this.from(firstOffset)
    while (range !== undefined && range.firstOffset <= lastOffset) {
      yield range
      range = this.from(range.lastOffset + 1)
    }
  }

  toArray(): RecordRange[] {
    return this.#chunks.flat()
  }

  add(range: RecordRange): void {
    this.#size++
    const at = this.#chunkFor(range.firstOffset)
    const chunk = this.#chunks[at]
    if (chunk === undefined) return this.#append(range)
    chunk.splice(indexFor(chunk, range.firstOffset), 0, range)
    if (chunk.length > CHUNK_MAX) this.#chunks.splice(at + 1, 0, chunk.splice(CHUNK_MAX / 2))
  }

  /** The range must be in the list. */
  delete(range: RecordRange): void {
    this.#size--
    const at = this.#chunkFor(range.firstOffset)
    const chunk = this.#chunks[at]!
    const index = indexFor(chunk, range.firstOffset)
    if (chunk.length === 1) this.#chunks.splice(at, 1)
    else if (index === 0) chunk.shift()
    else chunk.splice(index, 1)
  }

  #append(range: RecordRange): void {
    const last = this.#chunks.at(-1)
    if (last === undefined || last.length >= CHUNK_MAX) this.#chunks.push([range])
    else last.push(range)
  }

  /** The index of the first chunk that ends at or after an offset. */
  #chunkFor(offset: number): number {
    let low = 0
    for (let high = this.#chunks.length; low < high;) {
      const middle = (low + high) >>> 1
      const chunk = this.#chunks[middle]!
      if (chunk[chunk.length - 1]!.lastOffset < offset) low = middle + 1
      else high = middle
    }
    return low
  }
}

function indexFor(chunk: readonly RecordRange[], offset: number): number {
  let low = 0
  for (let high = chunk.length; low < high;) {
    const middle = (low + high) >>> 1
    if (chunk[middle]!.lastOffset < offset) low = middle + 1
    else high = middle
  }
  return low
}
