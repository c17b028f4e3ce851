import { type BatchHeader, type BatchRules, CompressionCodec, compressionOf } from '@gregor/protocol'
import { compressionOfLog, isCompacted, type LogConfig, usesLogAppendTime } from '../log-config.ts'

/** Returns what the log config requires of a client's records, in addition to being well-formed. */
export function batchRules(header: BatchHeader, config: LogConfig, wallMs: number): BatchRules {
  const beforeMaxMs = config['message.timestamp.before.max.ms']
  const afterMaxMs = config['message.timestamp.after.max.ms']
  const isCompressed = compressionOf(header.attributes) !== CompressionCodec.NONE
  return {
    needsKeys: isCompacted(config),
    timestamps: usesLogAppendTime(config) ? undefined : { nowMs: wallMs, beforeMaxMs, afterMaxMs },
    compression: compressionOfLog(config),
    // As in Kafka, the limit applies only to batches that arrive compressed.
    recordBytesMax: isCompressed ? config['max.decompressed.message.bytes'] : undefined
  }
}
