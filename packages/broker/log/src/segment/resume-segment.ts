import { Offset, TimestampMs } from '@gregor/base'
import { BATCH_HEADER_BYTES, maxTimestampOf } from '@gregor/protocol'
import { ignoreMissing } from '../errors.ts'
import { rebuildIndexes } from '../index/rebuild-indexes.ts'
import { readTimeEntry, TIME_INDEX_ENTRY_BYTES, type TimeEntry } from '../index/time-index.ts'
import type { LogServices } from '../log-state.ts'
import { readExactly } from './batch-scan.ts'
import { NO_TIMESTAMP, type Segment } from './segment.ts'

/** Loads the state needed to append to the active segment. `end` is the offset after its last batch. */
export async function resumeSegment(services: LogServices, segment: Segment, end: Offset): Promise<void> {
  if (segment.sizeBytes === 0) return
  segment.firstTimestampMs = await firstTimestamp(services, segment)
  segment.nextOffset = end
  await loadMaxTimestamp(services, segment)
  segment.markedBytes = segment.sizeBytes
}

/** Loads the largest timestamp of a closed segment from the last entry of the segment's time index. */
export async function loadMaxTimestamp(services: LogServices, segment: Segment): Promise<TimestampMs> {
  if (segment.maxTimestamp !== undefined) return segment.maxTimestamp.timestampMs
  await loadFirstTimestamp(services, segment)
  const [before, last] = (await ignoreMissing(lastEntries(services, segment))) ?? []
  const max = isTrue(segment, before, last) ? last : (await rebuildIndexes(services, segment)).maxTimestamp
  segment.maxTimestamp = max ?? { timestampMs: NO_TIMESTAMP, offset: Offset(-1) }
  segment.indexedTimestampMs = segment.maxTimestamp.timestampMs
  return segment.maxTimestamp.timestampMs
}

/** Loads the max timestamp of a closed segment's first batch. The value is -1 if there is none. */
export async function loadFirstTimestamp(services: LogServices, segment: Segment): Promise<TimestampMs> {
  if (segment.firstTimestampMs < 0) segment.firstTimestampMs = await firstTimestamp(services, segment)
  return segment.firstTimestampMs
}

async function firstTimestamp(services: LogServices, segment: Segment): Promise<TimestampMs> {
  const first = await services.files.use(segment.path, 'write', (file) => readExactly(file, 0, BATCH_HEADER_BYTES))
  return first.length === BATCH_HEADER_BYTES ? TimestampMs(maxTimestampOf(first)) : NO_TIMESTAMP
}

async function lastEntries(
  services: LogServices,
  { timeIndex, baseOffset }: Segment
): Promise<readonly [TimeEntry | undefined, TimeEntry | undefined]> {
  if (timeIndex.count === 0) return [undefined, undefined]
  const from = Math.max(timeIndex.count - 2, 0) * TIME_INDEX_ENTRY_BYTES
  const bytes = await services.files.use(timeIndex.path, 'write', (file) =>
    readExactly(file, from, 2 * TIME_INDEX_ENTRY_BYTES)
  )
  const entryAt = (at: number): TimeEntry | undefined =>
    at >= 0 && at + TIME_INDEX_ENTRY_BYTES <= bytes.length ? readTimeEntry(bytes, at, baseOffset) : undefined
  const last = (timeIndex.count - 1) * TIME_INDEX_ENTRY_BYTES - from
  return [entryAt(last - TIME_INDEX_ENTRY_BYTES), entryAt(last)]
}

/** Whether the last entry of a time index is plausible for this segment. */
function isTrue(segment: Segment, before: TimeEntry | undefined, last: TimeEntry | undefined): boolean {
  const { firstTimestampMs, baseOffset, nextOffset } = segment
  if (last === undefined) return firstTimestampMs < 0
  const ascends = before === undefined || (before.timestampMs < last.timestampMs && before.offset < last.offset)
  return ascends && last.timestampMs >= firstTimestampMs && last.offset >= baseOffset && last.offset < nextOffset
}
