import {
  KeyedSemaphore,
  Offset,
  type PartitionIndex,
  type Shortage,
  type ShortageRetry,
  type TopicId,
  Semaphore
} from '@gregor/base'
import { prepareBatch } from '@gregor/protocol'
import { QuickPreparer } from './append/quick-preparer.ts'
import { BackgroundWork } from './dirs/background-work.ts'
import { isBetterCopy, isSameLog } from './dirs/log-copies.ts'
import type { LogDir, LogDirContext, LogToOpen } from './dirs/log-dir.ts'
import { openLogDirs, type OpenedLogDirs } from './dirs/open-log-dirs.ts'
import { Placement } from './dirs/placement.ts'
import { CorruptLogError, IncompleteLogError, LogDirOfflineError, LogUnusableError } from './errors.ts'
import { CaseAliases } from './files/case-aliases.ts'
import { FilePool } from './files/file-pool.ts'
import { layerLogDirFiles, type LogDirFiles, NO_SPACE_CODES } from './files/log-dir-files.ts'
import { fatalFailure } from './files/log-dir-watch.ts'
import { SurveyedFiles } from './files/surveyed-files.ts'
import { RecoveryBudget } from './flush/recovery-budget.ts'
import { WriteLoad } from './flush/write-load.ts'
import { IndexMemory } from './index/index-memory.ts'
import { damagedDirectory, deletedDirectory, partitionDirectory, strayDirectory } from './layout.ts'
import type { LogConfig } from './log-config.ts'
import { dropGauges, registerGauges } from './log-gauges.ts'
import { type LogServices, type LogState, noteLostEnd } from './log-state.ts'
import { logMetrics } from './metrics.ts'
import { ReplicaMoves } from './move/replica-moves.ts'
import type { FilePartitionLog } from './partition-log.ts'
import { CacheBudget } from './read/cache-budget.ts'
import { forgetIndexes } from './segment/remove-segment.ts'
import { type LogManagerOptions, type LogSettings, withDefaults } from './settings.ts'
import type {
  CleanerSettings,
  LogDirDescription,
  LogDirSettings,
  LogIdentity,
  LogManager,
  OpenLogOptions,
  PartitionLog,
  StrayLog
} from './types.ts'

/** How long `close` waits for disk space or descriptors. Acknowledged records are already durable. */
const CLOSE_WAIT_MS = 5000

/** How many logs per log dir can be opened or deleted concurrently. A higher limit would delay writes to other logs. */
const LOG_CONCURRENCY = 64

/** Locks the log dirs, reads their checkpoints and lists their logs. It does not open any logs. */
export async function openLogManager(options: LogManagerOptions): Promise<LogManager> {
  const settings = withDefaults(options)
  const aliases = new CaseAliases(settings)
  const files = layerLogDirFiles({ ...settings, fileSystem: aliases.fileSystem })
  const survey = settings.directorySurvey
  const surveyed = new SurveyedFiles(
    files.fileSystem,
    survey && { ...survey, read: (paths) => survey.read(paths.map((path) => aliases.onDisk(path))) }
  )
  const context: ManagerContext = {
    settings,
    services: createServices(settings, { ...files, fileSystem: surveyed.fileSystem }, aliases),
    aliases,
    surveyed,
    watch: files.watch,
    retry: files.retry,
    background: new BackgroundWork(settings)
  }
  return new FileLogManager(await openLogDirs(context), context)
}

interface ManagerContext extends LogDirContext {
  readonly background: BackgroundWork
  readonly retry: ShortageRetry
}

class FileLogManager implements LogManager {
  readonly found: readonly LogIdentity[]
  readonly foundUnwritten: readonly string[]
  readonly cleanShutdown: boolean
  readonly cleanShutdownEpoch: number
  readonly #context: ManagerContext
  readonly #dirs: LogDir[]
  /** The log dirs that have failed since startup. */
  readonly #failed: LogDir[] = []
  readonly #history: OpenedLogDirs['history']
  readonly #gone: OpenedLogDirs['gone']
  readonly #logs = new Map<TopicId, Map<PartitionIndex, FilePartitionLog>>()
  /** The directory name of every partition in all log dirs, whether or not the partition is open. */
  readonly #names = new Map<string, string>()
  readonly #opening = new Map<string, Promise<PartitionLog>>()
  /** The logs that could not be opened because they are damaged or incomplete. */
  readonly #rejected = new Set<string>()
  readonly #loads = new KeyedSemaphore<LogDir>(LOG_CONCURRENCY)
  readonly #deletions = new KeyedSemaphore<LogDir>(LOG_CONCURRENCY)
  readonly #placement = new Placement()
  readonly #moves: ReplicaMoves
  #closing: Promise<void> | undefined

