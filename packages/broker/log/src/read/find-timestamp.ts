import { LeaderEpoch, Offset, TimestampMs } from '@gregor/base'
import {
  BATCH_HEADER_BYTES,
  baseOffsetOf,
  batchBytesOf,
  hasLogAppendTime,
  lastOffsetOf,
  leaderEpochOf,
  maxTimestampOf,
  readBatchHeader,
  recordsOf,
  UNPACKED_BYTES_MAX
} from '@gregor/protocol'
import { forEachBounded } from '../concurrency.ts'
import { CorruptLogError } from '../errors.ts'
import { loadIndex, rebuildIndexes } from '../index/rebuild-indexes.ts'
import { entryBefore, entryBelow, isInOrder, type TimeEntry } from '../index/time-index.ts'
import { localStartOf, type LogServices, type LogState } from '../log-state.ts'
import { scanBatches, type ScanOptions } from '../segment/batch-scan.ts'
import { loadMaxTimestamp } from '../segment/resume-segment.ts'
import type { Segment } from '../segment/segment.ts'
import type { TimestampedOffset } from '../types.ts'
import { positionOf } from './locate-batch.ts'

/** How many segments may load their max timestamps concurrently after startup. A log may have thousands of segments. */
const SEGMENT_CONCURRENCY = 16

/**
 * Finds the first record whose timestamp is at or after the given one and whose offset is below `upTo`. The log must be
 * fully written to its files.
 */
export async function findTimestamp(
  state: LogState,
  services: LogServices,
  wanted: { readonly timestampMs: TimestampMs; readonly upTo: Offset }
): Promise<TimestampedOffset | undefined> {
  const segments = state.segments.filter(
    (segment) => segment.sizeBytes > 0 && segment.nextOffset > state.logStartOffset
  )
  for (const [index, segment] of segments.entries()) {
    // Retention may have removed the segment in the meantime.
    if (segment.nextOffset <= localStartOf(state)) continue
    if (segment.maxTimestamp === undefined)
      await loadTogether(services, segments.slice(index, index + SEGMENT_CONCURRENCY))
    if ((await loadMaxTimestamp(services, segment)) < wanted.timestampMs) continue
    const found = await searchSegment(state, services, segment, wanted)
    if (found !== undefined) return found.offset < wanted.upTo ? found : undefined
  }
  return undefined
}

async function searchSegment(
  state: LogState,
  services: LogServices,
  segment: Segment,
  wanted: { readonly timestampMs: TimestampMs }
): Promise<TimestampedOffset | undefined> {
  const position = await startOfSearch(state, services, segment, () =>
    entryBefore(segment.timeIndex, wanted.timestampMs, segment.baseOffset)
  )
  let found: TimestampedOffset | undefined
  const needsRecords = (buffer: Buffer, at: number): boolean => maxTimestampOf(buffer, at) >= wanted.timestampMs
  const isMatch = (timestamp: number, offset: number): boolean =>
    timestamp >= wanted.timestampMs && offset >= state.logStartOffset
  const visit = (buffer: Buffer, at: number): boolean => {
    if (needsRecords(buffer, at)) found = firstRecord(buffer, at, isMatch)
    return found === undefined
  }
  await scanFrom(services, segment, position, { needsRecords, visit })
  return found
}

/** Returns the position of a time index entry's batch, or of the log start offset if that comes later. */
async function startOfSearch(
  state: LogState,
  services: LogServices,
  segment: Segment,
  findEntry: () => TimeEntry | undefined
): Promise<number | undefined> {
  await loadIndex(services, segment, segment.timeIndex, isInOrder)
  let entry = findEntry()
  if (entry !== undefined && !(await fits(state, services, segment, entry))) {
    await rebuildIndexes(services, segment)
    entry = findEntry()
  }
  const from = Offset(Math.max(state.logStartOffset, entry?.offset ?? segment.baseOffset))
  return positionOf(state, services, segment, from)
}

/** Whether a time index entry points to an existing batch with the same timestamp. */
async function fits(state: LogState, services: LogServices, segment: Segment, entry: TimeEntry): Promise<boolean> {
  if (entry.offset < segment.baseOffset || entry.offset >= segment.nextOffset) return false
  // A batch that was appended during the lookup may not be in the file yet.
  if ((state.tail.positionOf(segment, entry.offset) ?? -1) >= segment.writtenBytes) return true
  const position = await positionOf(state, services, segment, entry.offset)
  let matches = false
  const visit = (buffer: Buffer, at: number): boolean => {
    matches = maxTimestampOf(buffer, at) === entry.timestampMs
    return false
  }
  await scanFrom(services, segment, position, { needsRecords: () => false, chunkBytes: BATCH_HEADER_BYTES, visit })
  return matches
}

