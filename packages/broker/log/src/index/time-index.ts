import { Offset, TimestampMs } from '@gregor/base'
import { readInt64, writeInt64 } from '@gregor/protocol'
import type { IndexFile } from './index-file.ts'

/**
 * Kafka's time index entry: int64 timestamp, int32 offset relative to the segment's base offset. An entry means that no
 * batch up to that offset has a later timestamp. Timestamps are strictly increasing.
 */
export const TIME_INDEX_ENTRY_BYTES = 12

export interface TimeEntry {
  readonly timestampMs: TimestampMs
  readonly offset: Offset
}

export function pushTimeEntry(index: IndexFile, entry: TimeEntry, baseOffset: Offset): void {
  index.push((buffer, at) => {
    writeInt64(buffer, at, entry.timestampMs)
    buffer.writeInt32BE(entry.offset - baseOffset, at + 8)
  })
}

export function readTimeEntry(buffer: Buffer, at: number, baseOffset: Offset): TimeEntry {
  return {
    timestampMs: TimestampMs(readInt64(buffer, at)),
    offset: Offset(baseOffset + buffer.readInt32BE(at + 8))
  }
}

/**
 * Returns the last entry that is older than `timestampMs`. All batches up to that entry are also older than
 * `timestampMs`. The index must already be loaded.
 */
export function entryBefore(index: IndexFile, timestampMs: TimestampMs, baseOffset: Offset): TimeEntry | undefined {
  return lastEntry(index, baseOffset, (buffer, at) => readInt64(buffer, at) >= timestampMs)
}

/** Returns the last entry whose offset is below `offset`. The index must already be loaded. */
export function entryBelow(index: IndexFile, offset: Offset, baseOffset: Offset): TimeEntry | undefined {
  return lastEntry(index, baseOffset, (buffer, at) => baseOffset + buffer.readInt32BE(at + 8) >= offset)
}

function lastEntry(
  index: IndexFile,
  baseOffset: Offset,
  isBeyond: (buffer: Buffer, at: number) => boolean
): TimeEntry | undefined {
  for (const entries of [index.pending, index.loaded]) {
    const count = entries?.countUntil(isBeyond) ?? 0
    const entry = count === 0 ? undefined : entries?.at(count - 1)
    if (entry !== undefined) return readTimeEntry(entry.buffer, entry.at, baseOffset)
  }
  return undefined
}

/** Number of entries up to `lastOffset`. All entries must be loaded. */
export function countUpTo(index: IndexFile, lastOffset: Offset, baseOffset: Offset): number {
  const isBeyond = (buffer: Buffer, at: number): boolean => baseOffset + buffer.readInt32BE(at + 8) > lastOffset
  return (index.loaded?.countUntil(isBeyond) ?? 0) + index.pending.countUntil(isBeyond)
}

export function isInOrder(index: IndexFile): boolean {
  const { loaded } = index
  for (let count = 1; count < (loaded?.count ?? 0); count++) {
    const [before, entry] = [loaded!.at(count - 1)!, loaded!.at(count)!]
    if (readInt64(before.buffer, before.at) >= readInt64(entry.buffer, entry.at)) return false
    if (before.buffer.readInt32BE(before.at + 8) > entry.buffer.readInt32BE(entry.at + 8)) return false
  }
  return true
}
