import { basename, join } from 'node:path'
import {
  asError,
  type Histogram,
  invariant,
  type Offset,
  PartitionIndex,
  randomUuid,
  type Summary,
  TopicId
} from '@gregor/base'
import { formatCleanShutdown, formatPartitionMetadata } from '../checkpoint.ts'
import { forEachBounded, Mutex, withinMs } from '../concurrency.ts'
import { CorruptLogError, type LogDirOfflineError } from '../errors.ts'
import type { CaseAliases } from '../files/case-aliases.ts'
import type { LogDirWatch } from '../files/log-dir-watch.ts'
import type { SurveyedFiles } from '../files/surveyed-files.ts'
import { FlushScheduler } from '../flush/flush-scheduler.ts'
import { Journal } from '../journal/journal.ts'
import { removeJournal } from '../journal/replay.ts'
import {
  CLEAN_SHUTDOWN_FILE,
  deletedDirectory,
  futureDirectory,
  isDeletedDirectory,
  parsePartitionDirectory,
  PARTITION_METADATA_FILE,
  strayDirectory
} from '../layout.ts'
import type { LogConfig } from '../log-config.ts'
import type { LogState } from '../log-state.ts'
import { logMetrics } from '../metrics.ts'
import { FilePartitionLog, type LogHost } from '../partition-log.ts'
import { loadLog, type LoadOptions } from '../recover/load-log.ts'
import type { LogDirDescription, LogIdentity, StrayLog } from '../types.ts'
import { BackgroundWork } from './background-work.ts'
import type { DiskSpace } from './disk-space.ts'
import type { DirectoryLock } from './locks.ts'
import { LogDirCheckpoints, type SavedOffsets } from './log-dir-checkpoints.ts'
import { LogDirMaintenance, type MaintenanceContext } from './log-dir-maintenance.ts'
import { MissingLogs } from './missing-logs.ts'
import { StrayLogs } from './stray-logs.ts'

/** How long to wait for a disk to respond to a query. The timeout is needed because the disk may hang. */
const DESCRIBE_MS = 1000

/** How often the broker checks whether an operator has removed stray directories. */
const STRAY_CHECK_MS = 30_000

const CLOSE_CONCURRENCY = 16

/** Number of logs that may write journaled data to their own files concurrently. */
const WRITERS_BEHIND = 2
/**
 * Journaled data stays in memory for `BEHIND_MS` or until `BEHIND_BYTES` are pending, so that file writes are large.
 * Both limits are multiplied by `behindFactor`, which grows with the number of logs because each log needs a separate
 * write.
 */
const behindFactor = (logs: number): number => Math.min(4, Math.max(1, Math.floor(logs / 32)))
export const BEHIND_MS = 500
const BEHIND_BYTES = 4 * 1024 * 1024
/** The delay before deleted records are purged from the journal. Purges are batched because they sync many logs. */
const PURGE_DELAY_MS = 30_000

/** Shared by all log dirs of a broker. */
export interface LogDirContext extends MaintenanceContext {
  readonly aliases: CaseAliases
  readonly surveyed: SurveyedFiles
  readonly watch: LogDirWatch
}

/** The target directory of an unfinished move from another log dir. */
export interface FutureDirectory {
  readonly path: string
  /** Undefined if the move had only just started. */
  readonly topicId: string | undefined
}

/** A locked log dir as found at startup. */
export interface FoundLogDir {
  readonly path: string
  readonly lock: DirectoryLock
  readonly diskSpace: DiskSpace
  /** True if no broker has ever written to the dir. */
  readonly isEmpty: boolean
  /** The broker epoch at the last clean shutdown, or undefined if the shutdown was unclean. */
  readonly cleanEpoch: number | undefined
  /** Maps the directory name of each partition in this log dir to its topic id, or to undefined if that is unknown. */
  readonly unopened: Map<string, string | undefined>
  readonly futures: ReadonlyMap<string, FutureDirectory>
  readonly saved: Map<string, SavedOffsets>
  /** Whether the high watermark checkpoint exists. */
  readonly hasCheckpoint: boolean
}

/** A log to open. `name` is the name of its directory. */
export interface LogToOpen {
  readonly name: string
  readonly identity: LogIdentity
  readonly config: LogConfig
  readonly mustBeComplete: boolean
  readonly hasOtherReplicas: boolean
}

