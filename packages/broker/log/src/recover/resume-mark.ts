import { type FileHandle, Offset, TimestampMs } from '@gregor/base'
import {
  BATCH_HEADER_BYTES,
  baseOffsetOf,
  batchBytesOf,
  hasValidCrc,
  lastOffsetOf,
  MAGIC_V2,
  magicOf,
  maxTimestampOf
} from '@gregor/protocol'
import type { IndexEntries } from '../index/index-entries.ts'
import { type OffsetEntry, pushOffsetEntry, readOffsetEntry } from '../index/offset-index.ts'
import { pushTimeEntry, readTimeEntry, type TimeEntry } from '../index/time-index.ts'
import { hasInvalidEntry, pushAborted, readAborted } from '../index/transaction-index.ts'
import type { LogServices } from '../log-state.ts'
import { readExactly } from '../segment/batch-scan.ts'
import { emptiedSegment } from '../segment/scan-segment.ts'
import { indexesOf, type Segment } from '../segment/segment.ts'

/**
 * A segment whose state was restored up to an index entry below its recovery mark. Recovery continues from that entry.
 */
export interface ResumedSegment {
  readonly segment: Segment
  readonly position: number
  readonly nextOffset: Offset
}

/** Restores a segment up to its recovery mark. Returns undefined if its indexes do not match its batches. */
export async function resumeAtMark(
  services: LogServices,
  segment: Segment,
  mark: Offset
): Promise<ResumedSegment | undefined> {
  try {
    await Promise.all(indexesOf(segment).map((index) => index.load(services.files)))
  } catch {
    return undefined
  }
  const transactions = segment.transactionIndex.loaded!
  // An invalid entry has no offset that would show whether it was written before or after the mark.
  if (segment.transactionsLost || hasInvalidEntry(transactions, segment.baseOffset)) return undefined
  const aborted = Array.from(eachOf(transactions), ([buffer, at]) => readAborted(buffer, at))
  const offsets = offsetEntries(segment, mark)
  const last = offsets.at(-1)
  if (last === undefined || segment.timeIndex.count === 0) return undefined
  const heads = await services.files.use(segment.path, 'write', (file) => readHeads(file, segment, last))
  if (heads === undefined) return undefined
  const resumed = emptiedSegment(segment)
  for (const { lastOffset, position } of offsets) {
    pushOffsetEntry(resumed.offsetIndex, { relativeOffset: lastOffset - segment.baseOffset, position })
  }
  for (const entry of timeEntries(segment, last.lastOffset)) {
    pushTimeEntry(resumed.timeIndex, entry, segment.baseOffset)
    resumed.maxTimestamp = entry
    resumed.indexedTimestampMs = entry.timestampMs
  }
  // Entries after the newest snapshot are dropped when the producer state is loaded.
  for (const entry of aborted) pushAborted(resumed.transactionIndex, entry)
  resumed.firstTimestampMs = heads.firstTimestampMs
  resumed.sizeBytes = last.position
  resumed.writtenBytes = last.position
  resumed.durableBytes = last.position
  resumed.markedBytes = last.position
  resumed.nextOffset = heads.baseOffset
  return { segment: resumed, position: last.position, nextOffset: heads.baseOffset }
}

/** Reads the entries below the mark. Later entries were not durable and may contain garbage. */
function offsetEntries(segment: Segment, mark: Offset): OffsetEntry[] {
  const entries: OffsetEntry[] = []
  for (const [buffer, at] of eachOf(segment.offsetIndex.loaded)) {
    const entry = readOffsetEntry(buffer, at, segment.baseOffset)
    const before = entries.at(-1)
    const ascends = before === undefined || (entry.lastOffset > before.lastOffset && entry.position > before.position)
    if (!ascends || entry.lastOffset >= mark || entry.position >= segment.sizeBytes) break
    entries.push(entry)
  }
  return entries
}

function timeEntries(segment: Segment, lastOffset: Offset): TimeEntry[] {
  const entries: TimeEntry[] = []
  for (const [buffer, at] of eachOf(segment.timeIndex.loaded)) {
    const entry = readTimeEntry(buffer, at, segment.baseOffset)
    const before = entries.at(-1)
    const ascends = before === undefined || (entry.timestampMs > before.timestampMs && entry.offset > before.offset)
    if (!ascends || entry.offset > lastOffset) break
    entries.push(entry)
  }
  return entries
}

function* eachOf(entries: IndexEntries | undefined): Generator<readonly [Buffer, number]> {
  for (let index = 0; index < (entries?.count ?? 0); index++) {
    const entry = entries!.at(index)!
    yield [entry.buffer, entry.at]
  }
}

/** Reads the headers of the first batch and of the last indexed batch. The indexed batch must be complete. */
async function readHeads(
  file: FileHandle,
  segment: Segment,
  entry: OffsetEntry
): Promise<{ readonly firstTimestampMs: TimestampMs; readonly baseOffset: Offset } | undefined> {
  const first = await readExactly(file, 0, BATCH_HEADER_BYTES)
  const head = await readExactly(file, entry.position, BATCH_HEADER_BYTES)
  if (first.length < BATCH_HEADER_BYTES || head.length < BATCH_HEADER_BYTES || magicOf(head) !== MAGIC_V2)
    return undefined
  const bytes = batchBytesOf(head)
  if (bytes < BATCH_HEADER_BYTES || entry.position + bytes > segment.sizeBytes) return undefined
  const batch = await readExactly(file, entry.position, bytes)
  if (lastOffsetOf(batch) !== entry.lastOffset || !hasValidCrc(batch)) return undefined
  return { firstTimestampMs: TimestampMs(maxTimestampOf(first)), baseOffset: Offset(baseOffsetOf(batch)) }
}
