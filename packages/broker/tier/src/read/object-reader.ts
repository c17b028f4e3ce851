import { countLeading, Offset } from '@gregor/base'
import type { LogRead } from '@gregor/log'
import { BATCH_HEADER_BYTES, baseOffsetOf, batchBytesOf, hasWholeBatch, lastOffsetOf } from '@gregor/protocol'
import type { Footer, IndexEntry } from '../core/footer.ts'
import type { TierObject } from '../core/object-keys.ts'
import { INDEX_INTERVAL_BYTES } from '../core/segment-survey.ts'
import { DamagedRecordsError, isIntact } from './check-batches.ts'

export interface OpenObject {
  readonly object: TierObject
  readonly footer: Footer
  /** Reads bytes from the object's batches. Returns fewer bytes if the read reaches the end of the last batch. */
  readonly read: (position: number, length: number) => Promise<Buffer>
}

export interface ObjectRead {
  readonly fromOffset: number
  /** Batches at or after this offset are not returned. */
  readonly upTo: number
  readonly maxBytes: number
  readonly minOneBatch: boolean
  readonly batchBytesMax?: number | undefined
}

/** The header of the batch that contains an offset is at most this many bytes past the position in the index. */
export const SEEK_BYTES = INDEX_INTERVAL_BYTES + BATCH_HEADER_BYTES

/** Returns a position at or before the batch that contains `offset`. */
export const positionBefore = (footer: Footer, offset: number): number => entryBefore(footer, offset)?.position ?? 0

const entryBefore = (footer: Footer, offset: number): IndexEntry | undefined =>
  footer.index[Math.max(0, entryAfter(footer, offset) - 1)]

/** Returns a position at or after the end of the batch that contains `offset`. Undefined means the object's end. */
export const positionAfter = (footer: Footer, offset: number): number | undefined =>
  footer.index[entryAfter(footer, offset)]?.position

function entryAfter({ index }: Footer, offset: number): number {
  return countLeading(index, ({ baseOffset }) => baseOffset <= offset)
}

/**
 * Reads complete, intact batches, starting with the first batch that ends at or after the offset. `nextOffset` is
 * `upTo` when the object has no more batches. The result stops before a damaged batch. A read that starts at the
 * damaged batch throws a DamagedRecordsError.
 */
export async function readObject(open: OpenObject, wanted: ObjectRead): Promise<LogRead> {
  const { fromOffset, upTo, maxBytes } = wanted
  const { object } = open
  const damage = (): Error => new DamagedRecordsError(object, fromOffset)
  let position = positionBefore(open.footer, fromOffset)
  let bytes = await open.read(position, SEEK_BYTES + maxBytes)
  let at = 0
  let expected = entryBefore(open.footer, fromOffset)?.baseOffset
  // If compaction left a gap here, the requested batch may be the one at the next index entry.
  for (; position + at < object.recordBytes; at += batchBytesOf(bytes, at)) {
    if (at + BATCH_HEADER_BYTES > bytes.length)
      [position, bytes, at] = [position + at, await open.read(position + at, SEEK_BYTES + maxBytes), 0]
    if (bytes.length - at < BATCH_HEADER_BYTES || batchBytesOf(bytes, at) < BATCH_HEADER_BYTES) throw damage()
    if (lastOffsetOf(bytes, at) >= fromOffset) break
    expected = lastOffsetOf(bytes, at) + 1
  }
  const start = position + at
  const isAtEnd = start >= object.recordBytes
  const isInSequence = !isAtEnd && baseOffsetOf(bytes, at) === expected
  if (!isInSequence && !(await isGap(open, fromOffset, start))) throw damage()
  if (isAtEnd || baseOffsetOf(bytes, at) >= upTo) return nothing(upTo)
  const firstBytes = batchBytesOf(bytes, at)
  if (start + firstBytes > object.recordBytes) throw damage()
  if (firstBytes > maxBytes && !wanted.minOneBatch) return nothing(fromOffset)
  if (firstBytes > Math.max(maxBytes, wanted.batchBytesMax ?? Infinity))
    return { ...nothing(fromOffset), neededBytes: firstBytes }
  const records = hasWholeBatch(bytes, at) ? bytes.subarray(at) : await open.read(start, firstBytes)
  if (!isIntact(records, 0, object)) throw damage()
  return wholeBatches(records, object, { maxBytes: Math.max(maxBytes, firstBytes), upTo })
}

/**
 * Whether compaction left a gap before `position`. The checksum does not cover a batch's offset and length, so
 * corruption can look like a gap. To tell the two apart, this checks the batches from the index entry through the first
 * batch after the gap. The gap is real if all of those batches are intact and in order.
 */
async function isGap({ object, footer, read }: OpenObject, offset: number, position: number): Promise<boolean> {
  const entry = entryBefore(footer, offset)
  let nextOffset = entry?.baseOffset ?? 0
  for (let at = entry?.position ?? 0; at < object.recordBytes;) {
    const header = await read(at, BATCH_HEADER_BYTES)
    if (header.length < BATCH_HEADER_BYTES || baseOffsetOf(header, 0) < nextOffset) return false
    if (at === entry?.position && baseOffsetOf(header, 0) !== entry.baseOffset) return false
    if (at > position) return true
    const sizeBytes = batchBytesOf(header, 0)
    if (sizeBytes < BATCH_HEADER_BYTES || at + sizeBytes > object.recordBytes) return false
    if (!isIntact(await read(at, sizeBytes), 0, object)) return false
    nextOffset = lastOffsetOf(header, 0) + 1
    at += sizeBytes
  }
  return true
}

/**
 * The caller has already checked the first batch. A batch that follows an offset gap is included only if the offsets of
 * the next batch confirm that the gap is real.
 */
function wholeBatches(
  bytes: Buffer,
  object: TierObject,
  { maxBytes, upTo }: Pick<ObjectRead, 'maxBytes' | 'upTo'>
): LogRead {
  let end = batchBytesOf(bytes, 0)
  let nextOffset = lastOffsetOf(bytes, 0) + 1
  while (hasWholeBatch(bytes, end) && end + batchBytesOf(bytes, end) <= maxBytes && isIntact(bytes, end, object)) {
    const baseOffset = baseOffsetOf(bytes, end)
    const after = end + batchBytesOf(bytes, end)
    if (baseOffset < nextOffset || baseOffset >= upTo) break
    if (
      baseOffset > nextOffset &&
      !(hasWholeBatch(bytes, after) && baseOffsetOf(bytes, after) > lastOffsetOf(bytes, end))
    )
      break
    nextOffset = lastOffsetOf(bytes, end) + 1
    end += batchBytesOf(bytes, end)
  }
  return { records: bytes.subarray(0, end), nextOffset: Offset(nextOffset) }
}

const nothing = (nextOffset: number): LogRead => ({ records: Buffer.alloc(0), nextOffset: Offset(nextOffset) })
