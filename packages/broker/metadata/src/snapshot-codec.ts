import { splitMessage } from '@gregor/rpc'
import type { InSlices } from './balance/in-slices.ts'
import { imageRecords } from './image/image-records.ts'
import { decodeMetadataBatch, encodeMetadataBatch } from './record-codec.ts'
import type { MetadataRecord } from './records.ts'
import type { MetadataImage } from './types.ts'

/** Encoding or loading this many records takes a few milliseconds. */
const RECORDS_PER_SLICE = 1_000

/**
 * Encodes the image incrementally. The result reflects the image at the time of this call, even if the image changes
 * during encoding. Each step encodes one Protobuf message. Concatenated messages decode as a single message, so the
 * result is an ordinary metadata batch.
 */
export function encodeSnapshot(image: MetadataImage): InSlices<Buffer> {
  return encodeInSlices(imageRecords(image))
}

function* encodeInSlices(records: Iterable<MetadataRecord>): InSlices<Buffer> {
  const parts: Buffer[] = []
  const slice: MetadataRecord[] = []
  for (const record of records) {
    if (slice.push(record) < RECORDS_PER_SLICE) continue
    parts.push(encodeMetadataBatch(slice.splice(0)))
    yield
  }
  return Buffer.concat([...parts, encodeMetadataBatch(slice)])
}

/** Lazily decodes a snapshot, one slice of records at a time. */
export function* decodeSnapshot(bytes: Uint8Array): Generator<MetadataRecord[], void> {
  for (const part of splitMessage(bytes, RECORDS_PER_SLICE)) yield decodeMetadataBatch(part)
}
