import type { Clock, FileSystem, Logger, Metrics, Random, Scheduler } from '@gregor/base'
import type { BrokerConfigValues } from '@gregor/config'
import { type OpenCompactionPass, openPassHere } from './compact/compaction-pass.ts'
import type { DirectoryLocks } from './dirs/locks.ts'
import type { DirectorySurvey } from './files/surveyed-files.ts'
import type { CleanerSettings } from './types.ts'

/** The broker configs that the logs read. */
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
  /** `log.dirs`: absolute paths. They are created when they do not exist. */
  readonly directories: readonly string[]
  /** `metadata.log.dir`: without the disk of the metadata log the process cannot go on. Default: the first of `directories`. */
  readonly metadataDirectory?: string
  /** Called when the log dir of the metadata log has failed, or the last one of all: the process must end. */
  readonly onFailure?: (error: Error) => void
  readonly fileSystem: FileSystem
  readonly locks: DirectoryLocks
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly random: Random
  readonly logger: Logger
  readonly metrics: Metrics
  /** Logs of one log dir that are written and synced at the same time. */
  readonly flushConcurrencyMax?: number
  /** Files of logs that are open at the same time. */
  readonly openFilesMax?: number
  /** Operations on the files of one log dir that run at the same time. */
  readonly fileOperationsMax?: number
  readonly fileIdleMs?: number
  /** Memory for the newest batches of one log, and of all logs. */
  readonly cacheBytesMaxPerLog?: number
  readonly cacheBytesMax?: number
  /** Memory for loaded indexes of all logs. */
  readonly indexBytesMax?: number
  /** Bytes of all logs that may wait for the disk before leaders refuse appends. */
  readonly unwrittenBytesMax?: number
  /**
   * Bytes of a log between two recovery marks, which is roughly what a start after a crash must check of it at most.
   */
  readonly recoveryMarkBytes?: number
  /** The same limit for all logs together. */
  readonly recoveryBytesMax?: number
  /** Runs compaction passes. Default: in this thread. */
  readonly openCompactionPass?: OpenCompactionPass
  /** Reads the folders of many logs before they are opened. Default: each file is read when it is needed. */
  readonly directorySurvey?: DirectorySurvey
  /** Pause before the first search for damage, and between two of them. */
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
  recoveryMarkBytes: 64 * MEBIBYTE,
  recoveryBytesMax: 256 * MEBIBYTE,
  openCompactionPass: openPassHere,
  scrubDelayMs: 10_000,
  scrubPauseMs: 86_400_000
}

/** The options, with the limits that no config changes. */
export type LogSettings = LogManagerOptions & typeof DEFAULTS

export function withDefaults(options: LogManagerOptions): LogSettings {
  return { ...DEFAULTS, ...options }
}
