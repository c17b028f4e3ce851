import { type FileHandle, Offset, placeholderFor } from '@gregor/base'
import {
  BATCH_HEADER_BYTES,
  baseOffsetOf,
  batchBytesOf,
  hasValidCrc,
  hasWholeBatch,
  lastOffsetOf,
  MAGIC_V2,
  magicOf
} from '@gregor/protocol'
import { CorruptLogError } from '../errors.ts'
import { readerPlaceAt, segmentIndexOf, type LogServices, type LogState, type ReaderPlace } from '../log-state.ts'
import type { LogRead, ReadOptions } from '../types.ts'
import { findSlice, isSliceAttemptDue } from './find-slice.ts'
import { continueFirstPass } from './first-pass.ts'
import { positionOf } from './locate-batch.ts'
import { type LeasedRecords, readLeased, withoutExcess } from './read-leased.ts'

const NOTHING = Buffer.alloc(0)
/** The position of the next read is cached for each sequential reader, up to this many readers per log. */
const READ_AHEAD_MAX = 16

/** Reads complete batches from the first segment with data at or after `from`. The files may change during the read. */
export async function readFiles(
  state: LogState,
  services: LogServices,
  from: Offset,
  options: ReadOptions
): Promise<LogRead> {
  state.fileReadMs = services.clock.monotonicMs()
  const { generation } = state
  for (const segment of state.segments.slice(segmentIndexOf(state, from))) {
    const position = await positionOf(state, services, segment, from)
    if (position === undefined) continue
    const batchBytes = readerPlaceAt(state, segment, from)?.batchBytes ?? 0
    if (batchBytes > options.maxBytes && !options.minOneBatch) break
    const copiedReads = state.readAhead.get(from)?.copiedReads ?? 0
    const triesSlice = options.allowsSlice === true && isSliceAttemptDue(copiedReads)
    const found = triesSlice ? await findSlice(state, services, { segment, position }, options) : undefined
    if (found !== undefined) {
      const place = { segment, position: position + found.slice.length, copiedReads: 0, generation, batchBytes: 0 }
      moveReader(state, { from, nextOffset: found.nextOffset }, place)
      return { records: placeholderFor(found.slice), nextOffset: found.nextOffset }
    }
    const start = { segment, position, copiedReads, generation, batchBytes }
    return copyRecords(state, services, { from, start }, options)
  }
  return { records: NOTHING, nextOffset: from }
}

async function copyRecords(
  state: LogState,
  services: LogServices,
  { from, start }: { readonly from: Offset; readonly start: ReaderPlace },
  options: ReadOptions
): Promise<LogRead> {
  const { segment, position, batchBytes } = start
  const { path, writtenBytes, nextOffset: endOffset } = segment
  const uncachedBytes = continueFirstPass(state, services, start, options.maxBytes)
  const limits = uncachedBytes === undefined ? options : uncachedRead(options, uncachedBytes)
  const range = { position, to: writtenBytes, endOffset, isOversized: batchBytes > options.maxBytes }
  const read = await services.files.use(path, 'write', (file) => readComplete(file, range, limits))
  if (read === undefined) throw new CorruptLogError(`${path} has no record batch at position ${position}`)
  if (typeof read === 'number') {
    moveReader(state, { from, nextOffset: from }, { ...start, batchBytes: read })
    return { records: NOTHING, nextOffset: from, ...(options.minOneBatch && { neededBytes: read }) }
  }
  const { records, lease } = withoutExcess(read)
  // librdkafka does not verify checksums by default, so it would hand damaged records to the application.
  if (options.checkCrc === true || services.verifiesReads) checkCrcs(records, { path, position })
  if (position <= segment.unverifiedFrom)
    segment.unverifiedFrom = Math.max(segment.unverifiedFrom, position + records.length)
  return { records, nextOffset: finishRead(state, start, from, records), lease }
}

interface FileReadOptions extends Pick<ReadOptions, 'maxBytes' | 'upTo' | 'minOneBatch' | 'batchBytesMax'> {
  readonly hint?: 'uncached'
}

