import { Offset } from '@gregor/base'
import type { IndexEntries } from './index-entries.ts'
import type { IndexFile } from './index-file.ts'

/**
 * Kafka's offset index entry: int32 offset relative to the segment's base offset, int32 position in the segment file.
 * An entry holds the last offset of a batch and the position where that batch starts. To find an offset, take the last
 * entry that does not exceed the offset, and scan forward from that entry's position.
 */
export const OFFSET_INDEX_ENTRY_BYTES = 8

export function pushOffsetEntry(
  index: IndexFile,
  entry: { readonly relativeOffset: number; readonly position: number }
): void {
  index.push((buffer, at) => {
    buffer.writeInt32BE(entry.relativeOffset, at)
    buffer.writeInt32BE(entry.position, at + 4)
  })
}

/** An entry of an offset index. The batch at `position` ends at or before `lastOffset`. */
export interface OffsetEntry {
  readonly lastOffset: Offset
  readonly position: number
}

/**
 * Returns the last entry whose offset is at most `offset` and whose position is at most `positionMax`, if any. Load the
 * index first if `canLocate` is false.
 */
export function entryFor(
  index: IndexFile,
  offset: Offset,
  baseOffset: Offset,
  positionMax?: number
): OffsetEntry | undefined {
  return (
    floorEntry(index.pending, offset, baseOffset, positionMax) ??
    floorEntry(index.loaded, offset, baseOffset, positionMax)
  )
}

/** Whether `entryFor` can run without loading the index file. */
export function canLocate(index: IndexFile, offset: Offset, baseOffset: Offset): boolean {
  return index.loaded !== undefined || floorEntry(index.pending, offset, baseOffset) !== undefined
}

function floorEntry(
  entries: IndexEntries | undefined,
  offset: Offset,
  baseOffset: Offset,
  positionMax = Infinity
): OffsetEntry | undefined {
  if (entries === undefined) return undefined
  const count = entries.countUntil(
    (buffer, at) => baseOffset + buffer.readInt32BE(at) > offset || readEntryPosition(buffer, at) > positionMax
  )
  const entry = count === 0 ? undefined : entries.at(count - 1)
  if (entry === undefined) return undefined
  return readOffsetEntry(entry.buffer, entry.at, baseOffset)
}

export function readOffsetEntry(buffer: Buffer, at: number, baseOffset: Offset): OffsetEntry {
  return { lastOffset: Offset(baseOffset + buffer.readInt32BE(at)), position: readEntryPosition(buffer, at) }
}

export function readEntryPosition(buffer: Buffer, at: number): number {
  return buffer.readInt32BE(at + 4)
}

export function isAscending(index: IndexFile): boolean {
  const { loaded } = index
  for (let count = 1; count < (loaded?.count ?? 0); count++) {
    const [before, entry] = [loaded!.at(count - 1)!, loaded!.at(count)!]
    const rises = (field: number): boolean =>
      before.buffer.readInt32BE(before.at + field) < entry.buffer.readInt32BE(entry.at + field)
    if (!rises(0) || !rises(4)) return false
  }
  return true
}

/** Number of entries whose batch begins before `position`. All entries must be loaded. */
export function countBefore(index: IndexFile, position: number): number {
  const isBeyond = (buffer: Buffer, at: number): boolean => readEntryPosition(buffer, at) >= position
  return (index.loaded?.countUntil(isBeyond) ?? 0) + index.pending.countUntil(isBeyond)
}
