import { crc32 } from 'node:zlib'

/** This many leading bytes are enough to identify a value, because each value starts with a checksum of the rest. */
const HEAD_BYTES = 64

/**
 * A checksum over all keys and values of the metadata log. Each write stores the updated checksum. If an earlier write
 * is lost or undone, the stored checksum no longer matches the content.
 */
export class ContentChecksum {
  readonly #named = new Map<string, number>()
  readonly #entries: number[] = []
  #total = 0

  get total(): number {
    return this.#total
  }

  /** Sets or replaces a named value. */
  set(key: string, value: Uint8Array): void {
    const sum = sumOf(key, value)
    this.#add(sum - (this.#named.get(key) ?? 0))
    this.#named.set(key, sum)
  }

  push(key: string, value: Uint8Array): void {
    const sum = sumOf(key, value)
    this.#add(sum)
    this.#entries.push(sum)
  }

  pop(): void {
    this.#add(-this.#entries.pop()!)
  }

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
