import type { BrokerConfigValues, TopicConfigValues } from '@gregor/config'
import { type BatchCompression, CompressionCodec } from '@gregor/protocol'

/** The config of a log: its topic's config, plus the broker's expiration time for idle producers. */
export type LogConfig = TopicConfigValues & Pick<BrokerConfigValues, 'producer.id.expiration.ms'>

export const isCompacted = (config: Pick<LogConfig, 'cleanup.policy'>): boolean =>
  config['cleanup.policy'].includes('compact')

/** Whether the oldest records may exist only in tiered storage (KIP-405). */
export const isTiered = (config: Pick<LogConfig, 'remote.storage.enable'>): boolean => config['remote.storage.enable']

export type Retention = Pick<LogConfig, 'cleanup.policy' | 'retention.ms' | 'retention.bytes'>

/** How long a tiered log keeps its local segments. */
export function localRetention(config: LogConfig): Retention {
  const limit = (unit: 'ms' | 'bytes'): number => {
    const local = config[`local.retention.${unit}`]
    if (local !== AS_RETENTION && !config['remote.log.copy.disable']) return local
    return config['cleanup.policy'].includes('delete') ? config[`retention.${unit}`] : -1
  }
  return { 'cleanup.policy': ['delete'], 'retention.ms': limit('ms'), 'retention.bytes': limit('bytes') }
}

const AS_RETENTION = -2

export const usesLogAppendTime = (config: LogConfig): boolean => config['message.timestamp.type'] === 'LogAppendTime'

/** Returns the compression for stored batches, or undefined to keep the producer's compression. */
export function compressionOfLog(config: LogConfig): BatchCompression | undefined {
  switch (config['compression.type']) {
    case 'producer':
      return undefined
    case 'gzip':
      return { codec: CompressionCodec.GZIP, level: config['compression.gzip.level'] }
    case 'lz4':
      return { codec: CompressionCodec.LZ4, level: config['compression.lz4.level'] }
    case 'zstd':
      return { codec: CompressionCodec.ZSTD, level: config['compression.zstd.level'] }
    case 'snappy':
      return { codec: CompressionCodec.SNAPPY, level: undefined }
    default:
      return { codec: CompressionCodec.NONE, level: undefined }
  }
}
