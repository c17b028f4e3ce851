import type { Offset } from '@gregor/base'
import { canLocate, entryFor } from '../index/offset-index.ts'
import { type LogState, readerPlaceAt, segmentIndexOf } from '../log-state.ts'
import type { Segment } from '../segment/segment.ts'

/** Estimates the number of bytes between two offsets without I/O. The result is exact if the batches are cached. */
export function bytesBetween(state: LogState, from: Offset, to: Offset): number {
  const last = segmentIndexOf(state, to)
  let bytes = 0
  for (let index = segmentIndexOf(state, from); index <= last; index++) {
    const segment = state.segments[index]!
    bytes += estimatePosition(state, segment, to) - estimatePosition(state, segment, from)
  }
  return Math.max(0, bytes)
}

function estimatePosition(state: LogState, segment: Segment, offset: Offset): number {
  const { baseOffset, nextOffset, sizeBytes, offsetIndex } = segment
  if (offset <= baseOffset) return 0
  if (offset >= nextOffset) return sizeBytes
  const cached = state.tail.positionOf(segment, offset)
  if (cached !== undefined) return cached
  const reader = readerPlaceAt(state, segment, offset)
  if (reader !== undefined) return reader.position
  if (canLocate(offsetIndex, offset, baseOffset)) return entryFor(offsetIndex, offset, baseOffset)?.position ?? 0
  // The average record size can be far off, but a consumer's position is known after its first read.
  return Math.round((sizeBytes * (offset - baseOffset)) / (nextOffset - baseOffset))
}