/** Manages the logs, checkpoints and journal of one log dir. A hung disk does not block the other log dirs. */
export class LogDir implements LogHost {
  readonly path: string
  readonly lock: DirectoryLock
  readonly diskSpace: DiskSpace
  readonly cleanEpoch: number | undefined
  /**
   * The replica moves into this log dir that were unfinished when the broker last stopped, keyed by partition directory
   * name.
   */
  readonly futures: Map<string, FutureDirectory>
  readonly flusher: FlushScheduler
  readonly journal: Journal
  readonly writer: FlushScheduler
  readonly maintenance: LogDirMaintenance
  readonly missing: MissingLogs
  readonly strays: StrayLogs
  readonly #context: LogDirContext
  readonly #background: BackgroundWork
  readonly #checkpoints: LogDirCheckpoints
  #awaitsPurge = false
  /** Partitions that were found at startup and have not been opened since. */
  readonly #unopened: Map<string, string | undefined>
  /** Unopened partitions whose directories have no topic id. */
  readonly #unidentified: Set<string>
  readonly #removing = new Mutex()
  /** Logs that are about to be created here. They are counted so that concurrent creations spread across the dirs. */
  readonly #expected = new Set<string>()
  /** The open logs, by partition directory name. */
  readonly #logs = new Map<string, FilePartitionLog>()
  readonly #epochsToSave = new Set<FilePartitionLog>()
  #savingEpochs = false
  readonly #flushSeconds: Histogram
  readonly #flushTime: Summary

