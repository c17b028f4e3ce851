import { invariant, type Offset } from '@gregor/base'
import type { Segment } from '../segment/segment.ts'

const FIRST_SLAB_BYTES = 4096
const SLAB_BYTES_MAX = 256 * 1024
/** A batch of at least this size becomes its own slab without a copy, if it fills at least half of its buffer. */
const ADOPT_BYTES_MIN = 64 * 1024
/** Memory overhead per batch. */
const BATCH_OVERHEAD_BYTES = 32

/** Recent batches of one segment, laid out contiguously as in its file. */
interface Slab {
  readonly segment: Segment
  /** Position of the first byte in the segment's file. */
  readonly filePosition: number
  readonly bytes: Buffer
  usedBytes: number
  /** For each batch: its base offset, the offset after its last record, and its position in `bytes`. */
  readonly baseOffsets: Offset[]
  readonly nextOffsets: Offset[]
  readonly positions: number[]
}

/** A batch being appended: `sizeBytes` bytes at position `at` in `source`. */
export interface CachedBatch {
  readonly source: Buffer
  readonly at: number
  readonly sizeBytes: number
  readonly baseOffset: Offset
  readonly nextOffset: Offset
}

export interface TailRead {
  readonly from: Offset
  readonly maxBytes: number
  readonly upTo: Offset
  readonly minOneBatch: boolean
}

/**
 * Caches the newest batches of a log, so that followers and consumers at the tail are served without I/O. Batches stay
 * at least until they are written to the file, and longer if memory allows.
 *
 * Batches are copied into slabs, so that all readers get adjacent batches as a single view. Keeping views of the
 * network buffer would avoid that copy, but has two drawbacks. A request with batches for many partitions would stay in
 * memory until the least active partition evicted its batch, and every multi-batch read would need a copy. Only a large
 * batch that fills its buffer is kept without copying. Slabs start small and double in size, so a low-traffic log uses
 * little memory.
 */
export class TailCache {
  #slabs: Slab[] = []
  #memoryBytes = 0
  #nextSlabBytes = FIRST_SLAB_BYTES

  get memoryBytes(): number {
    return this.#memoryBytes
  }

  /** The first cached offset, or undefined if the cache is empty. */
  get startOffset(): Offset | undefined {
    return this.#slabs[0]?.baseOffsets[0]
  }

  /** Appends a batch of `segment`. Returns the additional memory used. */
  append(segment: Segment, filePosition: number, batch: CachedBatch): number {
    const before = this.#memoryBytes
    const slab = this.#slabFor(segment, filePosition, batch)
    if (!isAdopted(slab, batch)) {
      batch.source.copy(slab.bytes, slab.usedBytes, batch.at, batch.at + batch.sizeBytes)
    }
    slab.baseOffsets.push(batch.baseOffset)
    slab.nextOffsets.push(batch.nextOffset)
    slab.positions.push(slab.usedBytes)
    slab.usedBytes += batch.sizeBytes
    this.#memoryBytes += BATCH_OVERHEAD_BYTES
    return this.#memoryBytes - before
  }

