import { uuidFromBytes } from '@gregor/base'
import { readInt16BE, readInt32BE } from './big-endian.ts'
import { TWO_TO_32, UPPER_HALF_LIMIT } from './int64.ts'
import {
  ARRAY_ELEMENTS_MAX,
  ELEMENT_COST,
  MESSAGE_ELEMENTS_MAX,
  MessageTooCostly,
  STRING_BYTE_COST,
  TAGGED_FIELDS_MAX
} from './limits.ts'
import { malformed } from './protocol-error.ts'

export interface ReaderOptions {
  readonly start?: number
  /** The position just past the last byte that may be read. */
  readonly end?: number
  /** Limits the total number of array elements. Use a small value for unauthenticated clients. */
  readonly elementsMax?: number
  /** The reader throws MessageTooCostly as soon as `cost` exceeds this value. */
  readonly costMax?: number
}

/**
 * Decodes one message from an untrusted buffer. Each length and count is checked against the remaining bytes before
 * anything is allocated. Invalid input always throws a ProtocolError, never another kind of exception.
 */
export class Reader {
  readonly buffer: Buffer
  readonly end: number
  position: number
  /** An estimate of the memory that it takes to serve the arrays and strings that have been read so far, in bytes. */
  cost = 0
  private readonly costMax: number
  private longestString = 0
  private elementsLeft: number
  /** The most recent array from a field marked `repeats`, and the position of its bytes. */
  private repeatable: unknown
  private repeatableStart = 0
  private repeatableEnd = 0

  constructor(buffer: Buffer, options: ReaderOptions = {}) {
    this.buffer = buffer
    this.position = options.start ?? 0
    this.end = Math.min(options.end ?? buffer.length, buffer.length)
    this.elementsLeft = options.elementsMax ?? MESSAGE_ELEMENTS_MAX
    this.costMax = options.costMax ?? Infinity
  }

  get remaining(): number {
    return this.end - this.position
  }

  /** Advances by `length` bytes and returns their start position. */
  private take(length: number): number {
    const start = this.position
    const next = start + length
    if (next > this.end) throw malformed(`${length} bytes expected at byte ${start}, ${this.end - start} remain`)
    this.position = next
    return start
  }

  bool(): boolean {
    return this.buffer[this.take(1)] !== 0
  }

  int8(): number {
    return (this.buffer[this.take(1)]! << 24) >> 24
  }

  int16(): number {
    return readInt16BE(this.buffer, this.take(2))
  }

  uint16(): number {
    return this.int16() & 0xffff
  }

  int32(): number {
    return readInt32BE(this.buffer, this.take(4))
  }

  /** Reads an int64. Rejects values that a double cannot represent exactly, except INT64_MAX and INT64_MIN. */
  int64(): number {
    const upper = this.int32()
    const lower = this.int32() >>> 0
    if (upper >= -UPPER_HALF_LIMIT && upper < UPPER_HALF_LIMIT) return upper * TWO_TO_32 + lower
    if (upper === 0x7fffffff && lower === 0xffffffff) return 2 ** 63
    if (upper === -0x80000000 && lower === 0) return -(2 ** 63)
    throw malformed(`int64 at byte ${this.position - 8} is beyond 2^53`)
  }

  float64(): number {
    return this.buffer.readDoubleBE(this.take(8))
  }

  uuid(): string {
    return uuidFromBytes(this.buffer, this.take(16))
  }

  /** Reads an unsigned varint of at most 32 bits (five bytes). */
  uvarint(): number {
    let value = 0
    for (let shift = 0; shift < 28; shift += 7) {
      const byte = this.buffer[this.take(1)]!
      value |= (byte & 0x7f) << shift
      if (byte < 0x80) return value
    }
    const last = this.buffer[this.take(1)]!
    if (last > 0x0f) throw malformed(`varint at byte ${this.position - 5} has more than 32 bits`)
    return (value | (last << 28)) >>> 0
  }

  string(): string {
    return this.utf8(this.length(this.int16(), 'string'))
  }

  nullableString(): string | null {
    const length = this.int16()
    return length === -1 ? null : this.utf8(this.length(length, 'string'))
  }

  compactString(): string {
    return this.utf8(this.length(this.uvarint() - 1, 'string'))
  }

  compactNullableString(): string | null {
    const length = this.uvarint() - 1
    return length === -1 ? null : this.utf8(length)
  }

  /** Returns a view, not a copy. */
  bytes(): Buffer {
    return this.view(this.length(this.int32(), 'bytes'))
  }

  nullableBytes(): Buffer | null {
    const length = this.int32()
    return length === -1 ? null : this.view(this.length(length, 'bytes'))
  }

  compactBytes(): Buffer {
    return this.view(this.length(this.uvarint() - 1, 'bytes'))
  }

  compactNullableBytes(): Buffer | null {
    const length = this.uvarint() - 1
    return length === -1 ? null : this.view(length)
  }

