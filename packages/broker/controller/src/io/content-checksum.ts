import { crc32 } from 'node:zlib'

/** Values begin with a checksum of the rest; this many bytes distinguish them. */
const HEAD_BYTES = 64

/**
 * A checksum of all keys and values of the metadata log. Each write stores the new sum: if an earlier write is lost or undone,
 * the sum no longer matches.
 */
export class ContentChecksum {
  readonly #named = new Map<string, number>()
  readonly #entries: number[] = []
  #total = 0

  get total(): number {
    return this.#total
  }

  /** A value that is replaced as a whole. */
  set(key: string, value: Uint8Array): void {
    const sum = sumOf(key, value)
    this.#add(sum - (this.#named.get(key) ?? 0))
    this.#named.set(key, sum)
  }

  /** An entry is appended. */
  push(key: string, value: Uint8Array): void {
    const sum = sumOf(key, value)
    this.#add(sum)
    this.#entries.push(sum)
  }

  /** The last entry is removed. */
  pop(): void {
    this.#add(-this.#entries.pop()!)
  }

  /** The first entries are removed. */
  shift(count: number): void {
    for (const sum of this.#entries.splice(0, count)) this.#add(-sum)
  }

  #add(sum: number): void {
    this.#total = (this.#total + sum) >>> 0
  }
}

function sumOf(key: string, value: Uint8Array): number {
  return crc32(value.subarray(0, HEAD_BYTES), crc32(key))
}
