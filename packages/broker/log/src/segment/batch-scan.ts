import type { FileHandle } from '@gregor/base'
import { BATCH_HEADER_BYTES, batchBytesOf, MAGIC_V2, magicOf } from '@gregor/protocol'

const SCAN_BYTES = 256 * 1024
/** After skipping a batch of this size, a scan expects another large batch and reads only the next header. */
const LARGE_BATCH_BYTES = 128 * 1024

/** Options for a short scan from an index entry that needs only the batch headers. */
export const HEADER_SCAN = { chunkBytes: 16 * 1024, needsRecords: () => false }

export interface ScanOptions {
  readonly from: number
  readonly to: number
  /**
   * Called for each batch. `at` is the batch's position in `buffer`, and `position` is its position in the file. Return
   * false to stop the scan before this batch.
   */
  readonly visit: (buffer: Buffer, at: number, position: number) => boolean
  readonly chunkBytes?: number
  /** Receives a batch's header. If it returns false, `visit` may also get only the header. The default is true. */
  readonly needsRecords?: (buffer: Buffer, at: number) => boolean
}

/** Where a scan ended and why. A scan ends at `to`, when `visit` returns false, or when no complete batch follows. */
export interface ScanEnd {
  readonly position: number
  readonly reason: 'end' | 'stopped' | 'broken'
}

/** Visits the batches of a file, which is read in large chunks. Only headers are decoded. */
export async function scanBatches(file: FileHandle, options: ScanOptions): Promise<ScanEnd> {
  let position = options.from
  let buffer: Buffer = Buffer.alloc(0)
  let start = position
  let skippedLargeBatch = false
  while (position < options.to) {
    const bytes = bytesNeeded(buffer, position - start, options.to - position)
    if (bytes === 0) return { position, reason: 'broken' }
    const isSkipped = bytes > BATCH_HEADER_BYTES && options.needsRecords?.(buffer, position - start) === false
    const needed = isSkipped ? BATCH_HEADER_BYTES : bytes
    if (needed > buffer.length - (position - start)) {
      const wanted = skippedLargeBatch ? needed : Math.max(needed, options.chunkBytes ?? SCAN_BYTES)
      buffer = await readExactly(file, position, Math.min(wanted, options.to - position))
      start = position
      if (buffer.length < needed) return { position, reason: 'broken' }
      continue
    }
    if (!options.visit(buffer, position - start, position)) return { position, reason: 'stopped' }
    position += bytes
    skippedLargeBatch = isSkipped && bytes >= LARGE_BATCH_BYTES
  }
  return { position, reason: 'end' }
}

/** Returns how many bytes are needed next (first a header, then the entire batch), or 0 if no batch follows. */
function bytesNeeded(buffer: Buffer, at: number, left: number): number {
  if (left < BATCH_HEADER_BYTES) return 0
  if (buffer.length - at < BATCH_HEADER_BYTES) return BATCH_HEADER_BYTES
  const bytes = batchBytesOf(buffer, at)
  return bytes < BATCH_HEADER_BYTES || bytes > left || magicOf(buffer, at) !== MAGIC_V2 ? 0 : bytes
}

/** Reads `length` bytes at `position`. Returns fewer bytes only at the end of the file. */
export async function readExactly(file: FileHandle, position: number, length: number): Promise<Buffer> {
  const buffer = Buffer.allocUnsafeSlow(length)
  const filled = await file.read(buffer, position)
  return filled === length ? buffer : buffer.subarray(0, filled)
}