  constructor(found: FoundLogDir, context: LogDirContext) {
    const { path, lock, diskSpace, cleanEpoch, unopened, saved } = found
    const { settings, services } = context
    const { fileSystem, scheduler } = services
    this.path = path
    this.lock = lock
    this.diskSpace = diskSpace
    this.cleanEpoch = cleanEpoch
    this.futures = new Map(found.futures)
    this.#context = context
    this.#background = new BackgroundWork(settings)
    this.#unopened = unopened
    this.#unidentified = new Set(Array.from(unopened.keys()).filter((name) => unopened.get(name) === undefined))
    this.#checkpoints = new LogDirCheckpoints({ fileSystem, path, logs: this.#logs, saved })
    this.missing = new MissingLogs(this.#checkpoints, found)
    this.strays = new StrayLogs(fileSystem, path)
    this.journal = this.#createJournal()
    this.flusher = new FlushScheduler({
      scheduler,
      concurrencyMax: settings.flushConcurrencyMax,
      journalLogsMin: settings['log.journal.partitions.min'] || Infinity
    })
    const urgentBytesMax = context.services.unwrittenBytesMax / 4
    this.writer = new FlushScheduler({
      scheduler,
      concurrencyMax: WRITERS_BEHIND,
      delay: {
        ms: (logs) => BEHIND_MS * behindFactor(logs),
        isUrgent: (logs) => diskSpace.unwrittenBytes >= Math.min(BEHIND_BYTES * behindFactor(logs), urgentBytesMax)
      }
    })
    this.maintenance = new LogDirMaintenance(this, context)
    this.#flushSeconds = settings.metrics.histogram(logMetrics.flushSeconds)
    this.#flushTime = settings.metrics.summary(logMetrics.flushTime)
  }

  start(): void {
    const { settings } = this.#context
    const repeat = (everyMs: number, work: () => Promise<unknown>): void =>
      this.#background.repeat(everyMs, async () => {
        if (this.failure === undefined) await work()
      })
    repeat(settings['replica.high.watermark.checkpoint.interval.ms'], async () => {
      if (this.#checkpoints.highWatermarksChanged) await this.#checkpoints.saveHighWatermarks()
    })
    repeat(settings['log.flush.offset.checkpoint.interval.ms'], async () => {
      if (this.#checkpoints.recoveryPointsChanged) await this.#checkpoints.saveRecoveryPoints()
    })
    repeat(STRAY_CHECK_MS, () => this.strays.refresh())
    this.maintenance.start(repeat)
    this.#background.run(() => this.#handleLeftovers())
  }

  runInBackground(work: () => Promise<void>): void {
    this.#background.run(work)
  }

  /** The reason why the dir is offline, or undefined if it is online. */
  get failure(): LogDirOfflineError | undefined {
    return this.#context.watch.failureOf(this.path)
  }

  get logs(): FilePartitionLog[] {
    return [...this.#logs.values()]
  }

  /** The directory names of all partitions, open or not. */
  get names(): string[] {
    return [...this.#logs.keys(), ...this.#unopened.keys()]
  }

  /** Number of partitions, including unopened ones and ones that are about to be created. */
  get partitionCount(): number {
    return this.#logs.size + this.#unopened.size + this.#expected.size
  }

  /** Lists the partitions that were found at startup with a topic id but have not been opened yet. */
  get unopened(): LogIdentity[] {
    const identities: LogIdentity[] = []
    for (const [name, topicId] of this.#unopened) {
      const parsed = parsePartitionDirectory(name)
      if (topicId === undefined || parsed === undefined) continue
      identities.push({ topicId: TopicId(topicId), topic: parsed.topic, partition: PartitionIndex(parsed.partition) })
    }
    return identities
  }

  /** Names of the partition directories that have no topic id. */
  get unidentified(): string[] {
    return [...this.#unidentified]
  }

  has(name: string): boolean {
    return this.#logs.has(name) || this.#unopened.has(name)
  }

  logOf(name: string): FilePartitionLog | undefined {
    return this.#logs.get(name)
  }

  /** Returns the topic id of a partition directory, or undefined if the directory is missing or has no topic id. */
  topicIdOf(name: string): string | undefined {
    return this.#logs.get(name)?.identity.topicId ?? this.#unopened.get(name)
  }

  /**
   * If an earlier topic with the same name left a directory behind, renames that directory. It is kept in case the
   * earlier topic was deleted by mistake.
   */
  async setAsideSameName(name: string, identity: LogIdentity): Promise<void> {
    const topicId = this.topicIdOf(name)
    if (topicId === undefined || topicId === identity.topicId) return
    invariant(!this.#logs.has(name), 'a topic must be deleted before a new topic with the same name is opened', {
      name
    })
    this.#context.services.logger.warn(
      { folder: this.path, partition: name, topicId, wanted: identity.topicId },
      'renaming a directory that was left behind by a deleted topic with the same name'
    )
    await this.setAside(name, { suffix: strayDirectory, delayMs: undefined })
  }

  /** Announces that `load` will be called for this log. */
  expect(name: string): void {
    if (!this.has(name)) this.#expected.add(name)
  }

  /** Loads a log, or creates it if it does not exist. After a crash, the tail of the log is checked first. */
  async load({ name, identity, config, mustBeComplete, hasOtherReplicas }: LogToOpen): Promise<LogState> {
    this.#expected.delete(name)
    const { services, settings, surveyed } = this.#context
    const path = join(this.path, name)
    const known = this.#unopened.has(name)
    if (!known) await this.#makePartitionDirectory(name)
    this.#unopened.set(name, identity.topicId)
    const saved = this.#checkpoints.get(name)
    const options: LoadOptions = {
      identity,
      directory: path,
      diskSpace: this.diskSpace,
      config,
      isNew: !known,
      mustBeComplete,
      hasOtherReplicas,
      checkpoints: this.#checkpoints,
      identified: !this.#unidentified.has(name),
      clean: this.cleanEpoch !== undefined || !known,
      recoveryPoint: saved?.recoveryPoint,
      logStartOffset: saved?.logStartOffset,
      highWatermark: saved?.highWatermark,
      compacted: saved?.cleanedOffset !== undefined,
      // An operator disables the scrubber in order to read the intact records of a damaged log.
      toleratesDamage: !mustBeComplete && settings['log.scrub.bytes.per.second'] === 0
    }
    const read = (): Promise<LogState> => loadLog(services, options)
    const loading = known ? surveyed.during(path, { logs: this.partitionCount }, read) : read()
    const state = await loading.catch((error: unknown) => {
      if (error instanceof CorruptLogError) this.noteDamage()
      throw error
    })
    await this.#checkpoints.lowerTo(name, state.logEndOffset)
    return state
  }

  /** Opens a log that `load` returned. */
  open(name: string, state: LogState): FilePartitionLog {
    const { services } = this.#context
    const log = new FilePartitionLog(state, services, this, this.#checkpoints.get(name)?.cleanedOffset)
    const { failure } = this
    if (failure !== undefined) {
      log.takeOffline(failure)
      throw failure
    }
    this.#forgetUnopened(name)
    this.#logs.set(name, log)
    services.recoveryBudget.note(log)
    this.noteCleanable(log)
    return log
  }

  async #makePartitionDirectory(name: string): Promise<void> {
    this.#unopened.set(name, undefined)
    this.#unidentified.add(name)
    try {
      await this.#context.services.fileSystem.makeDirectory(join(this.path, name))
    } catch (error) {
      this.#forgetUnopened(name)
      throw error
    }
  }

  #forgetUnopened(name: string): void {
    this.#unopened.delete(name)
    this.#unidentified.delete(name)
  }

  /** Deletes a log that is no longer in use. Its directory is renamed immediately and removed after `delayMs`. */
  async delete(name: string, delayMs: number): Promise<void> {
    const log = this.#logs.get(name)
    if (log?.isUnwritten !== true) {
      await this.setAside(name, { suffix: deletedDirectory, delayMs })
      return
    }
    // The empty directory may reappear after a crash, which is harmless.
    await this.#context.services.fileSystem.removeDirectory(log.directory)
    this.release(name)
    await this.#checkpoints.forget(name)
  }

  /** Removes a directory that was found at startup. Does nothing if anything was ever written to the directory. */
  async removeUnwritten(name: string): Promise<void> {
    const { fileSystem } = this.#context.services
    const path = join(this.path, name)
    if (!this.#unidentified.has(name) || (await fileSystem.list(path)).length > 0) return
    await fileSystem.removeDirectory(path)
    this.#forgetUnopened(name)
  }

  /** Stops all work on an open log. */
  async abandon(name: string): Promise<FilePartitionLog | undefined> {
    const log = this.#logs.get(name)
    await log?.abandon()
    return log
  }

  /** Renames a partition directory and drops its checkpoints. With `delayMs`, deletes the directory later. */
  async setAside(
    name: string,
    options: {
      readonly suffix: (name: string, id: string) => string
      readonly delayMs: number | undefined
      /** Called as soon as the new name is durable. */
      readonly onAside?: () => void
    }
  ): Promise<string> {
    const { services } = this.#context
    const { fileSystem, files, random } = services
    const aside = join(this.path, options.suffix(name, randomUuid(random)))
    await files.forgetDirectory(join(this.path, name))
    await fileSystem.rename(join(this.path, name), aside)
    await fileSystem.syncDirectory(this.path)
    const topicId = this.#logs.get(name)?.identity.topicId
    options.onAside?.()
    this.noteStray(aside)
    const { delayMs } = options
    // Schedule the removal first, because the following steps may need the disk space.
    if (delayMs !== undefined) this.#background.postpone(delayMs, () => this.#removeDirectory(aside))
    if (topicId !== undefined) await this.journal.forget({ name, topicId })
    this.noteErased(name)
    // Do this last, because the log must stay registered in this log dir if the rename fails.
    this.release(name)
    this.#forgetUnopened(name)
    await this.#checkpoints.forget(name)
    return aside
  }

  /** Returns the offset up to which a log is compacted, or undefined if compaction never changed it. */
  cleanedOffsetOf(name: string): Offset | undefined {
    return this.#checkpoints.get(name)?.cleanedOffset
  }

  /** Creates the destination directory for a log that is moving here from another log dir. Resolves with its path. */
  async createFuture({ name, topicId }: { readonly name: string; readonly topicId: TopicId }): Promise<string> {
    const { fileSystem, random, impatient } = this.#context.services
    const directory = join(this.path, futureDirectory(name, Buffer.from(random.bytes(16)).toString('hex')))
    impatient.add(directory)
    try {
      await fileSystem.makeDirectory(directory)
      await fileSystem.replaceFile(join(directory, PARTITION_METADATA_FILE), formatPartitionMetadata(topicId))
      return directory
    } catch (error) {
      impatient.delete(directory)
      await fileSystem.removeDirectory(directory).catch(() => undefined)
      throw error
    }
  }

  /** Removes the target directory of a log copy, and anything that `receive` left behind. */
  async removeFuture(directory: string, name: string): Promise<void> {
    const { fileSystem, files } = this.#context.services
    await files.forgetDirectory(directory)
    await fileSystem.removeDirectory(directory)
    if (!this.has(name)) await this.#checkpoints.forget(name)
  }

  /** Durably takes over a log that was copied from another dir. Call `adopt` after the old dir has released the log. */
  async receive(
    name: string,
    copy: { readonly directory: string; readonly topicId: TopicId; readonly offsets: SavedOffsets }
  ): Promise<void> {
    const { fileSystem, files } = this.#context.services
    await this.#checkpoints.put(name, copy.offsets)
    await files.forgetDirectory(copy.directory)
    await fileSystem.rename(copy.directory, join(this.path, name))
    // If the source dir fails after this point, the log can still be opened in this dir.
    this.#unopened.set(name, copy.topicId)
    await fileSystem.syncDirectory(this.path)
  }

  /** Starts serving a log that was open in another dir. */
  adopt(name: string, log: FilePartitionLog): void {
    this.#forgetUnopened(name)
    this.#logs.set(name, log)
    this.#checkpoints.recoveryPointsChanged = this.#checkpoints.highWatermarksChanged = true
    log.scheduleFlush()
    log.diskSpaceChanged()
  }

  /** Releases a log that was set aside or is now served by another dir. */
  release(name: string): void {
    const log = this.#logs.get(name)
    if (log?.compaction !== undefined) this.maintenance.cleaner.forget(log.compaction)
    this.#logs.delete(name)
    this.journal.noteLogRemoved()
  }

  /** Removes one directory at a time, because there may be thousands. Leftovers are removed at the next startup. */
  #removeDirectory(path: string): Promise<void> {
    return this.#removing.run(async () => {
      if (!this.#background.isStopped) await this.#context.services.fileSystem.removeDirectory(path)
    })
  }