  /** Reads complete batches from `from`, which must be below the log end. Returns undefined on a cache miss. */
  read(wanted: TailRead): { readonly records: Buffer; readonly nextOffset: Offset } | undefined {
    let index = this.#slabIndexOf(wanted.from)
    if (index < 0) return undefined
    // The offset may fall into a gap between two slabs if a follower has replicated a compacted log.
    if (this.#slabs[index]!.nextOffsets.at(-1)! <= wanted.from) index++
    const parts: Buffer[] = []
    let room = wanted.maxBytes
    let nextOffset = wanted.from
    for (; index < this.#slabs.length; index++) {
      const slab = this.#slabs[index]!
      const must = wanted.minOneBatch && parts.length === 0
      const taken = takeBatches(slab, { from: nextOffset, upTo: wanted.upTo, maxBytes: room, must })
      if (taken === undefined) break
      parts.push(slab.bytes.subarray(taken.start, taken.end))
      room -= taken.end - taken.start
      nextOffset = taken.nextOffset
      if (taken.end < slab.usedBytes) break
    }
    return { records: parts.length === 1 ? parts[0]! : Buffer.concat(parts), nextOffset }
  }

  /** Returns the bytes of `segment` between two file positions. Unwritten bytes are always cached. */
  bytesOf(segment: Segment, from: number, to: number): Buffer[] {
    const chunks: Buffer[] = []
    for (const slab of this.#slabs) {
      const start = Math.max(from - slab.filePosition, 0)
      const end = Math.min(to - slab.filePosition, slab.usedBytes)
      if (slab.segment === segment && start < end) chunks.push(slab.bytes.subarray(start, end))
    }
    return chunks
  }

  /** Drops the oldest fully written slabs until `keepBytes` are left. Returns the memory freed. */
  evict(keepBytes: number): number {
    const before = this.#memoryBytes
    while (this.#memoryBytes > keepBytes && this.#slabs.length > 0 && isWritten(this.#slabs[0]!)) this.#dropFirst()
    if (this.#slabs.length === 0) this.#nextSlabBytes = FIRST_SLAB_BYTES
    return before - this.#memoryBytes
  }

  /** Drops the batches of `segment` and of all earlier segments, whose files are being rewritten or deleted. */
  dropThrough(segment: Segment): void {
    while (this.#slabs.length > 0 && this.#slabs[0]!.segment.baseOffset <= segment.baseOffset) this.#dropFirst()
  }

  /** Drops everything, written or not. Returns the memory freed. */
  clear(): number {
    const before = this.#memoryBytes
    this.#slabs = []
    this.#memoryBytes = 0
    this.#nextSlabBytes = FIRST_SLAB_BYTES
    return before
  }

  #slabFor(segment: Segment, filePosition: number, batch: CachedBatch): Slab {
    const last = this.#slabs.at(-1)
    if (last !== undefined && last.segment === segment && last.bytes.length - last.usedBytes >= batch.sizeBytes) {
      invariant(last.filePosition + last.usedBytes === filePosition, 'the batches in a slab must be contiguous', {
        filePosition
      })
      return last
    }
    const bytes = isWorthAdopting(batch)
      ? batch.source.subarray(batch.at, batch.at + batch.sizeBytes)
      : Buffer.allocUnsafeSlow(Math.max(this.#nextSlabBytes, batch.sizeBytes))
    this.#nextSlabBytes = Math.min(this.#nextSlabBytes * 2, SLAB_BYTES_MAX)
    const slab: Slab = { segment, filePosition, bytes, usedBytes: 0, baseOffsets: [], nextOffsets: [], positions: [] }
    this.#slabs.push(slab)
    this.#memoryBytes += bytes.length
    return slab
  }

  #slabIndexOf(offset: Offset): number {
    let low = 0
    let high = this.#slabs.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.#slabs[middle]!.baseOffsets[0]! > offset) high = middle
      else low = middle + 1
    }
    return low - 1
  }

  #dropFirst(): void {
    const slab = this.#slabs.shift()!
    this.#memoryBytes -= slab.bytes.length + slab.positions.length * BATCH_OVERHEAD_BYTES
  }
}

function isWorthAdopting(batch: CachedBatch): boolean {
  return batch.sizeBytes >= ADOPT_BYTES_MIN && batch.sizeBytes * 2 >= batch.source.buffer.byteLength
}

/** Whether the slab is a single batch that was not copied. */
function isAdopted(slab: Slab, batch: CachedBatch): boolean {
  return slab.bytes.buffer === batch.source.buffer
}

function isWritten(slab: Slab): boolean {
  return slab.filePosition + slab.usedBytes <= slab.segment.writtenBytes
}

/** Returns the index of the first batch that ends at or after `offset`. */
function firstBatchWith(slab: Slab, offset: Offset): number {
  return countWhile(slab.nextOffsets, (next) => next <= offset)
}

/** Takes batches from a slab, starting with the one that contains `from`, limited by `maxBytes` and `upTo`. */
function takeBatches(
  slab: Slab,
  wanted: { readonly from: Offset; readonly upTo: Offset; readonly maxBytes: number; readonly must: boolean }
): { readonly start: number; readonly end: number; readonly nextOffset: Offset } | undefined {
  const first = firstBatchWith(slab, wanted.from)
  const ended = countWhile(slab.nextOffsets, (next) => next <= wanted.upTo)
  if (first >= ended) return undefined
  const start = slab.positions[first]!
  const fitting = countWhile(slab.positions, (position) => position <= start + wanted.maxBytes)
  // The last of these batches starts within the limit, but only fits if the entire rest of the slab fits.
  const whole = slab.usedBytes <= start + wanted.maxBytes ? fitting : fitting - 1
  const end = Math.min(ended, wanted.must ? Math.max(whole, first + 1) : whole)
  if (end <= first) return undefined
  return { start, end: slab.positions[end] ?? slab.usedBytes, nextOffset: slab.nextOffsets[end - 1]! }
}

/** Returns the number of leading values for which `test` is true. The values must be in ascending order. */
function countWhile<Value>(values: readonly Value[], test: (value: Value) => boolean): number {
  let low = 0
  let high = values.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (test(values[middle]!)) low = middle + 1
    else high = middle
  }
  return low
}
