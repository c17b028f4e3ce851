import { isUtf8 } from 'node:buffer'
import { payloadMismatch } from '../refusal.ts'

const LONG_BITS = 64n

export class ByteReader {
  readonly #bytes: Buffer
  #at = 0

  constructor(bytes: Uint8Array) {
    this.#bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  }

  get left(): number {
    return this.#bytes.length - this.#at
  }

  long(): bigint {
    let zigzag = 0n
    for (let shift = 0n; shift < LONG_BITS; shift += 7n) {
      const byte = this.#bytes[this.#at++] ?? endsEarly()
      zigzag |= BigInt(byte & 0x7f) << shift
      if (byte < 0x80) return BigInt.asIntN(64, (zigzag >> 1n) ^ -(zigzag & 1n))
    }
    return payloadMismatch('The data contains a number longer than 64 bits.')
  }

  /** Reads a length, count or index. Most of these fit in one byte, so they can be read without BigInt. */
  count(): number {
    const byte = this.#bytes[this.#at] ?? endsEarly()
    if (byte >= 0x80) return Number(this.long())
    this.#at++
    return (byte >> 1) ^ -(byte & 1)
  }

  /** Reads a long. Returns a BigInt only if a number cannot hold the value. */
  integer(): number | bigint {
    const start = this.#at
    for (let zigzag = 0, weight = 1; weight < 2 ** 49; weight *= 0x80) {
      const byte = this.#bytes[this.#at++] ?? endsEarly()
      zigzag += (byte & 0x7f) * weight
      if (byte < 0x80) return zigzag % 2 === 0 ? zigzag / 2 : -(zigzag + 1) / 2
    }
    this.#at = start
    const long = this.long()
    return Number.isSafeInteger(Number(long)) ? Number(long) : long
  }

  /** Invalid UTF-8 is replaced with U+FFFD, unless `isExact` is set. */
  string(isExact = false): string {
    const length = this.count()
    if (length < 0 || length > this.left) endsEarly()
    const text = this.#bytes.toString('utf8', this.#at, (this.#at += length))
    const isInvalid = isExact && text.includes('\uFFFD') && !isUtf8(this.#bytes.subarray(this.#at - length, this.#at))
    return isInvalid ? payloadMismatch('The data contains a string that is not valid UTF-8.') : text
  }

  bytes(length = this.count()): Buffer {
    if (length < 0 || length > this.left) endsEarly()
    return this.#bytes.subarray(this.#at, (this.#at += length))
  }
}

const endsEarly = (): never => payloadMismatch('The data is shorter than its schema requires.')

export class ByteWriter {
  /** Number of bytes written. Reset it to an earlier value to undo later writes. */
  length = 0
  #buffer = Buffer.allocUnsafe(256)

  long(value: bigint | number): void {
    // Lengths, indexes and most values are small enough to be written without BigInt.
    if (typeof value === 'number' && value === (value | 0)) return this.#int(value)
    let zigzag = (BigInt(value) << 1n) ^ (BigInt(value) >> 63n)
    const buffer = this.#withCapacity(10)
    for (; zigzag >= 0x80n; zigzag >>= 7n) buffer[this.length++] = Number(zigzag & 0x7fn) | 0x80
    buffer[this.length++] = Number(zigzag)
  }

  float(value: number): void {
    this.length = this.#withCapacity(4).writeFloatLE(value, this.length)
  }

  double(value: number): void {
    this.length = this.#withCapacity(8).writeDoubleLE(value, this.length)
  }

  fixed(bytes: Uint8Array): void {
    this.#withCapacity(bytes.length).set(bytes, this.length)
    this.length += bytes.length
  }

  bytes(bytes: Uint8Array): void {
    this.long(bytes.length)
    this.fixed(bytes)
  }

  finish(): Uint8Array {
    return new Uint8Array(this.#buffer.subarray(0, this.length))
  }

  #int(value: number): void {
    let zigzag = ((value << 1) ^ (value >> 31)) >>> 0
    const buffer = this.#withCapacity(5)
    for (; zigzag >= 0x80; zigzag >>>= 7) buffer[this.length++] = (zigzag & 0x7f) | 0x80
    buffer[this.length++] = zigzag
  }

  #withCapacity(capacity: number): Buffer {
    const needed = this.length + capacity
    if (needed > this.#buffer.length) this.#buffer = Buffer.concat([this.#buffer], needed * 2)
    return this.#buffer
  }
}