  constructor({ dirs, history, gone }: OpenedLogDirs, context: ManagerContext) {
    const { settings, services, watch, retry, background } = context
    this.#context = context
    this.#dirs = dirs
    this.#history = history
    this.#gone = gone
    this.#moves = new ReplicaMoves({
      ...settings,
      impatient: services.impatient,
      dirs,
      placement: this.#placement,
      noteMissed: ({ path }) => history.noteMissed([path])
    })
    this.found = distinct(dirs.flatMap((dir) => dir.unopened))
    this.foundUnwritten = dirs.flatMap((dir) => dir.unidentified)
    for (const identity of this.found) this.#noteName(identity)
    this.cleanShutdown = watch.failures.length === 0 && dirs.every(({ cleanEpoch }) => cleanEpoch !== undefined)
    this.cleanShutdownEpoch = this.cleanShutdown ? shutdownEpochOf(dirs, history) : -1
    registerGauges(settings.metrics, services, {
      dirs,
      watch,
      rejected: this.#rejected,
      seriesMax: settings['metrics.partitions.max']
    })
    watch.onFailure = (failure) => this.#dirFailed(failure)
    retry.waitUpTo(Infinity)
    for (const dir of dirs) dir.start()
    background.run(() => this.#forgetMissed())
    if (this.#unreachable.length === 0) background.run(() => this.#moves.removeOrphans())
  }

  get(topicId: TopicId, partition: PartitionIndex): PartitionLog | undefined {
    return this.#logs.get(topicId)?.get(partition)
  }

  get unwrittenBytes(): number {
    return this.#allDirs.reduce((bytes, { diskSpace }) => bytes + diskSpace.unwrittenBytes, 0)
  }

  get paths(): readonly string[] {
    return this.#context.settings.directories
  }

  get offlineDirs(): readonly string[] {
    return this.#context.watch.failures.map(({ dir }) => dir)
  }

  get shortages(): readonly Shortage[] {
    return this.#context.retry.shortages
  }

  get isShort(): boolean {
    return this.#dirs.some(({ diskSpace }) => diskSpace.room !== 'enough')
  }

  get usable(): boolean {
    return this.#dirs.length > 0
  }

  async open(identity: LogIdentity, config: LogConfig, options: OpenLogOptions = {}): Promise<PartitionLog> {
    const key = keyOf(identity.topicId, identity.partition)
    const existing = this.get(identity.topicId, identity.partition) ?? this.#opening.get(key)
    if (existing !== undefined) return existing
    if (this.#closing !== undefined) throw closingError()
    const opening = this.#open(identity, config, options)
      .catch((error: unknown) => {
        if (error instanceof CorruptLogError || error instanceof IncompleteLogError) this.#rejected.add(key)
        throw error
      })
      .finally(() => this.#opening.delete(key))
    this.#opening.set(key, opening)
    return opening
  }

  async delete(topicId: TopicId, partition: PartitionIndex): Promise<void> {
    await this.#undisturbed(topicId, partition, async () => {
      for (const { dir, name } of this.#dirsOf(topicId, partition)) {
        await this.#deletions.of(dir).run(async () => {
          const log = await this.#abandon(dir, name, { topicId, partition })
          // If the disk is low on space, delete the files immediately.
          const delayMs = dir.diskSpace.isShort ? 0 : (log?.config['file.delete.delay.ms'] ?? 0)
          await dir.delete(name, delayMs)
        })
      }
    })
    this.#names.delete(keyOf(topicId, partition))
  }

  async removeUnwritten(name: string): Promise<void> {
    for (const dir of this.#dirs.slice()) await this.#deletions.of(dir).run(() => dir.removeUnwritten(name))
  }

  forgetMissingExcept(hosted: ReadonlySet<string>): void {
    for (const { missing } of this.#dirs) missing.forgetAllExcept(hosted)
  }

  async setAsideDamaged(topicId: TopicId, partition: PartitionIndex): Promise<string | undefined> {
    const aside = await this.#setAside(topicId, partition, damagedDirectory)
    if (aside !== undefined) this.#context.settings.metrics.counter(logMetrics.repairs).inc()
    return aside
  }

  async setAsideStray(topicId: TopicId, partition: PartitionIndex): Promise<string | undefined> {
    // The newest acknowledged records may be only in the journal.
    await this.#logs.get(topicId)?.get(partition)?.settle()
    return this.#setAside(topicId, partition, strayDirectory)
  }

  async strayLogs(): Promise<StrayLog[]> {
    return (await Promise.all(this.#dirs.map((dir) => dir.strayLogs()))).flat()
  }

  async #setAside(
    topicId: TopicId,
    partition: PartitionIndex,
    suffix: typeof strayDirectory
  ): Promise<string | undefined> {
    let aside: string | undefined
    await this.#undisturbed(topicId, partition, async () => {
      for (const { dir, name } of this.#dirsOf(topicId, partition)) {
        await this.#abandon(dir, name, { topicId, partition })
        aside = await dir.setAside(name, { suffix, delayMs: undefined })
      }
    })
    return aside
  }

  describeDirs(): Promise<LogDirDescription[]> {
    return Promise.all(this.#context.settings.directories.map((path) => this.#describeDir(path)))
  }

  moveReplica({ topic, partition }: Pick<LogIdentity, 'topic' | 'partition'>, dir: string): Promise<number> {
    return this.#moves.ask(partitionDirectory(topic, partition), dir)
  }

  get isCordoned(): boolean {
    return this.#context.settings.directories.every((path) => this.#placement.isCordoned(path))
  }

  configureDirs({ cordoned, moveBytesPerSecond }: LogDirSettings): void {
    this.#placement.cordoned = cordoned
    this.#moves.mover.bytesPerSecond = moveBytesPerSecond
  }

  prepareBatchesWith(prepare: LogServices['prepareBatch']): void {
    this.#context.services.prepareBatch = prepare
  }

  lendCacheMemory(bytes: number): void {
    this.#context.services.cacheBudget.lentBytes = bytes
  }

  failDir(path: string, cause: Error): void {
    this.#context.watch.fail(path, cause)
  }

  configureCleaner(settings: CleanerSettings): void {
    for (const { maintenance } of this.#dirs) maintenance.cleaner.configure(settings)
  }

  close(options: { readonly brokerEpoch?: number } = {}): Promise<void> {
    this.#closing ??= this.#close(options.brokerEpoch ?? -1)
    return this.#closing
  }

  async #open(identity: LogIdentity, config: LogConfig, options: OpenLogOptions): Promise<PartitionLog> {
    const { isNew = false, mustBeComplete = false, hasOtherReplicas = false } = options
    const name = this.#noteName(identity)
    // A missing dir may hold a copy of this log. Before opening the log, persist the fact that the dir is offline.
    const away = this.#unreachable.map(({ dir }) => dir)
    if (away.length > 0) await this.#history.noteMissed(away)
    for (const dir of this.#dirs.slice()) await dir.setAsideSameName(name, identity)
    const places = this.#dirs.filter((dir) => dir.has(name))
    if (!isNew) this.#rejectIfUncertain(name, places)
    if (places.length === 0 && mustBeComplete) await this.#rejectIfRemoved(name)
    const hadRecords = await this.#forgetMissing(name, { isLost: places.length === 0 && !isNew })
    const wanted = { name, identity, config, mustBeComplete, hasOtherReplicas }
    const { dir, state } =
      places.length > 1
        ? await this.#keepOne(places, wanted)
        : await this.#loadFrom(places[0] ?? this.#dirFor(name), wanted)
    if (hadRecords) noteLostEnd(state, wanted)
    const log = dir.open(name, state)
    this.#placement.forget(name)
    this.#remember(log)
    this.#moves.resume(name, log)
    return log
  }

  async #rejectIfRemoved(name: string): Promise<void> {
    const dir = this.#dirs.find(({ missing }) => missing.mayInclude(name))
    if (dir === undefined) return
    await dir.missing.remember(name)
    throw new IncompleteLogError(`the directory of the log ${name} is missing`, Offset(0))
  }

  /**
   * If an operator has removed a log's directory, this lets the log start over as an empty log. The removal may have
   * been a mistake, so an error is logged. Resolves with true if the lost log had records.
   */
  async #forgetMissing(name: string, { isLost }: { readonly isLost: boolean }): Promise<boolean> {
    let hadRecords = false
    for (const dir of this.#dirs.slice()) {
      const endOffset = await dir.missing.forget(name)
      if (endOffset === 0 || !isLost) continue
      hadRecords = true
      this.#context.services.logger.error(
        { folder: dir.path, partition: name, endOffset },
        'the directory of a log is missing. The log previously had records, but is being recreated as an empty log. Those records are lost unless another replica or the bucket has them. If this was unintended, stop the broker and restore the directory'
      )
    }
    return hadRecords
  }

  /** Throws if opening the log is unsafe because an offline log dir may hold its only copy or a newer copy. */
  #rejectIfUncertain(name: string, places: readonly LogDir[]): void {
    const [first] = [...this.#unreachable, ...this.#gone]
    if (first === undefined || places.some(({ path }) => !this.#history.missed(path))) return
    const what = places.length === 0 ? `the log of ${name}` : `a newer copy of the log of ${name}`
    throw new LogDirOfflineError(first.dir, `${what} may be in it (${first.reason})`)
  }

  /** The log dirs that are currently missing but may become available again. */
  get #unreachable(): LogDirOfflineError[] {
    const { settings, watch } = this.#context
    return [...watch.failures, ...this.#gone.filter(({ dir }) => !settings.directories.includes(dir))]
  }

  async #loadFrom(dir: LogDir, log: LogToOpen): Promise<Copy> {
    dir.expect(log.name)
    const state = await this.#loads.of(dir).run(() => {
      if (this.#closing !== undefined) throw closingError()
      return dir.load(log)
    })
    return { dir, state, missedSome: this.#history.missed(dir.path) }
  }

  /** Keeps one copy of a log and renames the others. Several copies can exist after a log dir comes back online. */
  async #keepOne(places: readonly LogDir[], log: LogToOpen): Promise<Copy> {
    const { services, background } = this.#context
    const copies: Copy[] = []
    for (const dir of places) copies.push(await this.#loadFrom(dir, log))
    const best = copies.reduce((one, other) => (isBetterCopy(other, one) ? other : one))
    const { epochs, logEndOffset } = best.state
    for (const { dir, state, missedSome } of copies) {
      if (dir === best.dir) continue
      for (const segment of state.segments) forgetIndexes(services, segment)
      // The broker crashed during the last step of a move to another log dir.
      if (!missedSome && !best.missedSome && isSameLog(state, best.state)) {
        await dir.setAside(log.name, { suffix: deletedDirectory, delayMs: 0 })
        continue
      }
      const aside = await dir.setAside(log.name, { suffix: strayDirectory, delayMs: undefined })
      services.logger.warn(
        {
          partition: log.name,
          kept: best.dir.path,
          keptEpoch: epochs.latestEpoch,
          keptEnd: logEndOffset,
          aside,
          asideEpoch: state.epochs.latestEpoch,
          asideEnd: state.logEndOffset
        },
        'two log dirs have a copy of this log: one copy was renamed; remove that copy when it is no longer needed'
      )
    }
    background.run(() => this.#forgetMissed())
    return best
  }

  /** If all log dirs are online and no log has two copies, then no log can be outdated. */
  async #forgetMissed(): Promise<void> {
    const names = this.#dirs.flatMap((dir) => dir.names)
    if (this.#unreachable.length > 0 || new Set(names).size < names.length) return
    await this.#history.forgetMissed(this.#context.services.logger)
  }

  #noteName({ topic, topicId, partition }: LogIdentity): string {
    const name = partitionDirectory(topic, partition)
    this.#names.set(keyOf(topicId, partition), name)
    return name
  }

  #dirsOf(topicId: TopicId, partition: PartitionIndex): { readonly dir: LogDir; readonly name: string }[] {
    const name = this.#names.get(keyOf(topicId, partition))
    if (name === undefined) return []
    // By now, the directory may belong to a newer topic with the same name.
    return this.#dirs.filter((dir) => dir.topicIdOf(name) === topicId).map((dir) => ({ dir, name }))
  }

  async #abandon(
    dir: LogDir,
    name: string,
    partition: Pick<LogIdentity, 'topicId' | 'partition'>
  ): Promise<FilePartitionLog | undefined> {
    const log = await dir.abandon(name)
    this.#forget(partition, log)
    return log
  }

  #remember(log: FilePartitionLog): void {
    const { topicId, partition } = log.identity
    this.#rejected.delete(keyOf(topicId, partition))
    const partitions = this.#logs.get(topicId) ?? new Map<PartitionIndex, FilePartitionLog>()
    partitions.set(partition, log)
    this.#logs.set(topicId, partitions)
  }

  #forget({ topicId, partition }: Pick<LogIdentity, 'topicId' | 'partition'>, log: FilePartitionLog | undefined): void {
    this.#logs.get(topicId)?.delete(partition)
    if (this.#logs.get(topicId)?.size === 0) this.#logs.delete(topicId)
    if (log !== undefined) dropGauges(this.#context.settings.metrics, log)
  }

  #dirFor(name: string): LogDir {
    const dir = this.#placement.choose(this.#dirs, name)
    if (dir === undefined) throw this.#context.watch.failures[0]!
    return dir
  }

  /** Runs `work`, which removes a partition's log. The log is not opened or moved while `work` runs. */
  async #undisturbed(topicId: TopicId, partition: PartitionIndex, work: () => Promise<void>): Promise<void> {
    const key = keyOf(topicId, partition)
    await this.#opening.get(key)?.catch(() => undefined)
    const name = this.#names.get(key)
    if (name !== undefined) await this.#moves.without(name, work)
    this.#rejected.delete(key)
  }

  async #close(brokerEpoch: number): Promise<void> {
    const { retry, services, background } = this.#context
    retry.waitUpTo(CLOSE_WAIT_MS)
    background.stop()
    this.#moves.mover.stop()
    const closing = this.#allDirs.map((dir) => ({ dir, closed: this.#closeDir(dir, brokerEpoch) }))
    try {
      await Promise.allSettled(closing.map(({ closed }) => closed))
      // If a log dir failed, the error was already logged when the dir went offline.
      for (const { dir, closed } of closing) if (this.#dirs.includes(dir)) await closed
    } finally {
      await services.files.close()
    }
  }

  async #closeDir(dir: LogDir, brokerEpoch: number): Promise<void> {
    const opening = [...this.#opening].filter(([key]) => dir.has(this.#names.get(key) ?? ''))
    await Promise.allSettled(opening.map(([, opened]) => opened))
    // Wait for the background work, because it writes to the metadata log directory.
    if (dir.path === this.#metadataDirectory) {
      await this.#context.background.settled()
      const empty = this.#dirs.filter(({ names }) => names.length === 0).map(({ path }) => path)
      await this.#history.end(empty).catch(() => undefined)
    }
    await this.#moves.mover.settled(dir)
    await dir.close(brokerEpoch)
  }

  get #metadataDirectory(): string | undefined {
    const { metadataDirectory, directories } = this.#context.settings
    return metadataDirectory ?? directories[0]
  }

  /** All log dirs, including those that have failed. */
  get #allDirs(): LogDir[] {
    return [...this.#dirs, ...this.#failed]
  }

  /** Takes a log dir offline. The process must stop if this was the last log dir or if it held the metadata log. */
  #dirFailed(failure: LogDirOfflineError): void {
    const { onFailure } = this.#context.settings
    const index = this.#dirs.findIndex(({ path }) => path === failure.dir)
    const [dir] = index < 0 ? [] : this.#dirs.splice(index, 1)
    if (dir === undefined) return
    this.#failed.push(dir)
    for (const log of dir.logs) this.#forget(log.identity, log)
    dir.takeOffline(failure)
    const isLast = this.#dirs.length === 0
    if (!isLast && failure.dir !== this.#metadataDirectory) return
    onFailure?.(fatalFailure(failure, isLast ? 'last' : 'metadata'))
  }

  async #describeDir(path: string): Promise<LogDirDescription> {
    const dir = this.#dirs.find((other) => other.path === path)
    const isCordoned = this.#placement.isCordoned(path)
    if (dir !== undefined) return { ...(await dir.describe()), futures: this.#moves.futuresIn(dir), isCordoned }
    const failure = this.#context.watch.failureOf(path)
    const unknownSpace = { freeBytes: undefined, usedBytes: undefined, totalBytes: undefined }
    return { path, failure, ...unknownSpace, logs: [], isShort: false, futures: [], isCordoned }
  }
}

