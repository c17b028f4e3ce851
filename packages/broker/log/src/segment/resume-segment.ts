import { Offset, TimestampMs } from '@gregor/base'
import { BATCH_HEADER_BYTES, batchBytesOf, hasWholeBatch, maxTimestampOf } from '@gregor/protocol'
import { ignoreMissing } from '../errors.ts'
import { rebuildIndexes } from '../index/rebuild-indexes.ts'
import { readTimeEntry, TIME_INDEX_ENTRY_BYTES, type TimeEntry } from '../index/time-index.ts'
import type { LogServices } from '../log-state.ts'
import { SMALL_LOG_BYTES } from '../manifest/manifest.ts'
import { readExactly } from './batch-scan.ts'
import { listedMaxTimestamp, NO_TIMESTAMP, type Segment } from './segment.ts'

/** Loads the state needed to append to the active segment. `end` is the offset after its last batch. */
export async function resumeSegment(services: LogServices, segment: Segment, end: Offset): Promise<void> {
  if (segment.sizeBytes === 0) return
  // A small log may have no manifest, so its time index is compared with the batches.
  const isSmall = segment.sizeBytes <= SMALL_LOG_BYTES
  const head = await readHead(services, segment, isSmall ? segment.sizeBytes : BATCH_HEADER_BYTES)
  segment.firstTimestampMs = firstTimestampOf(head)
  segment.nextOffset = end
  await loadMaxTimestamp(services, segment, isSmall ? largestTimestampOf(head) : undefined)
  segment.markedBytes = segment.sizeBytes
}

/** Loads the largest timestamp of a closed segment from the last entry of the segment's time index. */
export async function loadMaxTimestamp(
  services: LogServices,
  segment: Segment,
  expectedMs = listedMaxTimestamp(segment)
): Promise<TimestampMs> {
  if (segment.maxTimestamp !== undefined) return segment.maxTimestamp.timestampMs
  await loadFirstTimestamp(services, segment)
  const [before, last] = (await ignoreMissing(lastEntries(services, segment))) ?? []
  const isExpected = expectedMs === undefined || expectedMs === (last?.timestampMs ?? NO_TIMESTAMP)
  const max =
    isExpected && isTrue(segment, before, last) ? last : (await rebuildIndexes(services, segment)).maxTimestamp
  segment.maxTimestamp = max ?? { timestampMs: NO_TIMESTAMP, offset: Offset(-1) }
  segment.indexedTimestampMs = segment.maxTimestamp.timestampMs
  return segment.maxTimestamp.timestampMs
}

/** Loads the max timestamp of a closed segment's first batch. The value is -1 if there is none. */
export async function loadFirstTimestamp(services: LogServices, segment: Segment): Promise<TimestampMs> {
  if (segment.firstTimestampMs < 0)
    segment.firstTimestampMs = firstTimestampOf(await readHead(services, segment, BATCH_HEADER_BYTES))
  return segment.firstTimestampMs
}

function readHead(services: LogServices, segment: Segment, bytes: number): Promise<Buffer> {
  return services.files.use(segment.path, 'write', (file) => readExactly(file, 0, bytes))
}

function firstTimestampOf(head: Buffer): TimestampMs {
  return head.length >= BATCH_HEADER_BYTES ? TimestampMs(maxTimestampOf(head)) : NO_TIMESTAMP
}

/** Returns undefined unless `batches` consists of whole batches. */
function largestTimestampOf(batches: Buffer): number | undefined {
  let [at, largest]: [number, number] = [0, NO_TIMESTAMP]
  for (; hasWholeBatch(batches, at); at += batchBytesOf(batches, at))
    largest = Math.max(largest, maxTimestampOf(batches, at))
  return at === batches.length ? largest : undefined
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
