export { type FileOperation, wrapFileSystem } from './files/wrap-files.ts'
export { type ScanEnd, scanBatches } from './segment/batch-scan.ts'
export { type ClaimedDirectories, claimDirectories, type ClaimDirectoriesOptions } from './dirs/claim-directories.ts'
export {
  CorruptLogError,
  DirectoryLockedError,
  IncompleteLogError,
  LogDirOfflineError,
  LogUnusableError,
  OffsetOutOfRangeError
} from './errors.ts'
export {
  formatCleanShutdown,
  formatOffsetCheckpoint,
  parseCleanShutdown,
  parseEpochCheckpoint,
  parseOffsetCheckpoint,
  parsePartitionMetadata
} from './checkpoint.ts'
export { forEachBounded } from './concurrency.ts'
export { makeOwnCopy, syncPath } from './io/own-copy.ts'
export { FilePool } from './files/file-pool.ts'
export { isDiskFailure } from './files/log-dir-watch.ts'
export { nodeFileSystem } from './io/node-file-system.ts'
export { alignedBufferBytes, useAlignedArenas } from './io/aligned-arena.ts'
export { tuneThreadsForBulkWrites } from './io/bulk-writes.ts'
export { limitSocketBuffers } from './io/socket-buffers.ts'
export { releaseFreeMemory } from './io/release-free-memory.ts'
export { nodeDirectoryLocks } from './io/node-directory-locks.ts'
export {
  BROKERS_DIRECTORY,
  CLEAN_SHUTDOWN_FILE,
  CLEANER_OFFSET_FILE,
  HIGH_WATERMARK_FILE,
  LEADER_EPOCH_FILE,
  LOCK_FILE,
  LOG_START_FILE,
  LOG_SUFFIX,
  OFFSET_INDEX_SUFFIX,
  offsetFileName,
  parseOffsetFileName,
  parsePartitionDirectory,
  PARTITION_METADATA_FILE,
  RECOVERY_POINT_FILE,
  SNAPSHOT_SUFFIX,
  SWAP_SUFFIX,
  TIME_INDEX_SUFFIX,
  TRANSACTION_INDEX_SUFFIX
} from './layout.ts'
export { surveyBy } from './files/survey-directories.ts'
export type { DirectorySurvey, SurveyedFile, SurveyedDirectory } from './files/surveyed-files.ts'
export { type DirectoryLock, type DirectoryLocks, noDirectoryLocks } from './dirs/locks.ts'
export {
  type CleanedBatches,
  CompactionPass,
  type DamagedAt,
  type OpenCompactionPass,
  type PassOptions
} from './compact/compaction-pass.ts'
export { epochAt } from './leader-epoch-cache.ts'
export { isCompacted, isTiered, localRetention, type LogConfig } from './log-config.ts'
export { openLogManager } from './log-manager.ts'
export {
  type CrashOptions,
  type MemoryFileSystem,
  memoryFileSystem,
  type MemoryFileSystemOptions
} from './files/memory-file-system.ts'
export { logMetrics } from './metrics.ts'
export { OFFSET_INDEX_ENTRY_BYTES, readOffsetEntry } from './index/offset-index.ts'
export { decodeProducerSnapshot, encodeProducerSnapshot } from './producers/producer-snapshot.ts'
export { readTimeEntry, TIME_INDEX_ENTRY_BYTES } from './index/time-index.ts'
export type { LogManagerOptions } from './settings.ts'
export type * from './types.ts'
export type * from './tier/types.ts'
export { Throttler } from './compact/throttler.ts'
export { firstRecord } from './read/find-timestamp.ts'
export { countDeletable } from './remove/retention.ts'
export { formatMirrorHistory, type MirrorHistory, parseMirrorHistory, type Term } from './mirror/history.ts'
