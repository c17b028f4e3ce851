import { invariant } from '@gregor/base'

const FIRST_CAPACITY = 8
/** A buffer shared by all empty indexes. Each idle log has six empty indexes. */
const NOTHING = Buffer.alloc(0)

/** Holds fixed-size index entries, sorted by their first field. The buffer doubles in size when it is full. */
export class IndexEntries {
  readonly entryBytes: number
  #bytes: Buffer
  #count: number

  constructor(entryBytes: number, bytes?: Buffer) {
    this.entryBytes = entryBytes
    this.#bytes = bytes ?? NOTHING
    this.#count = Math.floor(this.#bytes.length / entryBytes)
  }

  get count(): number {
    return this.#count
  }

  /** The entries in their on-disk format. */
  get bytes(): Buffer {
    return this.#bytes.subarray(0, this.#count * this.entryBytes)
  }

  get capacityBytes(): number {
    return this.#bytes.length
  }

  push(fill: (buffer: Buffer, at: number) => void): void {
    this.#ensureCapacity(1)
    fill(this.#bytes, this.#count * this.entryBytes)
    this.#count++
  }

  append(other: IndexEntries): void {
    invariant(other.entryBytes === this.entryBytes, 'index entries must have the same size')
    this.#ensureCapacity(other.count)
    other.bytes.copy(this.#bytes, this.#count * this.entryBytes)
    this.#count += other.count
  }

  truncate(count: number): void {
    this.#count = Math.min(this.#count, count)
  }

  /** Counts the entries before the first one that satisfies `isBeyond`. All later entries must also satisfy it. */
  countUntil(isBeyond: (buffer: Buffer, at: number) => boolean): number {
    let low = 0
    let high = this.#count
    while (low < high) {
      const middle = (low + high) >>> 1
      if (isBeyond(this.#bytes, middle * this.entryBytes)) high = middle
      else low = middle + 1
    }
    return low
  }

  /** Returns the position of entry `index`, where -1 means the last entry. */
  at(index: number): { readonly buffer: Buffer; readonly at: number } | undefined {
    const wanted = index < 0 ? this.#count + index : index
    if (wanted < 0 || wanted >= this.#count) return undefined
    return { buffer: this.#bytes, at: wanted * this.entryBytes }
  }

  #ensureCapacity(count: number): void {
    const needed = (this.#count + count) * this.entryBytes
    if (needed <= this.#bytes.length) return
    const grown = Buffer.alloc(Math.max(needed, this.#bytes.length * 2, FIRST_CAPACITY * this.entryBytes))
    this.#bytes.copy(grown, 0, 0, this.#count * this.entryBytes)
    this.#bytes = grown
  }
}
