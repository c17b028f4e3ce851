import { CHUNK_ROWS_MAX, INLINE_BYTES_MAX, STRING_BYTES, type VectorData } from '../../engine/chunk.ts'

/** Collects the fixed-width values of one column. A row is NULL until it is marked as valid. */
export class Vector {
  readonly width: number
  data: DataView<ArrayBuffer>
  #validity = new Uint8Array(CHUNK_ROWS_MAX / 8)

  constructor(width: number) {
    this.width = width
    this.data = new DataView(new ArrayBuffer(CHUNK_ROWS_MAX * width))
  }

  /**
   * Ensures that there is space for the row with this index. Only the elements of lists can exceed the initial
   * capacity.
   */
  reserve(row: number): void {
    if (row < this.#validity.length * 8) return
    this.#validity = doubled(this.#validity)
    this.data = new DataView(doubled(new Uint8Array(this.data.buffer)).buffer)
  }

  setValid(row: number): void {
    this.#validity[row >> 3]! |= 1 << (row & 7)
  }

  setNull(row: number): void {
    this.#validity[row >> 3]! &= ~(1 << (row & 7))
  }

  /** `value` must be a safe integer. */
  setInt64(at: number, value: number): void {
    this.data.setUint32(at, value >>> 0, true)
    this.data.setInt32(at + 4, Math.floor(value / 2 ** 32), true)
  }

  setInteger(row: number, value: number): void {
    if (this.width === 4) this.data.setInt32(row * 4, value, true)
    else this.setInt64(row * this.width, value)
    if (this.width === 16) this.setInt64(row * 16 + 8, value < 0 ? -1 : 0)
    this.setValid(row)
  }

  setBigInteger(row: number, value: bigint): void {
    const at = row * this.width
    if (this.width === 2) this.data.setInt16(at, Number(value), true)
    else if (this.width === 4) this.data.setInt32(at, Number(value), true)
    else this.data.setBigInt64(at, value, true)
    if (this.width === 16) this.data.setBigInt64(at + 8, value >> 64n, true)
    this.setValid(row)
  }

  /** Returns the first `count` rows, and resets every row to NULL. */
  take(count: number): VectorData {
    const validity = this.#validity.buffer.slice(0, Math.ceil(count / 64) * 8)
    const data = this.data.buffer.slice(0, count * this.width)
    this.#validity.fill(0)
    new Uint8Array(this.data.buffer, 0, count * this.width).fill(0)
    return { count, validity, data }
  }
}

const INITIAL_HEAP_BYTES = 4096
/** Shorter strings are copied faster by a loop than by a call into the runtime. */
const LOOP_BYTES_MAX = 48
/** Holds a short ASCII string, which saves a Buffer for each value. */
const shortText = Buffer.alloc(LOOP_BYTES_MAX)

/** Collects VARCHAR or BLOB values. The caller must ensure that text is valid UTF-8. */
export class StringVector extends Vector {
  #heap = new Uint8Array(INITIAL_HEAP_BYTES)
  #heapBytes = 0

  constructor() {
    super(STRING_BYTES)
  }

  setBytes(row: number, bytes: Uint8Array, start: number, end: number): void {
    const { data } = this
    const length = end - start
    const at = row * STRING_BYTES
    data.setUint32(at, length, true)
    const inlined = length <= INLINE_BYTES_MAX ? length : 4
    // DuckDB compares inlined strings including their padding, and the row may have been set before.
    for (let word = 4; word < STRING_BYTES; word += 4) data.setUint32(at + word, 0, true)
    for (let index = 0; index < inlined; index++) data.setUint8(at + 4 + index, bytes[start + index]!)
    if (length > INLINE_BYTES_MAX) data.setUint32(at + 8, this.#store(bytes, start, length), true)
    this.setValid(row)
  }

  setText(row: number, text: string): void {
    let length = 0
    if (text.length <= LOOP_BYTES_MAX)
      for (let code; (code = text.charCodeAt(length)) < 0x80; length++) shortText[length] = code
    if (length === text.length) return this.setBytes(row, shortText, 0, length)
    const bytes = Buffer.from(text)
    this.setBytes(row, bytes, 0, bytes.length)
  }

  override take(count: number): VectorData {
    const heap = this.#heap.buffer.slice(0, this.#heapBytes)
    this.#heapBytes = 0
    return { ...super.take(count), heap }
  }

  #store(bytes: Uint8Array, start: number, length: number): number {
    const offset = this.#heapBytes
    while (offset + length > this.#heap.length) this.#heap = doubled(this.#heap)
    const heap = this.#heap
    if (length > LOOP_BYTES_MAX) heap.set(new Uint8Array(bytes.buffer, bytes.byteOffset + start, length), offset)
    else for (let index = 0; index < length; index++) heap[offset + index] = bytes[start + index]!
    this.#heapBytes += length
    return offset
  }
}

function doubled(bytes: Uint8Array): Uint8Array<ArrayBuffer> {
  const larger = new Uint8Array(bytes.length * 2)
  larger.set(bytes)
  return larger
}
