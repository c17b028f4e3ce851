import { bufferPool, err, ok, type Result } from '@gregor/base'
import { CompressionCodec, isCompressionCodec } from '../compression/codec.ts'
import { compress, decompress, decompressStrictly } from '../compression/compression.ts'
import { ErrorCode } from '../errors.ts'
import { writeInt64 } from '../wire/int64.ts'
import { ProtocolError } from '../wire/protocol-error.ts'
import { attributesOf, type BatchHeader, compressionOf, computeCrc, readBatchHeader } from './batch.ts'
import { checkRecords } from './check-records.ts'
import { ATTRIBUTE, BATCH, BATCH_HEADER_BYTES, BATCH_OVERHEAD_BYTES } from './layout.ts'
import type { RecordRules } from './record-errors.ts'
import type { RecordsFault } from './validate.ts'

export interface BatchCompression {
  readonly codec: CompressionCodec
  /** The compression level on the codec's own scale, or undefined for the codec's default. */
  readonly level: number | undefined
}

/** The rules that are applied to a batch before it is appended. */
export interface BatchRules extends RecordRules {
  /**
   * The compression to use when storing the batch. A batch that already uses this codec is left unchanged, regardless
   * of its compression level. If undefined, the batch is stored as received.
   */
  readonly compression: BatchCompression | undefined
  /** Set for a batch that is already in a log. It keeps its bytes, unless its largest timestamp is too low. */
  readonly isStored?: boolean
}

/** Checks only the format, because the topic's configs applied when the batch was written. */
export const storedBatchRules: BatchRules = {
  needsKeys: false,
  timestamps: undefined,
  compression: undefined,
  isStored: true
}

/** Kafka accepts larger batches and timestamps than Gregor can check. Such a fault says nothing about a stored batch. */
export const isBeyondCheck = ({ code }: RecordsFault): boolean =>
  code === ErrorCode.MESSAGE_TOO_LARGE || code === ErrorCode.INVALID_TIMESTAMP

type Prepared = Result<Buffer, RecordsFault>

/** Decompressing and checking this many bytes of records takes about a millisecond. */
const QUICK_BYTES_MAX = 256 * 1024
/** A larger batch would probably exceed `QUICK_BYTES_MAX` when decompressed, and the attempt would be wasted. */
const QUICK_PACKED_BYTES_MAX = 64 * 1024

/**
 * Validates the records of a batch whose header and CRC are valid, and corrects the header's largest timestamp.
 * Recompresses the records if a different codec is required, or if some consumers would misread the compressed data.
 * Returns the given buffer, which may have been changed, or a replacement.
 */
export function prepareBatch(batch: Buffer, rules: BatchRules, unpackedBytesMax: number): Prepared {
  return prepare(batch, rules, { unpackedBytesMax, isQuick: false })!
}

/**
 * Like `prepareBatch`, for the event loop. Returns undefined if that would take too long, and never returns a
 * replacement. An uncompressed batch can have any size, because checking it takes about as long as receiving it.
 */
export function prepareBatchQuickly(batch: Buffer, rules: BatchRules): Prepared | undefined {
  const codec = compressionOf(attributesOf(batch))
  if (codec !== (rules.compression?.codec ?? codec)) return undefined
  if (codec !== CompressionCodec.NONE) {
    if (batch.length > QUICK_PACKED_BYTES_MAX) return undefined
    bufferPool.noteUnpooled(QUICK_BYTES_MAX)
  }
  const prepared = prepare(batch, rules, { unpackedBytesMax: QUICK_BYTES_MAX, isQuick: true })
  return prepared?.ok === false && prepared.error.code === ErrorCode.MESSAGE_TOO_LARGE ? undefined : prepared
}

function prepare(
  batch: Buffer,
  rules: BatchRules,
  { unpackedBytesMax, isQuick }: { readonly unpackedBytesMax: number; readonly isQuick: boolean }
): Prepared | undefined {
  const header = readBatchHeader(batch)
  const codec = compressionOf(header.attributes)
  if (!isCompressionCodec(codec)) {
    return err({ code: ErrorCode.UNSUPPORTED_COMPRESSION_TYPE, message: `Unknown compression type ${codec}.` })
  }
  const packed = batch.subarray(BATCH_HEADER_BYTES, header.sizeBytes)
  let records: Buffer | undefined
  let isPortable: boolean
  try {
    records = decompressStrictly(codec, packed, unpackedBytesMax)
    isPortable = records !== undefined
    if (!isPortable && isQuick) return undefined
    records ??= decompress(codec, packed, unpackedBytesMax)
  } catch (error) {
    return err(unpackFault(error, unpackedBytesMax))
  }
  const checked = checkRecords(records, header, rules)
  if (!checked.ok) return checked
  const maxTimestamp = checked.value
  if (rules.isStored) return ok(withMaxTimestamp(batch, header, Math.max(maxTimestamp, header.maxTimestamp)))
  const compression = rules.compression ?? { codec, level: undefined }
  if (isPortable && codec === compression.codec) return ok(withMaxTimestamp(batch, header, maxTimestamp))
  return ok(pack(batch, records, { compression, maxTimestamp }))
}

function unpackFault(error: unknown, bytesMax: number): RecordsFault {
  if (!(error instanceof ProtocolError)) throw error
  if (error.code === ErrorCode.MESSAGE_TOO_LARGE) {
    const message = `The record batch decompresses to more than ${bytesMax} bytes, which is the most that the broker can check. Send smaller batches, or raise the broker's gregor.memory.max.bytes.`
    return { code: error.code, message }
  }
  // Retrying would not help, because the CRC shows that the batch arrived intact.
  return { code: ErrorCode.INVALID_RECORD, message: `The records cannot be decompressed (${error.message}).` }
}

/** Retention and lookups by time rely on this field. Some clients leave it unset or compute it wrongly. */
function withMaxTimestamp(batch: Buffer, header: BatchHeader, maxTimestamp: number): Buffer {
  if (header.maxTimestamp === maxTimestamp) return batch
  writeInt64(batch, BATCH.MAX_TIMESTAMP, maxTimestamp)
  batch.writeUInt32BE(computeCrc(batch), BATCH.CRC)
  return batch
}

/** Builds a batch from the given records and the header of another batch. */
function pack(
  original: Buffer,
  records: Buffer,
  { compression, maxTimestamp }: { readonly compression: BatchCompression; readonly maxTimestamp: number }
): Buffer {
  const header = Buffer.from(original.subarray(0, BATCH_HEADER_BYTES))
  const attributes = header.readInt16BE(BATCH.ATTRIBUTES) & ~ATTRIBUTE.COMPRESSION_MASK
  header.writeInt16BE(attributes | compression.codec, BATCH.ATTRIBUTES)
  const batch = Buffer.concat([header, compress(compression.codec, records, compression.level)])
  batch.writeInt32BE(batch.length - BATCH_OVERHEAD_BYTES, BATCH.LENGTH)
  writeInt64(batch, BATCH.MAX_TIMESTAMP, maxTimestamp)
  batch.writeUInt32BE(computeCrc(batch), BATCH.CRC)
  return batch
}