const STORED_CHECKS_MAX = 4

function createServices(
  settings: LogSettings,
  { fileSystem, dirOf, retry, impatient }: LogDirFiles,
  aliases: CaseAliases
): LogServices {
  const { clock, scheduler, random, logger } = settings
  return {
    fileSystem,
    repeat: (directory, work) => retry.run(dirOf(directory) ?? directory, work),
    isFull: (dir) => retry.isWaiting(dir, NO_SPACE_CODES),
    impatient,
    clock,
    scheduler,
    random,
    logger,
    markBytes: settings.recoveryMarkBytes,
    recoveryBudget: new RecoveryBudget(settings.recoveryBytesMax),
    files: new FilePool({
      fileSystem,
      scheduler,
      openMax: settings.openFilesMax,
      idleMs: settings.fileIdleMs,
      dirOf,
      dirs: settings.directories.length
    }),
    leaderWrites: new WriteLoad(),
    quickPreparer: new QuickPreparer(clock),
    prepareBatch: (batch, rules) => Promise.resolve(prepareBatch(batch, rules, settings.unpackedBytesMax)),
    storedChecks: new Semaphore(STORED_CHECKS_MAX),
    onDisk: (path) => aliases.onDisk(path),
    indexMemory: new IndexMemory(settings.indexBytesMax),
    cacheBudget: new CacheBudget({ bytesMax: settings.cacheBytesMax, bytesMaxPerLog: settings.cacheBytesMaxPerLog }),
    openCompactionPass: settings.openCompactionPass,
    unpackedBytesMax: settings.unpackedBytesMax,
    verifiesReads: settings['log.scrub.bytes.per.second'] > 0,
    isInternalTopic: settings.isInternalTopic,
    unwrittenBytesMax: settings.unwrittenBytesMax / settings.directories.length
  }
}

