import type { FileHandle } from '@gregor/base'
import {
  BATCH_HEADER_BYTES,
  baseOffsetOf,
  batchBytesOf,
  hasValidCrc,
  lastOffsetOf,
  MAGIC_V2,
  magicOf,
  type BatchHeader,
  readBatchHeader
} from '@gregor/protocol'
import { readExactly, scanBatches } from '../segment/batch-scan.ts'
import { hasFlippedOffsetBit, hasFlippedBit } from './flipped-bit.ts'

/** The smallest unit that a disk writes. */
const SECTOR_BYTES = 512
const SEARCH_BYTES = 1024 * 1024
const RELATIVE_OFFSET_MAX = 2 ** 31 - 1
/** Batches up to this size are checked for a single flipped bit. */
const ONE_BIT_BYTES_MAX = 8 * 1024 * 1024

export interface SegmentCheck {
  /** The position at which the valid batches end. */
  readonly position: number
  /** Offset after the last valid batch. */
  readonly nextOffset: number
  /** What follows the valid batches: nothing, a tail torn by a crash, or damage that a crash cannot explain. */
  readonly rest: 'none' | 'torn' | 'damaged'
  /**
   * Set if the last valid batch follows a gap that one flipped bit in its base offset would explain. It is the value
   * that `nextOffset` would have without that bit.
   */
  readonly endWithoutGap: number | undefined
}

/**
 * Checks the length, magic, offset order and CRC of each batch in a segment file. `onBatch` is called for each valid
 * batch.
 *
 * A crash loses unsynced data, so the end of the file may be missing. Because a disk may reorder writes, some sectors
 * of the last writes may be missing too. Lost sectors read as zeros, because a segment only grows. The bytes after the
 * valid batches are therefore a torn tail if they contain no valid batch, or if they contain a lost sector.
 *
 * If the invalid bytes contain no lost sector and are followed by a valid batch, they were damaged after being written.
 * Truncating them would lose records that may have been acknowledged. A complete batch also counts as damage if it has
 * no lost sector or a single flipped bit, because a crash cannot flip bits.
 */
export async function checkSegment(
  file: FileHandle,
  segment: {
    readonly baseOffset: number
    readonly sizeBytes: number
    /** Whether offsets may be missing between batches. */
    readonly gaps: boolean
    /** Where the check begins. Earlier batches are known to be valid. */
    readonly from?: { readonly position: number; readonly nextOffset: number }
    readonly onBatch: (buffer: Buffer, header: BatchHeader, position: number) => void
  }
): Promise<SegmentCheck> {
  let nextOffset = segment.from?.nextOffset ?? segment.baseOffset
  let endWithoutGap: number | undefined
  const { baseOffset, gaps } = segment
  const { position } = await scanBatches(file, {
    from: segment.from?.position ?? 0,
    to: segment.sizeBytes,
    visit: (buffer, at, position) => {
      if (!isGood(buffer, at, { nextOffset, baseOffset, gaps })) return false
      const header = readBatchHeader(buffer, at)
      segment.onBatch(buffer, header, position)
      const gap = header.baseOffset - nextOffset
      endWithoutGap = gap > 0 && hasFlippedOffsetBit(buffer, nextOffset, at) ? header.lastOffset + 1 - gap : undefined
      nextOffset = header.lastOffset + 1
      return true
    }
  })
  const valid = { position, nextOffset, endWithoutGap }
  if (position === segment.sizeBytes) return { ...valid, rest: 'none' }
  const bad = await readExactly(file, position, Math.min(ONE_BIT_BYTES_MAX, segment.sizeBytes - position))
  if (hasFlippedBit(bad, nextOffset)) return { ...valid, rest: 'damaged' }
  const closesGap = bad.length >= BATCH_HEADER_BYTES && magicOf(bad) === MAGIC_V2 && baseOffsetOf(bad) === endWithoutGap
  const expected = { nextOffset, baseOffset, gaps }
  const search = await searchFrom(file, position, { to: segment.sizeBytes, expected })
  const isWhole = search.from >= position + BATCH_HEADER_BYTES
  if (closesGap || (isWhole && !(await mayBeTorn(file, position, search.from)))) return { ...valid, rest: 'damaged' }
  const good = await findGoodBatch(file, search)
  // A base offset starts with zeros, so a batch that begins in the last bytes of a lost sector can still be valid.
  const torn =
    good === undefined || (await hasLostSector(file, position, Math.ceil(good / SECTOR_BYTES) * SECTOR_BYTES))
  return { ...valid, rest: torn ? 'torn' : 'damaged' }
}

interface Expected {
  readonly nextOffset: number
  readonly baseOffset: number
  readonly gaps: boolean
}

