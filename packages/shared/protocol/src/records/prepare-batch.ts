import { err, ok, type Result } from '@gregor/base'
import { CompressionCodec, isCompressionCodec } from '../compression/codec.ts'
import { compress, decompress } from '../compression/compression.ts'
import { ErrorCode } from '../errors.ts'
import { writeInt64 } from '../wire/int64.ts'
import { ProtocolError } from '../wire/protocol-error.ts'
import { type BatchHeader, compressionOf, computeCrc, readBatchHeader } from './batch.ts'
import { checkRecords, renumberRecords } from './check-records.ts'
import { ATTRIBUTE, BATCH, BATCH_HEADER_BYTES, BATCH_OVERHEAD_BYTES } from './layout.ts'
import type { RecordRules } from './record-errors.ts'
import type { RecordsFault } from './validate.ts'

export interface BatchCompression {
  readonly codec: CompressionCodec
  /** The compression level on the codec's own scale, or undefined for the codec's default. */
  readonly level: number | undefined
}

/** The rules that are applied to a client's batch before it is appended. */
export interface BatchRules extends RecordRules {
  /**
   * The compression to use when storing the batch. A batch that already uses this codec is left unchanged, regardless
   * of its compression level. If undefined, the batch is stored as received.
   */
  readonly compression: BatchCompression | undefined
}

/**
 * Validates the records of a batch, and recompresses them if a different codec is required. The header must already be
 * valid. Its producer, sequence and timestamps are preserved. Returns the given buffer or a replacement.
 */
export function prepareBatch(batch: Buffer, rules: BatchRules, unpackedBytesMax: number): Result<Buffer, RecordsFault> {
  const header = readBatchHeader(batch)
  const codec = compressionOf(header.attributes)
  if (!isCompressionCodec(codec)) {
    return err({ code: ErrorCode.UNSUPPORTED_COMPRESSION_TYPE, message: `Unknown compression type ${codec}.` })
  }
  const records = unpack(batch.subarray(BATCH_HEADER_BYTES, header.sizeBytes), codec, unpackedBytesMax)
  if (!records.ok) return records
  const checked = checkRecords(records.value, header, rules)
  if (!checked.ok) return checked
  const { consecutive, maxTimestamp } = checked.value
  const compression = rules.compression ?? { codec, level: undefined }
  if (consecutive && codec === compression.codec) return ok(withMaxTimestamp(batch, header, maxTimestamp))
  const plain = consecutive ? records.value : renumberRecords(records.value, header.count)
  return ok(pack(batch, plain, { compression, maxTimestamp }))
}

function unpack(packed: Buffer, codec: CompressionCodec, bytesMax: number): Result<Buffer, RecordsFault> {
  if (codec === CompressionCodec.NONE) return ok(packed)
  try {
    return ok(decompress(codec, packed, bytesMax))
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error
    if (error.code === ErrorCode.MESSAGE_TOO_LARGE) {
      const message = `The broker does not have enough memory to validate a record batch that decompresses to more than ${bytesMax} bytes (a fraction of gregor.memory.max.bytes); send smaller batches.`
      return err({ code: error.code, message })
    }
    // Retrying would not help, because the CRC shows that the batch arrived intact.
    return err({ code: ErrorCode.INVALID_RECORD, message: `The records cannot be decompressed (${error.message}).` })
  }
}

/** Corrects the maximum timestamp if the client sent the wrong value. */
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
