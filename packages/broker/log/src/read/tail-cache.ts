import {
  ALIGNED_BYTES_MAX,
  BLOCK_BYTES,
  bufferPool,
  countLeading,
  invariant,
  type Lease,
  type Offset,
  POOLED_BYTES_MAX
} from '@gregor/base'
import type { Segment } from '../segment/segment.ts'
import type { LogRead, ReadOptions } from '../types.ts'

const NO_RECORDS = Buffer.alloc(0)
const FIRST_SLAB_BYTES = 4096
const SLAB_BYTES_MAX = 256 * 1024
/** Smaller batches rarely add up to a flush that is large enough for direct I/O. */
const ALIGNED_BATCH_BYTES_MIN = 64 * 1024
/**
 * Each batch has 32 bytes of overhead. The overhead is counted for this many batches at a time, so that most appends do
 * not change the total.
 */
const OVERHEAD_STEP_BATCHES = 16
const OVERHEAD_STEP_BYTES = 32 * OVERHEAD_STEP_BATCHES

/** The recent batches of one segment, laid out contiguously as they are in the segment file. */
interface Slab {
  readonly segment: Segment
  /** The position of the slab's first byte within the segment file. */
  readonly filePosition: number
  readonly bytes: Buffer
  /** Undefined if the slab is a single batch that was not copied because it is too large for the pool. */
  readonly lease: Lease | undefined
  usedBytes: number
  readonly baseOffset: Offset
  /** For each batch: the offset after its last record, and its position in `bytes`. */
  readonly nextOffsets: Offset[]
  readonly positions: number[]
}

/** A batch being appended: `sizeBytes` bytes at position `at` in `source`. */
export interface CachedBatch {
  readonly source: Buffer
  readonly at: number
  readonly sizeBytes: number
  /** If the batch follows an offset gap, this is the start of the gap. */
  readonly baseOffset: Offset
  readonly nextOffset: Offset
}

/**
 * Caches the newest batches of a log, so that followers and consumers at the tail are served without I/O. Batches stay
 * in the cache at least until they are written to the file, and longer if memory allows.
 *
 * Batches are copied into pooled slabs. This lets network buffers be reused immediately, and it lets readers get
 * adjacent batches as a single view. Slabs start small and double in size, so a low-traffic log uses little memory.
 */
export class TailCache {
  /** The size that the `CacheBudget` last recorded for this cache. */
  accountedBytes = 0
  #slabs: Slab[] = []
  #memoryBytes = 0
  #nextSlabBytes = FIRST_SLAB_BYTES

  get memoryBytes(): number {
    return this.#memoryBytes
  }

  /** The first cached offset, or undefined if the cache is empty. */
  get startOffset(): Offset | undefined {
    return this.#slabs[0]?.baseOffset
  }

  append(segment: Segment, filePosition: number, batch: CachedBatch): void {
    const slab = this.#slabFor(segment, filePosition, batch)
    if (slab.lease !== undefined) batch.source.copy(slab.bytes, slab.usedBytes, batch.at, batch.at + batch.sizeBytes)
    if (slab.positions.length % OVERHEAD_STEP_BATCHES === 0) this.#memoryBytes += OVERHEAD_STEP_BYTES
    slab.nextOffsets.push(batch.nextOffset)
    slab.positions.push(slab.usedBytes)
    slab.usedBytes += batch.sizeBytes
  }

