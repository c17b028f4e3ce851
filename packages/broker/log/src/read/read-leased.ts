import { ALIGNED_BYTES_MAX, BLOCK_BYTES, bufferPool, type FileHandle, type Lease } from '@gregor/base'
import { bytesToNextBlock } from '../files/direct-io.ts'

const EXCESS_BYTES_MAX = 16 * 1024

export interface LeasedRecords {
  readonly records: Buffer
  readonly lease: Lease
}

/** Reads a range of a file into a pooled buffer. The result is shorter if the file ends inside the range. */
export async function readLeased(
  file: FileHandle,
  position: number,
  length: number,
  hint?: 'uncached'
): Promise<LeasedRecords> {
  const aligned = hint !== undefined && length <= ALIGNED_BYTES_MAX ? bufferPool.takeAligned(length, 'read') : undefined
  const lease = aligned ?? bufferPool.take(length)
  // Direct I/O can fill an aligned buffer without a copy if the range is extended to whole blocks (ADR 0033).
  const before = aligned === undefined ? 0 : position % BLOCK_BYTES
  const after = aligned === undefined ? 0 : bytesToNextBlock(position + length)
  const filled = await file.read(lease.bytes.subarray(0, before + length + after), position - before, hint)
  return { records: lease.bytes.subarray(before, Math.min(filled, before + length)), lease }
}

/** The broker's memory limit counts only the records, so a few records must not keep a large buffer in use. */
export function withoutExcess(read: LeasedRecords): LeasedRecords {
  const { length } = read.records
  if (read.lease.bytes.length <= 2 * length + EXCESS_BYTES_MAX) return read
  const lease = bufferPool.take(length)
  read.records.copy(lease.bytes)
  read.lease.release()
  return { records: lease.bytes.subarray(0, length), lease }
}
