import { LogCleaner } from '../compact/log-cleaner.ts'
import { forEachBounded } from '../concurrency.ts'
import { isCompacted } from '../log-config.ts'
import type { LogServices } from '../log-state.ts'
import { logMetrics } from '../metrics.ts'
import type { FilePartitionLog } from '../partition-log.ts'
import { Scrubber } from '../scrub/scrubber.ts'
import type { LogSettings } from '../settings.ts'
import type { DiskSpaceState } from '../types.ts'
import type { DiskSpace } from './disk-space.ts'

/** How often the free space is measured. Heavy writes to a nearly full disk trigger additional measurements. */
const DISK_SPACE_CHECK_MS = 1000

/** How often retention runs while disk space is low. An operator may have just shortened the retention period. */
const LOW_SPACE_RETENTION_MS = 10_000

const RETENTION_CONCURRENCY = 16

interface MaintainedDir {
  readonly diskSpace: DiskSpace
  readonly logs: readonly FilePartitionLog[]
  removeDeletedNow(): void
  runInBackground(work: () => Promise<void>): void
}

export interface MaintenanceContext {
  readonly settings: LogSettings
  readonly services: LogServices
}

/** Runs retention, compaction and scrubbing for a log dir, based on the log configs and the free disk space. */
export class LogDirMaintenance {
  readonly #dir: MaintainedDir
  readonly #context: MaintenanceContext
  readonly cleaner: LogCleaner
  #scrubber: Scrubber | undefined
  /** The last time that retention was triggered by low disk space. */
  #retainedMs = -Infinity
  #isRetaining = false
  #notifiedSpace: DiskSpaceState = 'enough'

  constructor(dir: MaintainedDir, context: MaintenanceContext) {
    const { settings } = context
    this.#dir = dir
    this.#context = context
    this.cleaner = new LogCleaner({ ...settings, dirs: settings.directories.length })
  }

  /** `repeat` runs a task periodically while the dir is online. */
  start(repeat: (everyMs: number, work: () => Promise<unknown>) => void): void {
    repeat(this.#context.settings['log.retention.check.interval.ms'], () => this.#applyRetention())
    repeat(DISK_SPACE_CHECK_MS, () => this.#checkDiskSpace())
    this.#scrubber = this.#createScrubber()
  }

  /** The active segment is never compacted, so the cleaner is notified only if the log has another segment. */
  noteCleanable(log: FilePartitionLog): void {
    if (isCompacted(log.config) && log.segmentCount > 1) this.cleaner.note(log.toCompact())
  }

  /** Resolves when the cleaner and the scrubber have stopped using files. */
  async close(): Promise<void> {
    await Promise.all([this.cleaner.close(), this.#scrubber?.close()])
  }

  async #applyRetention(): Promise<void> {
    await forEachBounded(this.#dir.logs, RETENTION_CONCURRENCY, (log) => log.applyRetention())
    for (const log of this.#dir.logs) this.noteCleanable(log)
  }

  /** Applies retention as soon as disk space runs low, and then at short intervals until space is available again. */
  async #checkDiskSpace(): Promise<void> {
    const { diskSpace } = this.#dir
    await diskSpace.measure()
    const { room } = diskSpace
    if (room !== this.#notifiedSpace) for (const log of this.#dir.logs) log.diskSpaceChanged()
    this.#notifiedSpace = room
    if (diskSpace.isShort) this.#dir.removeDeletedNow()
    const nowMs = this.#context.services.clock.monotonicMs()
    if (!diskSpace.isShort) this.#retainedMs = -Infinity
    else if (!this.#isRetaining && nowMs - this.#retainedMs >= LOW_SPACE_RETENTION_MS) {
      this.#retainedMs = nowMs
      this.#isRetaining = true
      // A run that checks stored batches can take long, and writes must resume as soon as it has freed enough space.
      this.#dir.runInBackground(() => this.#applyRetention().finally(() => (this.#isRetaining = false)))
    }
  }

  #createScrubber(): Scrubber {
    const { scheduler, random, logger } = this.#context.services
    const { settings } = this.#context
    const { metrics, scrubDelayMs, scrubPauseMs } = settings
    return new Scrubber({
      logs: () => this.#dir.logs,
      scheduler,
      random,
      logger,
      bytesPerSecond: settings['log.scrub.bytes.per.second'],
      delayMs: scrubDelayMs,
      pauseMs: scrubPauseMs,
      scrubbedBytes: metrics.counter(logMetrics.scrubbedBytes)
    })
  }
}