function isGood(buffer: Buffer, at: number, expected: Expected): boolean {
  return (
    hasExpectedOffsets(buffer, at, expected) &&
    hasValidCrc(buffer, at) &&
    // If the log has no gaps, a base offset that is one bit off from the expected value indicates damage.
    (expected.gaps || !hasFlippedOffsetBit(buffer, expected.nextOffset, at))
  )
}

function hasExpectedOffsets(buffer: Buffer, at: number, expected: Expected): boolean {
  const lastOffset = lastOffsetOf(buffer, at)
  return (
    baseOffsetOf(buffer, at) >= expected.nextOffset &&
    lastOffset >= baseOffsetOf(buffer, at) &&
    lastOffset - expected.baseOffset <= RELATIVE_OFFSET_MAX
  )
}

interface Search {
  readonly from: number
  readonly to: number
  readonly expected: Expected
}

/**
 * Returns the position at which to resume the search after an invalid batch. If the invalid batch has a plausible
 * header, the search skips its records, because they may contain bytes that look like batches (for example, a log file
 * stored in a topic). The offsets in the header are not trusted, since one flipped bit in an offset would hide all
 * later batches.
 */
async function searchFrom(file: FileHandle, position: number, rest: Omit<Search, 'from'>): Promise<Search> {
  const { to } = rest
  const expected = { ...rest.expected, nextOffset: rest.expected.nextOffset + 1 }
  const header = await readExactly(file, position, BATCH_HEADER_BYTES)
  if (
    header.length < BATCH_HEADER_BYTES ||
    magicOf(header) !== MAGIC_V2 ||
    !hasExpectedOffsets(header, 0, rest.expected)
  ) {
    return { from: position + 1, to, expected }
  }
  const bytes = batchBytesOf(header)
  const isWhole = bytes >= BATCH_HEADER_BYTES && position + bytes <= to
  return { from: isWhole ? position + bytes : position + 1, to, expected }
}

/** Finds the position of the first valid batch that starts at or after `from`. */
async function findGoodBatch(file: FileHandle, search: Search): Promise<number | undefined> {
  for (let start = search.from; start < search.to; start += SEARCH_BYTES) {
    const length = Math.min(SEARCH_BYTES + BATCH_HEADER_BYTES, search.to - start)
    const buffer = await readExactly(file, start, length)
    for (let at = 0; at + BATCH_HEADER_BYTES <= buffer.length && at < SEARCH_BYTES; at++) {
      if (!looksLikeBatch(buffer, at, { expected: search.expected, left: search.to - start - at })) continue
      const batch = await readExactly(file, start + at, batchBytesOf(buffer, at))
      if (batch.length === batchBytesOf(buffer, at) && hasValidCrc(batch)) return start + at
    }
  }
  return undefined
}

function looksLikeBatch(
  buffer: Buffer,
  at: number,
  context: { readonly expected: Expected; readonly left: number }
): boolean {
  if (magicOf(buffer, at) !== MAGIC_V2) return false
  const bytes = batchBytesOf(buffer, at)
  return bytes >= BATCH_HEADER_BYTES && bytes <= context.left && hasExpectedOffsets(buffer, at, context.expected)
}

/** Whether the part of a batch that lies in any one sector is all zeros. */
async function mayBeTorn(file: FileHandle, from: number, to: number): Promise<boolean> {
  const lastSector = Math.max(from, Math.floor((to - 1) / SECTOR_BYTES) * SECTOR_BYTES)
  const last = await readExactly(file, lastSector, to - lastSector)
  return isZero(last, 0, last.length) || hasLostSector(file, from, to)
}

/** Whether any sector between `from` and `to` is all zeros. Bytes before `from` were synced and are not checked. */
async function hasLostSector(file: FileHandle, from: number, to: number): Promise<boolean> {
  for (let start = from; start < to; start += SEARCH_BYTES) {
    const aligned = start === from ? start : start - (start % SECTOR_BYTES)
    const buffer = await readExactly(file, aligned, Math.min(SEARCH_BYTES + SECTOR_BYTES, to - aligned))
    if (hasZeroSector(buffer, aligned)) return true
  }
  return false
}

function hasZeroSector(buffer: Buffer, position: number): boolean {
  let start = 0
  while (start < buffer.length) {
    const end = start + SECTOR_BYTES - ((position + start) % SECTOR_BYTES)
    if (end > buffer.length) return false
    if (isZero(buffer, start, end)) return true
    start = end
  }
  return false
}

function isZero(buffer: Buffer, start: number, end: number): boolean {
  for (let at = start; at < end; at++) if (buffer[at] !== 0) return false
  return true
}
