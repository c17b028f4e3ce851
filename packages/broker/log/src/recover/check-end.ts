import { Offset } from '@gregor/base'
import { type BatchHeader, lastOffsetOf } from '@gregor/protocol'
import { CorruptLogError } from '../errors.ts'
import { OFFSET_INDEX_ENTRY_BYTES, readEntryPosition } from '../index/offset-index.ts'
import type { LogServices } from '../log-state.ts'
import { HEADER_SCAN, readExactly } from '../segment/batch-scan.ts'
import { scanSegment } from '../segment/scan-segment.ts'
import { indexesOf, type Segment } from '../segment/segment.ts'
import { checkSegment } from './recover-segment.ts'

/** 'changed' means that whole batches or a later snapshot are missing, so the segment's indexes cannot be trusted. */
type SegmentEnd = 'unchanged' | 'changed' | 'damaged'

/** Compares the last segment of a cleanly stopped log with the offset of the newest snapshot. */
export async function checkEnd(services: LogServices, segment: Segment, snapshot: Offset): Promise<SegmentEnd> {
  const { baseOffset, sizeBytes } = segment
  if (sizeBytes === 0) return indexesOf(segment).some(({ count }) => count > 0) ? 'changed' : 'unchanged'
  if (snapshot <= baseOffset) return 'changed'
  try {
    if ((await findEnd(services, segment)) === snapshot) return 'unchanged'
  } catch (error) {
    if (error instanceof CorruptLogError) return 'damaged'
    throw error
  }
  // The checksum does not cover base offsets. If no batch ends at the snapshot, a higher end may be a flipped bit.
  let batchEndsAtSnapshot = false
  const onBatch = (_buffer: Buffer, { lastOffset }: BatchHeader): void => {
    batchEndsAtSnapshot ||= lastOffset + 1 === snapshot
  }
  const { rest, nextOffset } = await services.files.use(segment.path, 'write', (file) =>
    checkSegment(file, { baseOffset, sizeBytes, gaps: true, onBatch })
  )
  return rest === 'none' && (nextOffset < snapshot || batchEndsAtSnapshot) ? 'changed' : 'damaged'
}

/** Finds the offset after the last batch. Scans from the last offset index entry, or from 0 if the entry is invalid. */
export async function findEnd(services: LogServices, segment: Segment): Promise<Offset> {
  const position = await lastIndexedPosition(services, segment)
  try {
    if (position > 0 && position < segment.sizeBytes) return await endFrom(services, segment, position)
  } catch (error) {
    if (!(error instanceof CorruptLogError)) throw error
  }
  return endFrom(services, segment, 0)
}

async function lastIndexedPosition(services: LogServices, { offsetIndex }: Segment): Promise<number> {
  const unwritten = offsetIndex.pending.at(-1)
  if (unwritten !== undefined) return readEntryPosition(unwritten.buffer, unwritten.at)
  if (offsetIndex.count === 0) return 0
  const entry = await services.files.use(offsetIndex.path, 'write', (file) =>
    readExactly(file, (offsetIndex.count - 1) * OFFSET_INDEX_ENTRY_BYTES, OFFSET_INDEX_ENTRY_BYTES)
  )
  return entry.length === OFFSET_INDEX_ENTRY_BYTES ? readEntryPosition(entry, 0) : 0
}

async function endFrom(services: LogServices, segment: Segment, from: number): Promise<Offset> {
  let next: Offset = segment.baseOffset
  const visit = (buffer: Buffer, at: number): void => {
    next = Offset(lastOffsetOf(buffer, at) + 1)
  }
  await scanSegment(services, segment, { from, visit, ...HEADER_SCAN })
  return next
}
