import {
  BATCH,
  BATCH_HEADER_BYTES,
  baseOffsetOf,
  batchBytesOf,
  crc32cOfRange,
  crcOf,
  lastOffsetOf,
  maxTimestampOf
} from '@gregor/protocol'
import type { IndexEntry } from './footer.ts'

/** A reader finds any batch within so many bytes after an entry of the index. */
export const INDEX_INTERVAL_BYTES = 64 * 1024

/** A batch does not match its checksum. */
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
 * Looks at the bytes of a segment as they pass, before its upload. It checks each batch, since the object will outlive all replicas.
 * Batches below `fromOffset` are left out: another leader has uploaded them.
 */
export class SegmentSurvey {
  readonly index: IndexEntry[] = []
  /** Where the part that is uploaded begins; undefined = it has no batch. */
  startPosition: number | undefined
  /** Of that part. */
  crc32c = 0
  maxTimestampMs = -1
  readonly #fromOffset: number
  #position = 0
  /** The batch under way. */
  #batch = { offset: 0, leftBytes: 0, crc: 0, wantedCrc: 0 }
  #nextOffset: number

  constructor(baseOffset: number, fromOffset: number) {
    this.#nextOffset = baseOffset
    this.#fromOffset = fromOffset
  }

  /** The position in the segment at which the next chunk begins. */
  get position(): number {
    return this.#position
  }

  /** Takes all of a chunk but the beginning of a header at its end. */
  take(chunk: Buffer, isLast: boolean): void {
    let at = 0
    while (at < chunk.length) {
      if (this.#batch.leftBytes === 0) {
        if (chunk.length - at < BATCH_HEADER_BYTES) break
        this.#begin(chunk, at)
        at += BATCH.ATTRIBUTES
      }
      const batch = this.#batch
      const end = Math.min(chunk.length, at + batch.leftBytes)
      batch.crc = crc32cOfRange(chunk, at, end, batch.crc)
      batch.leftBytes -= end - at
      at = end
      if (batch.leftBytes === 0 && batch.crc !== batch.wantedCrc) throw new DamagedBatchError(batch.offset)
    }
    if (isLast && (at < chunk.length || this.#batch.leftBytes > 0)) throw new DamagedBatchError(this.#batch.offset)
    if (this.startPosition !== undefined) {
      this.crc32c = crc32cOfRange(chunk, Math.max(0, this.startPosition - this.#position), at, this.crc32c)
    }
    this.#position += at
  }

  #begin(chunk: Buffer, at: number): void {
    const baseOffset = baseOffsetOf(chunk, at)
    const bytes = batchBytesOf(chunk, at)
    // The checksum covers neither.
    if (bytes < BATCH_HEADER_BYTES || baseOffset < this.#nextOffset) throw new DamagedBatchError(this.#nextOffset)
    this.#batch = { offset: this.#nextOffset, leftBytes: bytes - BATCH.ATTRIBUTES, crc: 0, wantedCrc: crcOf(chunk, at) }
    this.#nextOffset = lastOffsetOf(chunk, at) + 1
    if (this.#nextOffset <= this.#fromOffset) return
    this.startPosition ??= this.#position + at
    const position = this.#position + at - this.startPosition
    if (position >= (this.index.at(-1)?.position ?? -Infinity) + INDEX_INTERVAL_BYTES) {
      this.index.push({ position, baseOffset, timestampBeforeMs: this.maxTimestampMs })
    }
    this.maxTimestampMs = Math.max(this.maxTimestampMs, maxTimestampOf(chunk, at))
  }
}