  /** Reads the length of an array in which each element occupies at least `elementBytesMin` bytes. */
  arrayCount(elementBytesMin: number): number {
    return this.count(this.length(this.int32(), 'array'), elementBytesMin)
  }

  /** Like arrayCount, but returns -1 for null. */
  nullableArrayCount(elementBytesMin: number): number {
    const count = this.int32()
    return count === -1 ? -1 : this.count(this.length(count, 'array'), elementBytesMin)
  }

  compactArrayCount(elementBytesMin: number): number {
    return this.count(this.length(this.uvarint() - 1, 'array'), elementBytesMin)
  }

  compactNullableArrayCount(elementBytesMin: number): number {
    const count = this.uvarint() - 1
    return count === -1 ? -1 : this.count(count, elementBytesMin)
  }

  /** If the next bytes match the last array passed to `mayRepeat`, returns that array. Otherwise returns undefined. */
  repeated(): unknown {
    const length = this.repeatableEnd - this.repeatableStart
    const end = this.position + length
    if (length === 0 || end > this.end) return undefined
    const { buffer, repeatableStart, repeatableEnd } = this
    if (buffer.compare(buffer, repeatableStart, repeatableEnd, this.position, end) !== 0) return undefined
    this.position = end
    return this.repeatable
  }

  mayRepeat(elements: unknown, start: number): void {
    this.repeatable = elements
    this.repeatableStart = start
    this.repeatableEnd = this.position
  }

  /** Reads the marker of a nullable struct, and returns whether the struct is present. */
  structPresent(): boolean {
    const marker = this.int8()
    if (marker === 1) return true
    if (marker === -1) return false
    throw malformed(`the marker of a nullable struct at byte ${this.position - 1} is ${marker}, but must be 1 or -1`)
  }

  /** In a tagged field, Kafka writes 0 instead of -1 for a null struct. It treats any marker below 1 as null. */
  taggedStructPresent(): boolean {
    return this.int8() > 0
  }

  taggedFieldCount(): number {
    const count = this.uvarint()
    if (count > TAGGED_FIELDS_MAX) throw malformed(`${count} tagged fields, at most ${TAGGED_FIELDS_MAX} are allowed`)
    if (count * 2 > this.remaining)
      throw malformed(`${count} tagged fields do not fit in the remaining ${this.remaining} bytes`)
    return count
  }

  /** Reads the next tag. Tags must be in ascending order, so none can occur twice (KIP-482). */
  tag(previous: number): number {
    const tag = this.uvarint()
    if (tag <= previous) throw malformed(`tagged field ${tag} follows ${previous}; tags must be in ascending order`)
    return tag
  }

  /** Reads the size of a tagged field and returns the field's end position. */
  taggedFieldEnd(): number {
    const size = this.uvarint()
    if (size > this.remaining)
      throw malformed(`a tagged field of ${size} bytes does not fit in the remaining ${this.remaining} bytes`)
    return this.position + size
  }

  /** Checks that a known tagged field consumed exactly its declared size. */
  finishTaggedField(end: number): void {
    if (this.position !== end)
      throw malformed(`tagged field ends at byte ${this.position}, but its size implies ${end}`)
  }

  skipTaggedField(end: number): void {
    this.position = end
  }

  skipTaggedFields(): void {
    let tag = -1
    for (let left = this.taggedFieldCount(); left > 0; left--) {
      tag = this.tag(tag)
      this.position = this.taggedFieldEnd()
    }
  }

  /** The next `length` bytes, as a view. */
  view(length: number): Buffer {
    const start = this.take(length)
    return this.buffer.subarray(start, start + length)
  }

  private length(length: number, what: string): number {
    if (length < 0) throw malformed(`${what} of length ${length} at byte ${this.position}; null is not allowed here`)
    return length
  }

  private utf8(length: number): string {
    const start = this.take(length)
    this.charge(length * STRING_BYTE_COST)
    if (length > this.longestString) this.longestString = length
    return this.buffer.toString('utf8', start, start + length)
  }

  private count(count: number, elementBytesMin: number): number {
    if (count > ARRAY_ELEMENTS_MAX || count > this.elementsLeft) {
      throw malformed(
        `an array of ${count} elements exceeds the limit of ${Math.min(ARRAY_ELEMENTS_MAX, this.elementsLeft)}`
      )
    }
    if (count * elementBytesMin > this.remaining) {
      throw malformed(`an array of ${count} elements does not fit in the remaining ${this.remaining} bytes`)
    }
    this.elementsLeft -= count
    // A name that precedes an array, such as a topic or group, may be copied into a key or record for each element.
    this.charge(count * (ELEMENT_COST + this.longestString))
    return count
  }

  private charge(bytes: number): void {
    this.cost += bytes
    if (this.cost > this.costMax) throw new MessageTooCostly()
  }
}
