import type { Clock, FileSystem, Logger, Metrics, Random, Scheduler } from '@gregor/base'
import type { BrokerConfigValues } from '@gregor/config'
import { UNPACKED_BYTES_MAX } from '@gregor/protocol'
import { type OpenCompactionPass, openPassHere } from './compact/compaction-pass.ts'
import type { DirectoryLocks } from './dirs/locks.ts'
import type { DirectorySurvey } from './files/surveyed-files.ts'
import type { CleanerSettings } from './types.ts'

type LogManagerConfig = Pick<
  BrokerConfigValues,
  | 'log.cleaner.enable'
  | 'log.dir.reserved.bytes'
  | 'log.flush.offset.checkpoint.interval.ms'
  | 'log.journal.file.bytes'
  | 'log.journal.partitions.min'
  | 'log.retention.check.interval.ms'
  | 'log.scrub.bytes.per.second'
  | 'metrics.partitions.max'
  | 'replica.high.watermark.checkpoint.interval.ms'
>

export interface LogManagerOptions extends LogManagerConfig, CleanerSettings {
  /** `log.dirs` as absolute paths. Missing directories are created. */
  readonly directories: readonly string[]
  /** `metadata.log.dir`. The process must stop if this disk fails. Defaults to the first of `directories`. */
  readonly metadataDirectory?: string
  /** Called when the metadata log's dir fails, or when the last online log dir fails. The process must then stop. */
  readonly onFailure?: (error: Error) => void
  readonly fileSystem: FileSystem
  readonly locks: DirectoryLocks
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logger: Logger
  readonly metrics: Metrics
  /** Maximum number of logs per log dir that are written and synced concurrently. */
  readonly flushConcurrencyMax?: number
  readonly openFilesMax?: number
  /** Maximum number of concurrent file operations per log dir. */
  readonly fileOperationsMax?: number
  readonly fileIdleMs?: number
  /** Memory limits for the tail cache, per log and in total. */
  readonly cacheBytesMaxPerLog?: number
  readonly cacheBytesMax?: number
  /** Memory limit for the loaded indexes of all logs. */
  readonly indexBytesMax?: number
  /** Limits the unwritten bytes, and is split evenly between the log dirs. Beyond that, leaders reject appends. */
  readonly unwrittenBytesMax?: number
  /** The decompressed size up to which compaction reads a batch. It must cover what producers may send. */
  readonly unpackedBytesMax?: number
  /** Whether coordinators write to the topic. Its followers may then use as much of the disk reserve as its leaders. */
  readonly isInternalTopic?: (topic: string) => boolean
  /** The distance in bytes between a log's recovery marks. Crash recovery checks at most about this much per log. */
  readonly recoveryMarkBytes?: number
  /** Maximum number of bytes that crash recovery must check across all logs. */
  readonly recoveryBytesMax?: number
  /** Runs compaction passes. By default they run on the current thread. */
  readonly openCompactionPass?: OpenCompactionPass
  /** Prefetches log directories before the logs are opened. By default each file is read on demand. */
  readonly directorySurvey?: DirectorySurvey
  /** The delay before the first scrub and between later scrubs. */
  readonly scrubDelayMs?: number
  readonly scrubPauseMs?: number
}

const MEBIBYTE = 1024 * 1024
const DEFAULTS = {
  flushConcurrencyMax: 8,
  openFilesMax: 1024,
  fileOperationsMax: 8,
  fileIdleMs: 30_000,
  cacheBytesMaxPerLog: MEBIBYTE,
  cacheBytesMax: 64 * MEBIBYTE,
  indexBytesMax: 32 * MEBIBYTE,
  unwrittenBytesMax: 256 * MEBIBYTE,
  unpackedBytesMax: UNPACKED_BYTES_MAX,
  isInternalTopic: (_topic: string): boolean => false,
  recoveryMarkBytes: 64 * MEBIBYTE,
  recoveryBytesMax: 256 * MEBIBYTE,
  openCompactionPass: openPassHere,
  scrubDelayMs: 10_000,
  scrubPauseMs: 86_400_000
}

/** The options, plus the limits that are not configurable. */
export type LogSettings = LogManagerOptions & typeof DEFAULTS

export function withDefaults(options: LogManagerOptions): LogSettings {
  return { ...DEFAULTS, ...options }
}
