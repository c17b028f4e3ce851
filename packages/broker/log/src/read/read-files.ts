import { Offset } from '@gregor/base'
import {
  BATCH_HEADER_BYTES,
  batchBytesOf,
  hasValidCrc,
  hasWholeBatch,
  lastOffsetOf,
  MAGIC_V2,
  magicOf
} from '@gregor/protocol'
import { CorruptLogError } from '../errors.ts'
import { segmentIndexOf, type LogServices, type LogState } from '../log-state.ts'
import { readExactly } from '../segment/batch-scan.ts'
import type { Segment } from '../segment/segment.ts'
import type { LogRead, ReadOptions } from '../types.ts'
import { positionOf } from './locate-batch.ts'

const NOTHING = Buffer.alloc(0)
/** Number of sequential readers per log whose next position is cached. */
const READ_AHEAD_MAX = 16

/** Reads complete batches from the first segment with data at or after `from`. May race with file changes. */
export async function readFiles(
  state: LogState,
  services: LogServices,
  from: Offset,
  options: ReadOptions
): Promise<LogRead> {
  for (const segment of state.segments.slice(segmentIndexOf(state, from))) {
    const position = await positionOf(state, services, segment, from)
    if (position === undefined) continue
    const to = segment.writtenBytes
    const records = await services.files.use(segment.path, 'write', (file) =>
      readComplete(file, { ...options, position, to })
    )
    if (typeof records === 'number') return { records: NOTHING, nextOffset: from, neededBytes: records }
    if (records === undefined) throw new CorruptLogError(`${segment.path} has no record batch at position ${position}`)
    if (options.checkCrc === true) checkCrcs(records, { path: segment.path, position })
    return finishRead(state, segment, { from, position, records, where: segment.path })
  }
  return { records: NOTHING, nextOffset: from }
}

type ReadableFile = Parameters<typeof readExactly>[0]

/**
 * Reads complete batches from `position` up to the limits, but always at least one batch. If the first batch exceeds
 * `batchBytesMax`, returns only its size. Returns undefined if there is no batch.
 */
async function readComplete(
  file: ReadableFile,
  options: ReadOptions & { readonly position: number; readonly to: number }
): Promise<Buffer | number | undefined> {
  const { position, to, batchBytesMax = Infinity } = options
  const wanted = Math.min(Math.max(options.maxBytes, BATCH_HEADER_BYTES), to - position)
  let buffer = await readExactly(file, position, wanted)
  if (buffer.length < BATCH_HEADER_BYTES || magicOf(buffer) !== MAGIC_V2) return undefined
  const firstBytes = batchBytesOf(buffer)
  if (firstBytes < BATCH_HEADER_BYTES || firstBytes > to - position) return undefined
  if (options.minOneBatch && firstBytes > Math.max(options.maxBytes, batchBytesMax)) return firstBytes
  if (options.minOneBatch && firstBytes > buffer.length) buffer = await readExactly(file, position, firstBytes)
  let end = 0
  while (hasWholeBatch(buffer, end) && magicOf(buffer, end) === MAGIC_V2) {
    if (lastOffsetOf(buffer, end) >= options.upTo) break
    const next = end + batchBytesOf(buffer, end)
    if (next > options.maxBytes && !(options.minOneBatch && end === 0)) break
    end = next
  }
  return buffer.subarray(0, end)
}

export function checkCrcs(records: Buffer, where: { readonly path: string; readonly position: number }): void {
  for (let at = 0; at < records.length; at += batchBytesOf(records, at)) {
    if (!hasValidCrc(records, at)) throw wrongChecksum(where.path, where.position + at)
  }
}

export const wrongChecksum = (path: string, position: number): CorruptLogError =>
  new CorruptLogError(`${path} has a record batch with a wrong checksum at position ${position}`)

function finishRead(
  state: LogState,
  segment: Segment,
  read: { readonly from: Offset; readonly position: number; readonly records: Buffer; readonly where: string }
): LogRead {
  const { from, position, records } = read
  if (records.length === 0) return { records, nextOffset: from }
  let last = 0
  for (let at = 0; at < records.length; at += batchBytesOf(records, at)) last = at
  const nextOffset = Offset(lastOffsetOf(records, last) + 1)
  if (nextOffset <= from)
    throw new CorruptLogError(`${read.where} has offset ${nextOffset - 1} at position ${position + last}`)
  rememberPosition(state, nextOffset, { segment, position: position + records.length })
  state.readAhead.delete(from)
  return { records, nextOffset }
}

function rememberPosition(
  state: LogState,
  offset: Offset,
  place: { readonly segment: Segment; readonly position: number }
): void {
  state.readAhead.delete(offset)
  state.readAhead.set(offset, place)
  if (state.readAhead.size > READ_AHEAD_MAX) state.readAhead.delete(state.readAhead.keys().next().value!)
}
