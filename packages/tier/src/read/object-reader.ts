import { Offset } from '@gregor/base'
import type { LogRead } from '@gregor/log'
import { BATCH_HEADER_BYTES, baseOffsetOf, batchBytesOf, hasWholeBatch, lastOffsetOf } from '@gregor/protocol'
import { DamagedObjectError, type Footer } from '../core/footer.ts'
import type { TierObject } from '../core/object-keys.ts'
import { INDEX_INTERVAL_BYTES } from '../core/segment-survey.ts'

/** An object whose footer is at hand. */
export interface OpenObject {
  readonly object: TierObject
  readonly footer: Footer
  /** Reads bytes of its batches; fewer at their end. */
  readonly read: (position: number, length: number) => Promise<Buffer>
}

export interface ObjectRead {
  readonly fromOffset: number
  /** No batch from here on. */
  readonly upTo: number
  readonly maxBytes: number
  readonly minOneBatch: boolean
  readonly batchBytesMax?: number | undefined
}

/** The header of the batch with an offset lies within so many bytes from the position that the index gives. */
export const SEEK_BYTES = INDEX_INTERVAL_BYTES + BATCH_HEADER_BYTES

/** A position at or before the batch with an offset. */
export const positionBefore = (footer: Footer, offset: number): number =>
  footer.index[entryAfter(footer, offset) - 1]?.position ?? 0

/** A position at or after the end of the batch with an offset; undefined = the end of the object. */
export const positionAfter = (footer: Footer, offset: number): number | undefined =>
  footer.index[entryAfter(footer, offset)]?.position

function entryAfter({ index }: Footer, offset: number): number {
  let low = 0
  for (let high = index.length; low < high;) {
    const middle = (low + high) >>> 1
    if (index[middle]!.baseOffset <= offset) low = middle + 1
    else high = middle
  }
  return low
}

/** Whole batches from the one that holds an offset, or else follows it. `nextOffset` is `upTo` when the object has no more. */
export async function readObject(open: OpenObject, wanted: ObjectRead): Promise<LogRead> {
  const { fromOffset, upTo, maxBytes } = wanted
  let position = positionBefore(open.footer, fromOffset)
  let bytes = await open.read(position, SEEK_BYTES + maxBytes)
  let at = 0
  // In a gap that compaction has left, the batch may be the first of the next entry.
  for (; position + at < open.object.recordBytes; at += batchBytesOf(bytes, at)) {
    if (at + BATCH_HEADER_BYTES > bytes.length)
      [position, bytes, at] = [position + at, await open.read(position + at, SEEK_BYTES + maxBytes), 0]
    if (bytes.length - at < BATCH_HEADER_BYTES || batchBytesOf(bytes, at) < BATCH_HEADER_BYTES)
      throw damagedAt(open, position + at)
    if (lastOffsetOf(bytes, at) >= fromOffset) break
  }
  if (position + at >= open.object.recordBytes || baseOffsetOf(bytes, at) >= upTo) return nothing(upTo)
  const firstBytes = batchBytesOf(bytes, at)
  if (firstBytes > maxBytes && !wanted.minOneBatch) return nothing(fromOffset)
  if (firstBytes > Math.max(maxBytes, wanted.batchBytesMax ?? Infinity))
    return { ...nothing(fromOffset), neededBytes: firstBytes }
  const records = hasWholeBatch(bytes, at) ? bytes.subarray(at) : await open.read(position + at, firstBytes)
  if (!hasWholeBatch(records, 0)) throw damagedAt(open, position + at)
  return wholeBatches(records, Math.max(maxBytes, firstBytes), upTo)
}

function wholeBatches(bytes: Buffer, maxBytes: number, upTo: number): LogRead {
  let end = 0
  let nextOffset = 0
  while (hasWholeBatch(bytes, end) && end + batchBytesOf(bytes, end) <= maxBytes && baseOffsetOf(bytes, end) < upTo) {
    nextOffset = lastOffsetOf(bytes, end) + 1
    end += batchBytesOf(bytes, end)
  }
  return { records: bytes.subarray(0, end), nextOffset: Offset(nextOffset) }
}

const nothing = (nextOffset: number): LogRead => ({ records: Buffer.alloc(0), nextOffset: Offset(nextOffset) })

const damagedAt = ({ object }: OpenObject, position: number): Error =>
  new DamagedObjectError(`the object ${object.key} has no record batch at position ${position}`)
