import { BATCH_HEADER_BYTES } from './layout.ts'
import { type BatchOptions, finishBatch, putRecord, recordBytes } from './build.ts'
import type { NewRecord } from './record.ts'
import { putVarint, varintBytes } from './varint.ts'

const FIRST_BYTES = 1024

/** Encodes each record immediately rather than keeping it as an object, which is efficient for many small records. */
export class BatchBuilder {
  #buffer: Buffer
  #end: number = BATCH_HEADER_BYTES
  #count = 0
  #baseTimestamp = 0
  #maxTimestamp = 0

  /** `bytesExpected` is the expected size of the batch, if known. The buffer still grows beyond it if necessary. */
  constructor({ bytesExpected = FIRST_BYTES } = {}) {
    this.#buffer = Buffer.allocUnsafe(Math.max(bytesExpected, BATCH_HEADER_BYTES))
  }

  get count(): number {
    return this.#count
  }

  /** The uncompressed size of the batch. */
  get bytes(): number {
    return this.#end
  }

  add(record: NewRecord): void {
    const { timestamp } = record
    if (this.#count === 0) this.#baseTimestamp = this.#maxTimestamp = timestamp
    else if (timestamp > this.#maxTimestamp) this.#maxTimestamp = timestamp
    const delta = { offset: this.#count, timestamp: timestamp - this.#baseTimestamp }
    const length = recordBytes(record, delta)
    this.#ensureCapacity(varintBytes(length) + length)
    this.#end = putRecord(this.#buffer, putVarint(this.#buffer, this.#end, length), record, delta)
    this.#count++
  }

  /**
   * Returns the current batch, which must have at least one record. An uncompressed batch is returned as a view, which
   * is valid only until the next call to the builder.
   */
  build(options: BatchOptions = {}): Buffer {
    return finishBatch(this.#buffer.subarray(0, this.#end), {
      ...options,
      count: this.#count,
      lastOffsetDelta: this.#count - 1,
      baseTimestamp: this.#baseTimestamp,
      maxTimestamp: this.#maxTimestamp
    })
  }

  #ensureCapacity(bytes: number): void {
    const needed = this.#end + bytes
    if (needed <= this.#buffer.length) return
    const larger = Buffer.allocUnsafe(Math.max(needed, this.#buffer.length * 2))
    this.#buffer.copy(larger, 0, 0, this.#end)
    this.#buffer = larger
  }
}
