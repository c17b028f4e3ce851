import { err, ok, type Result } from '@gregor/base'
import { CompressionCodec, isCompressionCodec } from '../compression/codec.ts'
import { ErrorCode } from '../errors.ts'
import {
  type BatchHeader,
  batchBytesOf,
  compressionOf,
  hasLogAppendTime,
  hasValidCrc,
  isControl,
  isTransactional,
  magicOf,
  readBatchHeader
} from './batch.ts'
import { ATTRIBUTE, BATCH_HEADER_BYTES, BATCH_OVERHEAD_BYTES, MAGIC_V2, RECORD_BYTES_MIN } from './layout.ts'

export interface ProduceLimits {
  /** The topic's max.message.bytes, which limits the size of one batch. */
  readonly batchBytesMax: number
  /** The version of the Produce request. Defaults to the latest version. zstd requires version 7 or later (KIP-110). */
  readonly apiVersion?: number
}

/** An error in one record, identified by its index in the batch (KIP-467). */
export interface RecordError {
  readonly batchIndex: number
  readonly message: string
}

/** The reason for rejecting a batch, as an error code and an error_message for the response. */
export interface RecordsFault {
  readonly code: ErrorCode
  readonly message: string
  /** The offending records, if they are known. */
  readonly recordErrors?: readonly RecordError[]
}

type Checked = Result<BatchHeader, RecordsFault>

const ZSTD_VERSION_MIN = 7

/**
 * Checks that a client sent exactly one batch for a partition, and that the batch has a valid header and a matching
 * CRC. `prepareBatch` checks the records.
 */
export function validateProduceBatch(records: Buffer | null, limits: ProduceLimits): Checked {
  if (records === null || records.length === 0) {
    return refuse(ErrorCode.INVALID_RECORD, 'There is no record batch for the partition.')
  }
  const shape = checkShape(records, limits.batchBytesMax)
  if (shape) return err(shape)
  if (!hasValidCrc(records)) return refuse(ErrorCode.CORRUPT_MESSAGE, 'The record batch does not match its CRC.')
  const header = readBatchHeader(records)
  const fault =
    checkCount(header) ?? checkAttributes(header, limits) ?? checkProducer(header) ?? checkTimestamps(header)
  return fault ? err(fault) : ok(header)
}

function checkShape(records: Buffer, batchBytesMax: number): RecordsFault | undefined {
  const { length } = records
  if (length > 16 && magicOf(records) !== MAGIC_V2) {
    return invalid(`The records have magic ${magicOf(records)}; only magic 2 is accepted.`)
  }
  if (length < BATCH_HEADER_BYTES) {
    return invalid(`The record batch is truncated at ${length} bytes.`)
  }
  const bytes = batchBytesOf(records)
  if (bytes < BATCH_HEADER_BYTES) {
    const message = `The record batch declares a length of ${bytes - BATCH_OVERHEAD_BYTES} bytes, which is less than the size of its header.`
    return { code: ErrorCode.CORRUPT_MESSAGE, message }
  }
  if (bytes > length) return invalid(`The record batch is truncated at ${length} of ${bytes} bytes.`)
  if (bytes < length) return invalid('Only one record batch is allowed for each partition.')
  if (bytes > batchBytesMax) {
    const message = `The record batch has ${bytes} bytes; the topic's max.message.bytes is ${batchBytesMax}.`
    return { code: ErrorCode.MESSAGE_TOO_LARGE, message }
  }
  return undefined
}

function checkCount(header: BatchHeader): RecordsFault | undefined {
  const { count, baseOffset, lastOffset, sizeBytes, attributes } = header
  if (baseOffset !== 0)
    return invalid(`The base offset is ${baseOffset}; producers must send 0, because the broker assigns offsets.`)
  if (count <= 0) return invalid(`The record batch declares ${count} records.`)
  if (lastOffset - baseOffset !== count - 1) {
    return invalid(`The record batch declares ${count} records but spans ${lastOffset - baseOffset + 1} offsets.`)
  }
  const compressed = compressionOf(attributes) !== CompressionCodec.NONE
  if (!compressed && count * RECORD_BYTES_MIN > sizeBytes - BATCH_HEADER_BYTES) {
    return invalid(`The record batch declares ${count} records, more than can fit in its size.`)
  }
  return undefined
}

function checkAttributes({ attributes }: BatchHeader, { apiVersion }: ProduceLimits): RecordsFault | undefined {
  if (isControl(attributes)) return invalid('Clients may not write control records.')
  if (attributes & ATTRIBUTE.DELETE_HORIZON) return invalid('Clients may not set a delete horizon.')
  if (hasLogAppendTime(attributes)) {
    return { code: ErrorCode.INVALID_TIMESTAMP, message: 'Clients may not set the timestamp type LogAppendTime.' }
  }
  const codec = compressionOf(attributes)
  if (!isCompressionCodec(codec)) {
    return { code: ErrorCode.UNSUPPORTED_COMPRESSION_TYPE, message: `Unknown compression type ${codec}.` }
  }
  if (codec === CompressionCodec.ZSTD && apiVersion !== undefined && apiVersion < ZSTD_VERSION_MIN) {
    const message = `Produce version ${apiVersion} does not support zstd. Use version ${ZSTD_VERSION_MIN} or later.`
    return { code: ErrorCode.UNSUPPORTED_COMPRESSION_TYPE, message }
  }
  return undefined
}

function checkProducer(header: BatchHeader): RecordsFault | undefined {
  const { producerId, producerEpoch, baseSequence, attributes } = header
  if (!Number.isSafeInteger(producerId)) return invalid('The producer id is out of range.')
  if (producerId < 0) {
    return isTransactional(attributes) ? invalid('A transactional batch must have a producer id.') : undefined
  }
  if (producerEpoch < 0 || baseSequence < 0) {
    return invalid(`Producer ${producerId} sent epoch ${producerEpoch} and sequence ${baseSequence}.`)
  }
  return undefined
}

function checkTimestamps({ baseTimestamp, maxTimestamp }: BatchHeader): RecordsFault | undefined {
  if (Number.isSafeInteger(baseTimestamp) && Number.isSafeInteger(maxTimestamp)) return undefined
  return { code: ErrorCode.INVALID_TIMESTAMP, message: 'A timestamp is beyond 2^53 ms.' }
}

const invalid = (message: string): RecordsFault => ({ code: ErrorCode.INVALID_RECORD, message })
const refuse = (code: ErrorCode, message: string): Checked => err({ code, message })
