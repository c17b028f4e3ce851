import {
  BATCH,
  BATCH_HEADER_BYTES,
  baseOffsetOf,
  batchBytesOf,
  combineCrc32c,
  COMBINED_BYTES_MIN,
  crc32cOfRange,
  crcOf,
  lastOffsetOf,
  maxTimestampOf
} from '@gregor/protocol'
import type { IndexEntry } from './footer.ts'

/** Every batch starts within this many bytes of an index entry. */
export const INDEX_INTERVAL_BYTES = 64 * 1024

export class DamagedBatchError extends Error {
  override readonly name = 'DamagedBatchError'
  /** The first offset that may be damaged. */
  readonly offset: number

  constructor(offset: number) {
    super(`the local record batch at offset ${offset} is damaged, so its segment is not uploaded`)
    this.offset = offset
  }
}

/**
 * Scans a segment's bytes before upload. Every batch is verified, because the object will outlive all local copies.
 * Batches below `fromOffset` are skipped, because another leader has already uploaded them.
 */
export class SegmentSurvey {
  readonly index: IndexEntry[] = []
  /** The position of the first batch to upload, or undefined if there is none. */
  startPosition: number | undefined
  /** The checksum of the bytes to upload. */
  crc32c = 0
  maxTimestampMs = -1
  readonly #fromOffset: number
  #position = 0
  /**
   * The batch that is being scanned. Part of the upload checksum is derived from the batch's own CRC, and
   * `combinedBytes` is the number of bytes that are covered in this way.
   */
  #batch = { offset: 0, leftBytes: 0, crc: 0, wantedCrc: 0, combinedBytes: 0 }
  #nextOffset: number

  constructor(baseOffset: number, fromOffset: number) {
    this.#nextOffset = baseOffset
    this.#fromOffset = fromOffset
  }

  /** The position in the segment where the next chunk starts. */
  get position(): number {
    return this.#position
  }

  /** Consumes a chunk. An incomplete batch header at the end of the chunk is not consumed. */
  take(chunk: Buffer, isLast: boolean): void {
    let at = 0
    let summed = 0
    while (at < chunk.length) {
      if (this.#batch.leftBytes === 0) {
        if (chunk.length - at < BATCH_HEADER_BYTES) break
        this.#begin(chunk, at)
        at += BATCH.ATTRIBUTES
        if (this.#batch.combinedBytes > 0) this.#sum(chunk, summed, at)
      }
      const batch = this.#batch
      const end = Math.min(chunk.length, at + batch.leftBytes)
      batch.crc = crc32cOfRange(chunk, at, end, batch.crc)
      batch.leftBytes -= end - at
      at = end
      if (batch.combinedBytes > 0) summed = at
      if (batch.leftBytes === 0) this.#end()
    }
    if (isLast && (at < chunk.length || this.#batch.leftBytes > 0)) throw new DamagedBatchError(this.#batch.offset)
    this.#sum(chunk, summed, at)
    this.#position += at
  }

  #sum(chunk: Buffer, from: number, to: number): void {
    if (this.startPosition === undefined) return
    this.crc32c = crc32cOfRange(chunk, Math.max(from, this.startPosition - this.#position), to, this.crc32c)
  }

  #end(): void {
    const { offset, crc, wantedCrc, combinedBytes } = this.#batch
    if (crc !== wantedCrc) throw new DamagedBatchError(offset)
    if (combinedBytes > 0) this.crc32c = combineCrc32c(this.crc32c, crc, combinedBytes)
  }

  #begin(chunk: Buffer, at: number): void {
    const baseOffset = baseOffsetOf(chunk, at)
    const bytes = batchBytesOf(chunk, at)
    // The checksum covers neither the length nor the base offset.
    if (bytes < BATCH_HEADER_BYTES || baseOffset < this.#nextOffset) throw new DamagedBatchError(this.#nextOffset)
    const leftBytes = bytes - BATCH.ATTRIBUTES
    this.#batch = { offset: this.#nextOffset, leftBytes, crc: 0, wantedCrc: crcOf(chunk, at), combinedBytes: 0 }
    this.#nextOffset = lastOffsetOf(chunk, at) + 1
    if (this.#nextOffset <= this.#fromOffset) return
    if (leftBytes >= COMBINED_BYTES_MIN) this.#batch.combinedBytes = leftBytes
    this.startPosition ??= this.#position + at
    const position = this.#position + at - this.startPosition
    if (position >= (this.index.at(-1)?.position ?? -Infinity) + INDEX_INTERVAL_BYTES) {
      this.index.push({ position, baseOffset, timestampBeforeMs: this.maxTimestampMs })
    }
    this.maxTimestampMs = Math.max(this.maxTimestampMs, maxTimestampOf(chunk, at))
  }
}