  async describe(): Promise<Omit<LogDirDescription, 'futures' | 'isCordoned'>> {
    const { fileSystem, scheduler } = this.#context.services
    const freeBytes = await withinMs(scheduler, DESCRIBE_MS, fileSystem.freeBytes(this.path))
    const size =
      freeBytes === undefined ? undefined : await withinMs(scheduler, DESCRIBE_MS, fileSystem.diskSize(this.path))
    const { path, failure, logs } = this
    const { isShort } = this.diskSpace
    return { path, failure, freeBytes, usedBytes: size?.usedBytes, totalBytes: size?.totalBytes, isShort, logs }
  }

  /** If the disk does not respond in time, returns what was last known. */
  async strayLogs(): Promise<StrayLog[]> {
    await withinMs(this.#context.services.scheduler, DESCRIBE_MS, this.strays.refresh())
    return this.strays.all
  }

  /** Called after a disk failure. Immediately marks all logs as failed, and nothing more is written. */
  takeOffline(failure: LogDirOfflineError): void {
    const { settings, services } = this.#context
    const { logs } = this
    services.logger.error(
      { dir: this.path, logs: logs.length, reason: asError(failure.cause).message },
      'a log dir failed and is offline until the broker restarts: its logs reject appends, and other brokers take over their partitions'
    )
    this.#logs.clear()
    for (const metric of [logMetrics.freeBytes, logMetrics.dirShort])
      settings.metrics.remove(metric, { dir: this.path })
    settings.metrics.remove(logMetrics.cleanerFailures, { logDirectory: this.path })
    this.#background.run(() => this.maintenance.close())
    for (const log of logs) log.takeOffline(failure)
  }

  /** Closes the logs in this dir and unlocks the dir. A hung dir does not prevent other dirs from closing. */
  async close(brokerEpoch: number): Promise<void> {
    this.#background.stop()
    try {
      await this.maintenance.close()
      await forEachBounded(this.logs, CLOSE_CONCURRENCY, (log) => log.close())
      this.writer.stop()
      await this.#background.settled()
      await this.journal.close().catch(() => undefined)
      if (this.failure === undefined) await this.#leaveClean(brokerEpoch)
    } finally {
      // The lock may be gone if the disk has failed.
      await this.lock.release().catch((error: unknown) => {
        if (this.failure === undefined) throw error
      })
    }
  }

  /**
   * Writes the checkpoints and the clean-shutdown marker after the logs are closed. The marker applies to all logs in
   * the dir. It is therefore omitted if any log has failed, or if any log has not been checked since the last crash.
   */
  async #leaveClean(brokerEpoch: number): Promise<void> {
    const { fileSystem, logger } = this.#context.services
    await this.#checkpoints.saveRecoveryPoints()
    // If the checkpoint was removed and no log has been opened since, the next startup must still find it missing.
    if (this.#logs.size > 0) await this.#checkpoints.saveHighWatermarks()
    const unchecked = this.cleanEpoch === undefined ? this.#unopened.size : 0
    const failed = this.logs.filter((log) => !log.closedCleanly).length
    if (unchecked + failed === 0) {
      await removeJournal(fileSystem, this.path)
      await fileSystem.replaceFile(join(this.path, CLEAN_SHUTDOWN_FILE), formatCleanShutdown(brokerEpoch))
    } else logger.warn({ folder: this.path, unchecked, failed }, 'not marked as cleanly shut down')
  }

  noteErased(name: string): void {
    if (this.#awaitsPurge || !this.journal.mayHold(name)) return
    this.#awaitsPurge = true
    this.#background.runAfter(PURGE_DELAY_MS, async () => {
      this.#awaitsPurge = false
      this.journal.purge()
    })
  }