/**
 * The controller takes an old epoch as proof that the logs were restored from a copy. A log dir that was offline, lost
 * or unused for a while also has an old epoch, which counts only as an unclean shutdown.
 */
function shutdownEpochOf(dirs: readonly LogDir[], history: OpenedLogDirs['history']): number {
  const newest = Math.max(...dirs.map(({ cleanEpoch = -1 }) => cleanEpoch))
  const wasAway = ({ path, names }: LogDir): boolean =>
    names.length === 0 || history.missed(path) || history.dirsWith('lost').includes(path)
  const epochOf = (dir: LogDir): number => (dir.cleanEpoch !== newest && wasAway(dir) ? -1 : (dir.cleanEpoch ?? -1))
  return Math.min(...dirs.map(epochOf))
}

const closingError = (): LogUnusableError => new LogUnusableError('the logs are being closed')

interface Copy {
  readonly dir: LogDir
  readonly state: LogState
  /** True if the copy's log dir was offline for a while. */
  readonly missedSome: boolean
}

function distinct(identities: readonly LogIdentity[]): LogIdentity[] {
  return [...new Map(identities.map((identity) => [keyOf(identity.topicId, identity.partition), identity])).values()]
}

function keyOf(topicId: TopicId, partition: PartitionIndex): string {
  return `${topicId}:${partition}`
}