  /** Reads complete batches starting at `from`, which must be below the log end. Returns undefined on a miss. */
  read(from: Offset, { maxBytes, upTo, minOneBatch, enoughBytes = Infinity }: ReadOptions): LogRead | undefined {
    let index = this.#slabIndexOf(from)
    if (index < 0) return undefined
    // The offset may fall into a gap between two slabs if a follower has replicated a compacted log.
    if (this.#slabs[index]!.nextOffsets.at(-1)! <= from) index++
    const first = this.#slabs[index]
    const parts: Buffer[] = []
    let bytes = 0
    let nextOffset = from
    for (; index < this.#slabs.length; index++) {
      const slab = this.#slabs[index]!
      const must = minOneBatch && parts.length === 0
      const taken = takeBatches(slab, { from: nextOffset, upTo, maxBytes: maxBytes - bytes, must })
      if (taken === undefined) break
      parts.push(slab.bytes.subarray(taken.start, taken.end))
      bytes += taken.end - taken.start
      nextOffset = taken.nextOffset
      if (taken.end < slab.usedBytes || (parts.length === 1 && bytes >= enoughBytes)) break
    }
    if (parts.length === 1) return { records: parts[0]!, nextOffset, lease: first!.lease?.share() }
    if (parts.length === 0) return { records: NO_RECORDS, nextOffset, lease: undefined }
    const lease = bufferPool.take(bytes)
    let filled = 0
    for (const part of parts) filled += part.copy(lease.bytes, filled)
    return { records: lease.bytes.subarray(0, bytes), nextOffset, lease }
  }

  /** Returns the file position of the batch that contains `offset`, or undefined if that batch is not cached. */
  positionOf(segment: Segment, offset: Offset): number | undefined {
    const index = this.#slabIndexOf(offset)
    const slab = index < 0 ? undefined : this.#slabs[index]
    if (slab?.segment !== segment) return undefined
    return slab.filePosition + (slab.positions[firstBatchWith(slab, offset)] ?? slab.usedBytes)
  }

  /**
   * Returns the cached bytes of `segment` between two file positions. Unwritten bytes are always cached. The views are
   * valid only until their bytes are written to the file. After that, the slab may be evicted and reused.
   */
  bytesOf(segment: Segment, from: number, to: number): Buffer[] {
    const chunks: Buffer[] = []
    for (let index = this.#slabs.length - 1; index >= 0; index--) {
      const slab = this.#slabs[index]!
      if (slab.segment !== segment) continue
      const start = Math.max(from - slab.filePosition, 0)
      const end = Math.min(to - slab.filePosition, slab.usedBytes)
      if (start < end) chunks.push(slab.bytes.subarray(start, end))
      if (slab.filePosition <= from) break
    }
    return chunks.toReversed()
  }

  /** Drops the oldest slabs until `keepBytes` are left. Keeps slabs that have unwritten data or end above `upTo`. */
  evict(keepBytes: number, upTo = Infinity): void {
    while (this.#memoryBytes > keepBytes && isEvictable(this.#slabs[0]!, upTo)) this.#dropFirst()
    if (this.#slabs.length === 0) this.#nextSlabBytes = FIRST_SLAB_BYTES
  }

  /** Drops the batches of `segment` and of all earlier segments, whose files are being rewritten or deleted. */
  dropThrough(segment: Segment): void {
    while (this.#slabs.length > 0 && this.#slabs[0]!.segment.baseOffset <= segment.baseOffset) this.#dropFirst()
  }

  /** Drops all slabs, even unwritten ones. They are not reused, since a hung disk write may still be reading them. */
  clear(): void {
    this.#slabs = []
    this.#memoryBytes = 0
    this.#nextSlabBytes = FIRST_SLAB_BYTES
  }

  #slabFor(segment: Segment, filePosition: number, batch: CachedBatch): Slab {
    const last = this.#slabs.at(-1)
    if (last !== undefined && last.segment === segment && last.bytes.length - last.usedBytes >= batch.sizeBytes) {
      invariant(last.filePosition + last.usedBytes === filePosition, 'the batches in a slab must be contiguous')
      return last
    }
    const { bytes, lease } = slabMemory(batch, Math.max(this.#nextSlabBytes, batch.sizeBytes), filePosition)
    this.#nextSlabBytes = Math.min(this.#nextSlabBytes * 2, SLAB_BYTES_MAX)
    const { baseOffset } = batch
    const slab: Slab = { segment, filePosition, bytes, lease, usedBytes: 0, baseOffset, nextOffsets: [], positions: [] }
    this.#slabs.push(slab)
    this.#memoryBytes += bytes.length
    return slab
  }

  #slabIndexOf(offset: Offset): number {
    if ((this.#slabs.at(-1)?.baseOffset ?? 0) <= offset) return this.#slabs.length - 1
    return countLeading(this.#slabs, ({ baseOffset }) => baseOffset <= offset) - 1
  }

  #dropFirst(): void {
    const slab = this.#slabs.shift()!
    const steps = Math.ceil(slab.positions.length / OVERHEAD_STEP_BATCHES)
    this.#memoryBytes -= slab.bytes.length + steps * OVERHEAD_STEP_BYTES
    slab.lease?.release()
  }
}

function slabMemory(batch: CachedBatch, bytesMin: number, filePosition: number): Pick<Slab, 'bytes' | 'lease'> {
  const { source, at, sizeBytes } = batch
  if (isWorthAdopting(batch)) return { bytes: source.subarray(at, at + sizeBytes), lease: undefined }
  const isWorthAligning = sizeBytes >= ALIGNED_BATCH_BYTES_MIN && sizeBytes <= ALIGNED_BYTES_MAX
  const aligned = isWorthAligning ? bufferPool.takeAligned(bytesMin, 'write') : undefined
  if (aligned === undefined) {
    const lease = bufferPool.take(bytesMin)
    return { bytes: lease.bytes, lease }
  }
  // Direct I/O needs no copy if the block boundaries in memory match those in the file (ADR 0035).
  const start = filePosition % BLOCK_BYTES
  return { bytes: aligned.bytes.subarray(start, start + aligned.bytes.length - BLOCK_BYTES), lease: aligned }
}

/** The source buffer of a batch this large is never reused, so the cache can keep the buffer instead of copying it. */
function isWorthAdopting(batch: CachedBatch): boolean {
  return batch.sizeBytes > POOLED_BYTES_MAX && batch.sizeBytes * 2 >= batch.source.buffer.byteLength
}

function isEvictable(slab: Slab, upTo: number): boolean {
  return slab.filePosition + slab.usedBytes <= slab.segment.writtenBytes && slab.nextOffsets.at(-1)! <= upTo
}

/** Returns the index of the first batch that ends at or after `offset`. */
function firstBatchWith(slab: Slab, offset: Offset): number {
  return countWhile(slab.nextOffsets, (next) => next <= offset)
}

/** Takes batches from a slab, starting with the one that contains `from` and stopping at `maxBytes` or `upTo`. */
function takeBatches(
  slab: Slab,
  wanted: { readonly from: Offset; readonly upTo: Offset; readonly maxBytes: number; readonly must: boolean }
): { readonly start: number; readonly end: number; readonly nextOffset: Offset } | undefined {
  const first = firstBatchWith(slab, wanted.from)
  const ended = countWhile(slab.nextOffsets, (next) => next <= wanted.upTo)
  if (first >= ended) return undefined
  const start = slab.positions[first]!
  const fitting = countWhile(slab.positions, (position) => position <= start + wanted.maxBytes)
  // `fitting` counts the batches that start within the size limit. The last of them ends beyond the limit, unless the
  // rest of the slab fits.
  const whole = slab.usedBytes <= start + wanted.maxBytes ? fitting : fitting - 1
  const end = Math.min(ended, wanted.must ? Math.max(whole, first + 1) : whole)
  if (end <= first) return undefined
  return { start, end: slab.positions[end] ?? slab.usedBytes, nextOffset: slab.nextOffsets[end - 1]! }
}

/** Returns the number of leading values for which `test` is true. The values must be in ascending order. */
function countWhile<Value>(values: readonly Value[], test: (value: Value) => boolean): number {
  // Check the last entry before searching, because most reads are for the newest batch.
  let high = values.length
  let low = high > 1 && test(values[high - 2]!) ? high - 1 : 0
  while (low < high) {
    const middle = (low + high) >>> 1
    if (test(values[middle]!)) low = middle + 1
    else high = middle
  }
  return low
}
