import { err, type Result } from '@gregor/base'
import { defaultTopicConfig } from '@gregor/config'
import {
  type BatchHeader,
  type BatchRules,
  CompressionCodec,
  compressionOf,
  ErrorCode,
  prepareBatch
} from '@gregor/protocol'
import { compressionOfLog, isCompacted, type LogConfig, usesLogAppendTime } from '../log-config.ts'
import type { AppendRefusal } from '../types.ts'

/** Decoding this many bytes of records takes a few milliseconds. */
const QUICK_BYTES_MAX = 256 * 1024

/**
 * Returns the per-record work that the log config requires, if any. This can mean checking the keys in a compacted log,
 * recompressing the records, checking their decompressed size, or checking their timestamps if the header alone cannot
 * prove that they are valid. Most topics need no such work, so their records are never decoded.
 */
export function batchRules(header: BatchHeader, config: LogConfig, wallMs: number): BatchRules | undefined {
  const needsKeys = isCompacted(config)
  const compression = compressionOfLog(config)
  const stampsTime = usesLogAppendTime(config)
  const isStoredAs = compression === undefined || compression.codec === compressionOf(header.attributes)
  const recordBytesMax = decompressedLimit(header, config)
  const isPlain = !needsKeys && isStoredAs && recordBytesMax === undefined
  if (isPlain && (stampsTime || isTimely(header, config, wallMs))) return undefined
  const beforeMaxMs = config['message.timestamp.before.max.ms']
  const afterMaxMs = config['message.timestamp.after.max.ms']
  const timestamps = stampsTime ? undefined : { nowMs: wallMs, beforeMaxMs, afterMaxMs }
  return { needsKeys, timestamps, compression, recordBytesMax }
}

const NO_LIMIT = defaultTopicConfig['max.decompressed.message.bytes']

/** As in Kafka, the limit applies only to batches that arrive compressed. */
function decompressedLimit(header: BatchHeader, config: LogConfig): number | undefined {
  const limit = config['max.decompressed.message.bytes']
  return limit === NO_LIMIT || compressionOf(header.attributes) === CompressionCodec.NONE ? undefined : limit
}

/** Whether the header alone proves that all records satisfy message.timestamp.{before,after}.max.ms. */
function isTimely({ baseTimestamp, maxTimestamp, count }: BatchHeader, config: LogConfig, wallMs: number): boolean {
  // Older versions of Sarama leave the max timestamp unset. Like Kafka, the broker then computes it from the records,
  // because retention and lookups by time depend on it.
  if (maxTimestamp < baseTimestamp) return false
  // The header has the first record's timestamp, but another record may have an earlier one.
  const earliest = count === 1 ? baseTimestamp : 0
  return (
    wallMs - earliest <= config['message.timestamp.before.max.ms'] &&
    maxTimestamp - wallMs <= config['message.timestamp.after.max.ms']
  )
}

/**
 * Prepares a small batch synchronously. Preparing a large batch would block the event loop, so for a large batch the
 * function returns an error that carries `rules`. The caller then prepares that batch in another thread.
 */
export function prepareQuickly(records: Buffer, header: BatchHeader, rules: BatchRules): Result<Buffer, AppendRefusal> {
  const { compression } = rules
  const recompresses = compression !== undefined && compression.codec !== compressionOf(header.attributes)
  if (!recompresses && header.sizeBytes <= QUICK_BYTES_MAX) {
    const prepared = prepareBatch(records, rules, QUICK_BYTES_MAX)
    if (prepared.ok || prepared.error.code !== ErrorCode.MESSAGE_TOO_LARGE) return prepared
  }
  const message = 'the batch must be inspected before it is appended; try again'
  return err({ code: ErrorCode.KAFKA_STORAGE_ERROR, message, rules })
}