/** Spreading the options would change a shape that V8 also uses for the options of every push to a follower. */
function uncachedRead({ upTo, minOneBatch, batchBytesMax = Infinity }: ReadOptions, maxBytes: number): FileReadOptions {
  return { hint: 'uncached', maxBytes, upTo, minOneBatch, batchBytesMax }
}

/** The part of a segment file that may be read. */
interface FileRange {
  readonly position: number
  readonly to: number
  /** All valid batches in the range end below this offset. */
  readonly endOffset: Offset
  /** True if the first batch is known to exceed the size limit. */
  readonly isOversized: boolean
}

/**
 * Reads complete batches from `position` until a limit is reached. If the first batch is too large, returns only its
 * size. Returns undefined if the file looks damaged, because a reader that gets an empty result requests the same
 * offset forever.
 */
async function readComplete(
  file: FileHandle,
  { position, to, endOffset, isOversized }: FileRange,
  { maxBytes, upTo, minOneBatch, batchBytesMax = Infinity, hint }: FileReadOptions
): Promise<LeasedRecords | number | undefined> {
  const length = isOversized ? BATCH_HEADER_BYTES : Math.max(maxBytes, BATCH_HEADER_BYTES)
  let read = await readLeased(file, position, Math.min(length, to - position), hint)
  if (read.records.length < BATCH_HEADER_BYTES || magicOf(read.records) !== MAGIC_V2) return undefined
  const firstBytes = batchBytesOf(read.records)
  if (firstBytes < BATCH_HEADER_BYTES || firstBytes > to - position) return undefined
  if (lastOffsetOf(read.records) >= endOffset) return undefined
  if (firstBytes > maxBytes && (!minOneBatch || firstBytes > batchBytesMax)) {
    read.lease.release()
    return firstBytes
  }
  if (minOneBatch && firstBytes > read.records.length) {
    read.lease.release()
    read = await readLeased(file, position, firstBytes)
  }
  const { records, lease } = read
  if (records.length < firstBytes) return undefined
  const offsetLimit = Math.min(upTo, endOffset)
  let end = 0
  let lastOffset = -1
  while (hasWholeBatch(records, end) && magicOf(records, end) === MAGIC_V2) {
    // The checksum does not cover the base offset, so a consumer would silently skip this batch.
    if (baseOffsetOf(records, end) <= lastOffset) return undefined
    lastOffset = lastOffsetOf(records, end)
    if (lastOffset >= offsetLimit) break
    const next = end + batchBytesOf(records, end)
    if (next > maxBytes && end > 0) break
    end = next
  }
  return { records: records.subarray(0, end), lease }
}

export function checkCrcs(records: Buffer, where: { readonly path: string; readonly position: number }): void {
  for (let at = 0; at < records.length; at += batchBytesOf(records, at)) {
    if (!hasValidCrc(records, at)) throw wrongChecksum(where.path, where.position + at)
  }
}

export const wrongChecksum = (path: string, position: number): CorruptLogError =>
  new CorruptLogError(`${path} has a record batch with a wrong checksum at position ${position}`)

/** Returns the offset that follows the records. Remembers the file position of that offset for the next read. */
function finishRead(
  state: LogState,
  { segment, position, copiedReads, generation }: ReaderPlace,
  from: Offset,
  records: Buffer
): Offset {
  if (records.length === 0) return from
  let last = 0
  for (let at = 0; at < records.length; at += batchBytesOf(records, at)) last = at
  const nextOffset = Offset(lastOffsetOf(records, last) + 1)
  if (nextOffset <= from)
    throw new CorruptLogError(
      `${segment.path} has the unexpected offset ${nextOffset - 1} at position ${position + last}`
    )
  moveReader(
    state,
    { from, nextOffset },
    { segment, position: position + records.length, copiedReads: copiedReads + 1, generation, batchBytes: 0 }
  )
  return nextOffset
}

function moveReader(
  state: LogState,
  { from, nextOffset }: { readonly from: Offset; readonly nextOffset: Offset },
  place: ReaderPlace
): void {
  state.readAhead.delete(from)
  state.readAhead.delete(nextOffset)
  state.readAhead.set(nextOffset, place)
  if (state.readAhead.size > READ_AHEAD_MAX) state.readAhead.delete(state.readAhead.keys().next().value!)
}