  saveCheckpoints(): Promise<void> {
    return this.#checkpoints.saveRecoveryPoints()
  }

  saveCleanedOffset(log: FilePartitionLog, offset: Offset): Promise<void> {
    return this.#checkpoints.saveCleanedOffset(basename(log.directory), offset)
  }

  lowerCheckpoints(log: FilePartitionLog): Promise<void> {
    return this.#checkpoints.lowerTo(basename(log.directory), log.logEndOffset)
  }

  noteHighWatermark(): void {
    this.#checkpoints.highWatermarksChanged = true
  }

  noteFlush(durationMs: number): void {
    this.#checkpoints.recoveryPointsChanged = true
    this.#flushSeconds.observe(durationMs / 1000)
    this.#flushTime.observe(durationMs)
  }

  noteMark(): void {
    this.#background.run(() => this.#checkpoints.saveRecoveryPoints())
  }

  noteDamage(): void {
    this.#context.settings.metrics.counter(logMetrics.damages).inc()
  }

  noteStray(path: string): void {
    this.strays.note([basename(path)])
  }

  noteCleanable(log: FilePartitionLog): void {
    this.maintenance.noteCleanable(log)
  }

  /** Saves leader epochs one log at a time, so that a failover of many partitions does not delay flushes. */
  noteEpochs(log: FilePartitionLog): void {
    this.#epochsToSave.add(log)
    if (this.#savingEpochs) return
    this.#savingEpochs = true
    this.#background.run(async () => {
      for (const next of this.#epochsToSave) {
        this.#epochsToSave.delete(next)
        await next.saveEpochs()
      }
      this.#savingEpochs = false
    })
  }

  removeLater(paths: readonly string[], delayMs: number): void {
    this.#background.postpone(delayMs, async () => {
      for (const path of paths) await this.#context.services.fileSystem.remove(path)
    })
  }

  /** Removes the deleted files that are waiting for `file.delete.delay.ms`. */
  removeDeletedNow(): void {
    this.#background.runPostponed()
  }

  #createJournal(): Journal {
    const { settings, services } = this.#context
    const { fileSystem, logger } = services
    const commits = settings.metrics.counter(logMetrics.journalCommits)
    const bytesWritten = settings.metrics.counter(logMetrics.journalBytes)
    return new Journal({
      fileSystem,
      logger,
      directory: this.path,
      fileBytesMax: settings['log.journal.file.bytes'],
      repeat: (work) => services.repeat(this.path, work),
      // Unless the dir is offline, a log that is not in the map was deleted or moved, so there is nothing to sync.
      settle: (name) => this.#logs.get(name)?.settle() ?? Promise.resolve(this.failure === undefined),
      onCommit: (bytes, grownBytes) => {
        commits.inc()
        bytesWritten.inc(bytes)
        this.diskSpace.take(grownBytes)
      }
    })
  }

  /** Notes the stray directories of an earlier process, and deletes the directories that it had marked for deletion. */
  async #handleLeftovers(): Promise<void> {
    const names = await this.#context.services.fileSystem.list(this.path)
    this.strays.note(names)
    for (const name of names.filter(isDeletedDirectory)) await this.#removeDirectory(join(this.path, name))
  }
}