/** Finds the first record that has the largest timestamp among the records below `upTo` (KIP-734). */
export async function findMaxTimestamp(
  state: LogState,
  services: LogServices,
  upTo: Offset
): Promise<TimestampedOffset | undefined> {
  let largest = -1
  const segments = segmentsBelow(state, upTo)
  await loadTogether(services, segments)
  for (const segment of segments) largest = Math.max(largest, await loadMaxTimestamp(services, segment))
  if (largest < 0) return undefined
  const found = await findTimestamp(state, services, { timestampMs: TimestampMs(largest), upTo })
  // The record with a segment's max timestamp may be before the log start offset, or at or after `upTo`.
  return found ?? findMaxWithin(state, services, upTo)
}

function loadTogether(services: LogServices, segments: readonly Segment[]): Promise<void> {
  return forEachBounded(segments, SEGMENT_CONCURRENCY, (segment) => loadMaxTimestamp(services, segment))
}

function segmentsBelow(state: LogState, upTo: Offset): Segment[] {
  return state.segments.filter(
    ({ sizeBytes, baseOffset, nextOffset }) => sizeBytes > 0 && nextOffset > state.logStartOffset && baseOffset < upTo
  )
}

/** Finds the max timestamp by reading batches. This is needed if a segment is partly outside the offset range. */
async function findMaxWithin(
  state: LogState,
  services: LogServices,
  upTo: Offset
): Promise<TimestampedOffset | undefined> {
  const isWithin = (first: number, end: number): boolean => first >= state.logStartOffset && end <= upTo
  const isPartlyWithin = (buffer: Buffer, at: number): boolean =>
    baseOffsetOf(buffer, at) < upTo && !isWithin(baseOffsetOf(buffer, at), lastOffsetOf(buffer, at) + 1)
  let largest = -1
  const noteRecord = (timestamp: number, offset: number): boolean => {
    if (isWithin(offset, offset + 1)) largest = Math.max(largest, timestamp)
    return false
  }
  const visit = (buffer: Buffer, at: number): boolean => {
    if (baseOffsetOf(buffer, at) >= upTo) return false
    if (isPartlyWithin(buffer, at)) firstRecord(buffer, at, noteRecord)
    else largest = Math.max(largest, maxTimestampOf(buffer, at))
    return true
  }
  for (const segment of segmentsBelow(state, upTo)) {
    if (isWithin(segment.baseOffset, segment.nextOffset)) {
      largest = Math.max(largest, await loadMaxTimestamp(services, segment))
      continue
    }
    // No earlier batch has a larger timestamp than the batch of this entry.
    const position = await startOfSearch(state, services, segment, () =>
      entryBelow(segment.timeIndex, upTo, segment.baseOffset)
    )
    await scanFrom(services, segment, position, { needsRecords: isPartlyWithin, visit })
  }
  return largest < 0 ? undefined : findTimestamp(state, services, { timestampMs: TimestampMs(largest), upTo })
}

async function scanFrom(
  services: LogServices,
  segment: Segment,
  position: number | undefined,
  scan: Omit<ScanOptions, 'from' | 'to'>
): Promise<void> {
  if (position === undefined) return
  const to = segment.writtenBytes
  const end = await services.files.use(segment.path, 'write', (file) =>
    scanBatches(file, { ...scan, from: position, to })
  )
  if (end.reason === 'broken')
    throw new CorruptLogError(`${segment.path} has no record batch at position ${end.position}`)
}

/** Returns the first record in a batch that matches the predicate. */
export function firstRecord(
  buffer: Buffer,
  at: number,
  test: (timestamp: number, offset: number) => boolean
): TimestampedOffset | undefined {
  const header = readBatchHeader(buffer, at)
  const epoch = LeaderEpoch(leaderEpochOf(buffer, at))
  const whole = buffer.subarray(at, at + batchBytesOf(buffer, at))
  const answer = (offset: number, timestamp: number): TimestampedOffset => ({
    offset: Offset(offset),
    timestampMs: TimestampMs(timestamp),
    epoch
  })
  const isAppendTime = hasLogAppendTime(header.attributes)
  if (isAppendTime && test(header.maxTimestamp, header.baseOffset))
    return answer(header.baseOffset, header.maxTimestamp)
  try {
    for (const record of recordsOf(whole, { decompressedBytesMax: UNPACKED_BYTES_MAX, skipsHeaders: true })) {
      if (test(record.timestamp, record.offset)) return answer(record.offset, record.timestamp)
    }
    return undefined
  } catch {
    // The records cannot be decompressed here, but the consumer may be able to read them. Return the batch's start.
    return lastOffsetOf(buffer, at) < header.baseOffset ? undefined : answer(header.baseOffset, header.maxTimestamp)
  }
}
