import { basename, dirname } from 'node:path'
import {
  err,
  invariant,
  type LeaderEpoch,
  Offset,
  type ProducerEpoch,
  type ProducerId,
  type Result
} from '@gregor/base'
import { BATCH_HEADER_BYTES, ErrorCode, MAGIC_V2, magicOf, readBatchHeader } from '@gregor/protocol'
import { appendAsFollower, appendAsLeader, appendUnchanged } from './append/append-batches.ts'
import type { EpochStart } from './checkpoint.ts'
import { type CompactedLog, LogCompaction } from './compact/log-compaction.ts'
import {
  CorruptLogError,
  errorCode,
  type LogDirOfflineError,
  LogUnusableError,
  mayBeDamage,
  OffsetOutOfRangeError
} from './errors.ts'
import { flushBeforeClose, flushLog, syncBehind, writeBehind } from './flush/flush-log.ts'
import { type FlushScheduler, FlushTicket } from './flush/flush-scheduler.ts'
import { isJournalable, type JournaledLog, JournalFlush } from './flush/journal-flush.ts'
import { saveEpochs } from './flush/save-log.ts'
import { encodeLabel } from './journal/journal-block.ts'
import type { Journal } from './journal/journal.ts'
import { isCompacted, isTiered, type LogConfig } from './log-config.ts'
import { LogFiles } from './log-files.ts'
import {
  activeSegment,
  lastEpochOf,
  localStartOf,
  logName,
  noteMissingRecords,
  type LogServices,
  logSizeBytes,
  type LogState,
  startAtFiles,
  withStableFiles
} from './log-state.ts'
import { saveManifest } from './manifest/save-manifest.ts'
import { appendCopied } from './mirror/append-copied.ts'
import { forgetAmbiguousProducers } from './mirror/forget-producers.ts'
import { saveMirrorHistory } from './mirror/history-file.ts'
import { lossOffsetOf, NO_MIRROR_HISTORY } from './mirror/history.ts'
import { type CopyTarget, LogCopy } from './move/copy-log.ts'
import { firstGap } from './offset-gaps.ts'
import { abortedBetween, cachedAborted } from './producers/aborted-transactions.ts'
import { producedBatch } from './producers/track-producer.ts'
import { bytesBetween } from './read/bytes-between.ts'
import { readFiles } from './read/read-files.ts'
import { deleteOldSegments } from './remove/retention.ts'
import { saveTail } from './remove/save-tail.ts'
import { type CutOptions, resetLog, truncateLog } from './remove/truncate-log.ts'
import type { RepairIndex } from './scrub/index-check.ts'
import { repairIndex } from './scrub/repair-index.ts'
import { LogScrub } from './scrub/scrub-log.ts'
import type { ScrubbedLog } from './scrub/scrubber.ts'
import { contentOf, copyStartOf, describeSegments, prefixAt } from './tier/local-segments.ts'
import { restartAfter } from './tier/restart-after.ts'
import type { TieredLog } from './tier/types.ts'
import type {
  ActiveProducer,
  AppendedBatch,
  AppendRefusal,
  DiskSpaceState,
  EpochEnd,
  LeaderAppendOptions,
  LogIdentity,
  LogProgress,
  LogRead,
  MirroredLog,
  PartitionLog,
  ProducerTransaction,
  ReadOptions,
  SavedTail,
  TimestampedOffset
} from './types.ts'
import { checkNextPending, checkPending, firstPending } from './unchecked/check-pending.ts'
import { findRealMaxTimestamp, findRealTimestamp } from './unchecked/find-hidden.ts'
import { noteSuspect } from './unchecked/note-suspects.ts'
import {
  hiddenTimestampMs,
  suspect,
  type SuspectKind,
  suspectsWithin,
  withoutPending,
  withSuspect
} from './unchecked/suspects.ts'

export interface LogHost {
  readonly flusher: FlushScheduler
  readonly journal: Journal
  /** Writes journaled data to the logs' own files in the background. */
  readonly writer: FlushScheduler
  /** Resolves when the current recovery points and log start offsets are durable in the checkpoints. */
  saveCheckpoints(): Promise<void>
  /** Resolves when no checkpoint has an offset beyond the end of the truncated log. */
  lowerCheckpoints(log: FilePartitionLog): Promise<void>
  noteHighWatermark(): void
  /** Schedules a call to `saveEpochs`. */
  noteEpochs(log: FilePartitionLog): void
  /** Persists the offset up to which the log is compacted. */
  saveCleanedOffset(log: FilePartitionLog, offset: Offset): Promise<void>
  removeLater(paths: readonly string[], delayMs: number): void
  /** Called after records have been removed from a log's files. `name` is the name of the log's directory. */
  noteErased(name: string): void
  noteFlush(durationMs: number): void
  noteDamage(): void
  noteStray(path: string): void
  /** Called when a recovery mark was set or a segment was completed, so that the new recovery point gets saved. */
  noteMark(): void
  noteCleanable(log: FilePartitionLog): void
}

const NO_RECORDS = Buffer.alloc(0)

/** The log of a partition. Appends update the in-memory state immediately, while file operations are serialized. */
export class FilePartitionLog implements PartitionLog, ScrubbedLog {
  readonly #state: LogState
  readonly #services: LogServices
  /** Changes when the log moves to another log dir. */
  #host: LogHost
  readonly #files: LogFiles
  /** Created only when there is something to compact. Most logs never need it. */
  #compaction: LogCompaction | undefined
  /** True if the log has a cleaner checkpoint entry. The entry stops crash recovery from treating gaps as damage. */
  #hasSavedGaps: boolean
  #listener: ((log: PartitionLog, progress: LogProgress) => void) | undefined
  #announcedOffset: Offset
  #savedStartOffset: Offset
  #closedCleanly = false
  /** These three fields are initialized on first use, because a broker may have thousands of idle logs. */
  #flushTicket: FlushTicket | undefined
  #writeTicket: FlushTicket | undefined
  #journaled: JournaledLog | undefined

  /** `cleanedOffset` is the offset up to which the log has been compacted, or undefined if it never was. */
  constructor(state: LogState, services: LogServices, host: LogHost, cleanedOffset?: Offset) {
    this.#state = state
    this.#services = services
    this.#host = host
    this.#files = new LogFiles(state, services, this)
    this.#announcedOffset = state.flushedOffset
    this.#savedStartOffset = state.logStartOffset
    this.#hasSavedGaps = cleanedOffset !== undefined
    if (cleanedOffset !== undefined) this.#compaction = this.#createCompaction(cleanedOffset)
  }

  get identity(): LogIdentity {
    return this.#state.identity
  }
  get dir(): string {
    return dirname(this.#state.directory)
  }
  get config(): LogConfig {
    return this.#state.config
  }
  get logStartOffset(): Offset {
    return this.#state.logStartOffset
  }
  get localStartOffset(): Offset {
    return localStartOf(this.#state)
  }
  get tierEndOffset(): Offset {
    return this.#state.tierEndOffset
  }
  get savedStartOffset(): Offset {
    return this.#savedStartOffset < this.#state.logStartOffset ? this.#savedStartOffset : this.#state.logStartOffset
  }
  get logEndOffset(): Offset {
    return this.#state.logEndOffset
  }
  get hasWriteBacklog(): boolean {
    return this.#state.diskSpace.unwrittenBytes > this.#services.unwrittenBytesMax / 2
  }

  get flushedOffset(): Offset {
    return this.#state.flushedOffset
  }
  get highWatermark(): Offset {
    return this.#state.highWatermark
  }
  get failure(): Error | undefined {
    return this.#state.failure
  }
  get sizeBytes(): number {
    return logSizeBytes(this.#state)
  }
  get room(): DiskSpaceState {
    return this.#state.diskSpace.room
  }
  get segmentCount(): number {
    return this.#state.segments.length
  }
  get directory(): string {
    return this.#state.directory
  }
  /** True if nothing was ever written to the log's directory. */
  get isUnwritten(): boolean {
    return !this.#state.identified
  }
  /** Whether the log was closed cleanly, meaning that everything needed for the next startup is durable. */
  get closedCleanly(): boolean {
    return this.#closedCleanly
  }
  /** The offset at which crash recovery may start. */
  get recoveryPoint(): Offset {
    return this.#state.syncedOffset
  }

  get lastStableOffset(): Offset {
    const { highWatermark, logStartOffset, producers } = this.#state
    const unstable = producers.firstUnstableOffset(highWatermark)
    if (unstable < 0 || unstable >= highWatermark) return highWatermark
    // Retention and DeleteRecords may have removed the beginning of the transaction.
    return unstable < logStartOffset ? logStartOffset : unstable
  }

  get lastEpoch(): LeaderEpoch {
    return lastEpochOf(this.#state)
  }

  appendAsLeader(records: Buffer, options: LeaderAppendOptions): Result<AppendedBatch, AppendRefusal> {
    const appended = appendAsLeader(this.#state, this.#services, records, options)
    if (appended.ok && !appended.value.duplicate) this.scheduleFlush()
    return appended
  }

  get mayHaveGaps(): boolean {
    return this.#mayBeCompacted || this.#state.mirrorHistory !== undefined
  }

  get hasMissingRecords(): boolean {
    return this.#state.missingBefore > localStartOf(this.#state)
  }

  hasSuspects(kind: SuspectKind): boolean {
    const { suspects, logStartOffset } = this.#state
    return suspects.some((one) => one.kind === kind && one.to > logStartOffset)
  }

  checkedEndFrom(offset: number): number {
    const { suspects, logEndOffset } = this.#state
    if (suspects.length > 0) for (const { from, to } of suspects) if (to > offset) return from
    return logEndOffset
  }

  noteUnchecked(from: number): void {
    const state = this.#state
    state.suspects = withSuspect(state.suspects, suspect('pending', from, state.logEndOffset))
  }

  async checkUnchecked(upTo: Offset): Promise<number | undefined> {
    if ((firstPending(this.#state)?.from ?? Infinity) >= upTo) return undefined
    // The scrubber has just read the same files, and has reported any that it could not read.
    return checkNextPending(this.#state, this.#services).catch(() => undefined)
  }

  get purgedBefore(): Offset {
    return this.#state.purgedBefore
  }

  get purges(): number {
    return this.#state.purges
  }

  async notePurged(offset: Offset): Promise<void> {
    const state = this.#state
    await this.#files.repeatedly(() => {
      state.purgedBefore = Offset(Math.max(state.purgedBefore, offset))
      return saveManifest(state, this.#services)
    })
    if (state.failure !== undefined) throw state.failure
  }

  limitPurges(limit: () => number): void {
    this.#state.purgeLimit = limit
  }

  limitCompaction(limit: NonNullable<LogState['compactionLimit']>): void {
    this.#state.compactionLimit = limit
  }

  get #mayBeCompacted(): boolean {
    return this.#compaction !== undefined || isCompacted(this.#state.config)
  }

  appendAsFollower(records: Buffer, gapsFrom?: number): Result<{ readonly nextOffset: Offset }, AppendRefusal> {
    const before = this.#state.logEndOffset
    const allowsGaps = gapsFrom === undefined ? this.mayHaveGaps : gapsFrom <= before
    const expectsGaps = this.#hasSavedGaps || this.#state.mirrorHistory !== undefined
    if (allowsGaps && !expectsGaps && firstGap(records, before) !== undefined) {
      // If the checkpoint cannot be saved, the log dir goes offline and reports the error.
      this.#saveGaps().catch(() => undefined)
      if (!isCompacted(this.#state.config)) {
        const message = `${logName(this.#state)} is still writing the marker that indicates that it has offset gaps`
        return err({ code: ErrorCode.OFFSET_NOT_AVAILABLE, message })
      }
    }
    const appended = appendAsFollower(this.#state, this.#services, records, allowsGaps)
    if (this.#state.logEndOffset > before) this.scheduleFlush()
    return appended
  }

  readCached(from: Offset, options: ReadOptions): LogRead | undefined {
    const state = this.#state
    if (from < localStartOf(state) || from > state.logEndOffset) return undefined
    if (from >= options.upTo || from === state.logEndOffset) return { records: NO_RECORDS, nextOffset: from }
    const read = state.tail.read(from, options)
    if (read === undefined || options.withAborted !== true) return read
    const aborted = cachedAborted(state, from, read.nextOffset)
    return aborted === undefined ? undefined : { ...read, aborted }
  }

  async read(from: Offset, options: ReadOptions): Promise<LogRead> {
    try {
      const read = await withStableFiles(this.#state, () => this.#readStable(from, options))
      if (options.checkCrc === true && !this.mayHaveGaps) await this.#checkGaps(from, read)
      return read
    } catch (error) {
      // If compaction has removed the end of a segment, the read continues in the next one.
      if (mayBeDamage(error)) await this.#files.verify({ from, segments: this.mayHaveGaps ? 2 : 1 })
      throw error
    }
  }

  /**
   * Checks an offset gap in a log that this broker never compacted. If the files are inconsistent, the gap indicates
   * damage, such as a wrong base offset. If they are consistent, the log was compacted by Kafka or by another replica.
   * In that case, followers must accept the gap in order to catch up.
   */
  async #checkGaps(from: Offset, { records }: LogRead): Promise<void> {
    const gap = firstGap(records, from)
    if (gap === undefined) return
    await this.#files.verify({ from, segments: 2 })
    if (this.#state.failure !== undefined) throw this.#state.failure
    if (this.mayHaveGaps) return
    // The scrubber ignores all gaps from now on. A gap inside an intact segment cannot come from a lost file.
    const endsAtSegment = this.#state.segments.some(({ baseOffset }) => baseOffset === gap.to + 1)
    if (endsAtSegment) noteMissingRecords(this.#state, gap.to + 1)
    this.#services.logger.warn(
      { log: logName(this.#state), ...gap },
      'offsets are missing from a log that this broker never compacted. Followers will copy the log with these gaps. If the topic was never compacted, the missing records are lost'
    )
    await this.#saveGaps()
  }

  #saveGaps(): Promise<void> {
    return this.toCompact().saveProgress()
  }

  async #saveCleanedOffset(offset: Offset): Promise<void> {
    const state = this.#state
    // Save again if the log has moved to another log dir in the meantime. If the log was deleted, its checkpoint entry
    // must not remain, because a later log with the same name would inherit it.
    for (let saved: LogHost | undefined; saved !== this.#host && state.failure === undefined; await state.swapping) {
      saved = this.#host
      await saved.saveCleanedOffset(this, offset)
    }
    this.#hasSavedGaps = true
  }

  async #readStable(from: Offset, options: ReadOptions): Promise<LogRead> {
    this.#checkRange(from)
    const cached = this.readCached(from, { ...options, withAborted: false })
    if (cached !== undefined && options.withAborted !== true) return cached
    try {
      // Compaction could replace the file while a slice of it is still waiting to be sent.
      const allowed = this.#mayBeCompacted ? { ...options, allowsSlice: false } : options
      const read = cached ?? (await readFiles(this.#state, this.#services, from, allowed))
      if (options.withAborted !== true) return read
      return { ...read, aborted: await abortedBetween(this.#state, this.#services, from, read.nextOffset) }
    } finally {
      // If retention removed the file during the read, report any error as "offset out of range".
      this.#checkRange(from)
    }
  }

  #checkRange(from: Offset): void {
    const state = this.#state
    if (from < localStartOf(state) || from > state.logEndOffset) {
      throw new OffsetOutOfRangeError(logName(state), from, state)
    }
  }

  scrub(upTo: Offset): LogScrub {
    const repair: RepairIndex = (segment, kind) =>
      this.#files.repeatedly(() =>
        repairIndex(this.#state, this.#services, { segment, kind, onProgress: () => this.#announce() })
      )
    return new LogScrub(this.#state, this.#services, { upTo, mayHaveGaps: () => this.mayHaveGaps, repair })
  }

  async reportDamage(damage: CorruptLogError): Promise<void> {
    await this.#files.exclusively(() => Promise.reject(damage))
  }

  bytesBetween(from: Offset, to: Offset): number {
    return bytesBetween(this.#state, from, to)
  }

  endOffsetForEpoch(epoch: LeaderEpoch): EpochEnd | undefined {
    return this.#state.epochs.endOffsetForEpoch(epoch, this.#state.logEndOffset)
  }

  nextEpoch(epoch: LeaderEpoch): EpochStart | undefined {
    return this.#state.epochs.nextEpoch(epoch)
  }

  epochForOffset(offset: Offset): LeaderEpoch {
    return this.#state.epochs.epochForOffset(offset)
  }

  startEpoch(epoch: LeaderEpoch): void {
    const { epochs, logEndOffset, config } = this.#state
    // Do not save the epochs of an empty log. Otherwise thousands of new partitions would each write a file. A tiered
    // log is the exception. At the next startup, the broker needs the saved epochs to tell whether the log is really
    // empty or was lost.
    if (!epochs.assign(epoch, logEndOffset) || (logEndOffset === 0 && !isTiered(config))) return
    this.#state.epochsChanged = true
    this.#host.noteEpochs(this)
  }

  /** Writes the epoch cache if it has changed. Recovery only needs the file for epochs that have no records. */
  async saveEpochs(): Promise<void> {
    await this.#files.repeatedly(() => saveEpochs(this.#state, this.#services))
  }

  offsetForTimestamp(
    timestampMs: TimestampedOffset['timestampMs'],
    upTo: Offset
  ): Promise<TimestampedOffset | undefined> {
    return this.#whenWritten(() => findRealTimestamp(this.#state, this.#services, { timestampMs, upTo }))
  }

  maxTimestampOffset(upTo: Offset): Promise<TimestampedOffset | undefined> {
    return this.#whenWritten(() => findRealMaxTimestamp(this.#state, this.#services, upTo))
  }

  activeProducers(): ActiveProducer[] {
    return this.#state.producers.active()
  }

  transactionOf(producer: {
    readonly producerId: ProducerId
    readonly producerEpoch: ProducerEpoch
  }): ProducerTransaction {
    return this.#state.producers.transactionOf(producer)
  }

  postpone(records: Buffer): void {
    if (records.length < BATCH_HEADER_BYTES || magicOf(records) !== MAGIC_V2) return
    this.#state.producers.postpone(producedBatch(readBatchHeader(records)), lossOffsetOf(this.#state.mirrorHistory))
  }

  setHighWatermark(offset: Offset): void {
    const state = this.#state
    if (offset > state.logEndOffset) {
      invariant(false, 'the high watermark must be within the log', { log: state.directory, offset })
    }
    if (offset <= state.highWatermark) return
    state.highWatermark = offset
    state.producers.forgetReplicated(offset)
    this.#services.cacheBudget.account(state)
    this.#host.noteHighWatermark()
  }

  async saveTail(offset: Offset): Promise<SavedTail | undefined> {
    await this.flush()
    let saving: Promise<SavedTail | undefined> | undefined
    const work = async (): Promise<void> => {
      saving = saveTail(this.#state, this.#services, offset)
      // Only damage fails the log. After any other error, the log is intact and the caller tries again.
      await saving.catch((error: unknown) => {
        if (error instanceof CorruptLogError) throw error
      })
    }
    await this.#files.exclusively(work, { rethrow: true })
    const saved = await saving
    if (saved !== undefined) this.#host.noteStray(saved.path)
    return saved
  }

  isCompactedPast(offset: Offset): boolean {
    return this.#compaction?.isPast(offset) === true
  }

  async truncateTo(offset: Offset): Promise<void> {
    this.#state.truncating = true
    await this.#cut(offset, async () => {
      const flush = (): Promise<void> =>
        flushLog(this.#state, this.#services, { sync: true, onProgress: () => this.#announce() })
      await this.#services.repeat(this.#state.directory, flush)
      await this.#forgetJournaled()
      await truncateLog(this.#state, this.#services, offset, this.#cutOptions)
    })
  }

  resetTo(offset: Offset): Promise<void> {
    return this.#empty(offset, () => resetLog(this.#state, this.#services, offset, this.#cutOptions))
  }

  async #empty(offset: Offset, work: () => Promise<void>): Promise<void> {
    this.#state.truncating = true
    await this.#cut(offset, async () => {
      await this.#forgetJournaled()
      await work()
    })
  }

  /** The object is created on each access, so that non-tiered logs have no overhead. */
  get tier(): TieredLog {
    const [state, services] = [this.#state, this.#services]
    return {
      copyStartOffset: copyStartOf(state),
      directory: services.onDisk(state.directory),
      wasShortened: state.wasShortened === true,
      setTierEndOffset: (offset) => {
        if (offset === state.tierEndOffset || !isTiered(state.config)) return
        state.tierEndOffset = offset
        this.#listener?.(this, 'start')
      },
      checkBelow: async (offset) => void (await checkPending(state, services, offset)),
      hiddenTimestampMs: (from, to) => hiddenTimestampMs(state.suspects, from, to),
      segments: () => withStableFiles(state, () => describeSegments(state, services)),
      contentOf: (baseOffset) => withStableFiles(state, () => contentOf(state, services, baseOffset)),
      abortedBetween: (from, to) => withStableFiles(state, () => abortedBetween(state, services, from, to)),
      prefixAt: (offset) => this.#whenWritten(() => prefixAt(state, services, offset)),
      restartAfter: (prefix, logStartOffset) =>
        this.#empty(logStartOffset, () =>
          restartAfter(state, services, { prefix, logStartOffset, ...this.#cutOptions })
        )
    }
  }

  /** As with `tier`, each access creates a new object. */
  get mirror(): MirroredLog {
    const [state, services] = [this.#state, this.#services]
    const flushAfter = <Outcome>(append: () => Outcome): Outcome => {
      const { logEndOffset } = state
      const outcome = append()
      if (state.logEndOffset > logEndOffset) this.scheduleFlush()
      return outcome
    }
    return {
      history: state.mirrorHistory ?? NO_MIRROR_HISTORY,
      epochs: state.epochs.entries,
      saveHistory: async (history) => {
        await this.#files.repeatedly(() => saveMirrorHistory(state, services, history))
        if (state.failure !== undefined) throw state.failure
        forgetAmbiguousProducers(state.producers, history, state.logEndOffset, state.logEndOffset)
      },
      append: (records, leaderEpoch) => flushAfter(() => appendCopied(state, services, records, leaderEpoch)),
      noteUnverifiable: ({ from, to, reason }) =>
        noteSuspect(state, services, suspect('unverifiable', from, to), reason),
      appendFinal: (batches) => {
        const appended = flushAfter(() => appendUnchanged(state, services, batches, true))
        if (!appended.ok) throw new Error(appended.error.message)
      }
    }
  }

  /** Invalidates the log's journal entries, so that recovery does not restore truncated records. */
  #forgetJournaled(): Promise<void> {
    const { directory, identity } = this.#state
    return this.#host.journal.forget({ name: basename(directory), topicId: identity.topicId })
  }

  /** If a saved offset were still beyond the log's end after a crash, the log would appear to have lost files. */
  get #cutOptions(): CutOptions {
    return {
      saveCheckpoints: async () => {
        await this.#host.saveCheckpoints()
        await this.#host.lowerCheckpoints(this)
      }
    }
  }

  async #cut(offset: Offset, work: () => Promise<void>): Promise<void> {
    try {
      await this.#files.exclusively(work, { rethrow: true })
      await this.#compaction?.truncateTo(Offset(Math.min(offset, this.logEndOffset)))
    } finally {
      this.#state.suspects = suspectsWithin(this.#state.suspects, this.logStartOffset, this.logEndOffset)
      this.#state.truncating = false
      this.#announcedOffset = this.#state.flushedOffset
    }
  }

  async setLogStartOffset(offset: Offset): Promise<void> {
    const state = this.#state
    if (offset > state.logEndOffset) throw new OffsetOutOfRangeError(logName(state), offset, state)
    if (offset > state.flushedOffset) await this.flush()
    if (state.failure !== undefined) throw state.failure
    if (state.swapping !== undefined) await state.swapping
    // The log may have been truncated during the flush.
    if (offset > state.logEndOffset) throw new OffsetOutOfRangeError(logName(state), offset, state)
    if (offset <= state.logStartOffset) return
    state.logStartOffset = offset
    if (state.highWatermark < offset) state.highWatermark = offset
    if (state.epochs.truncateFromStart(offset)) state.epochsChanged = true
    // Save again if the log has moved to another log dir in the meantime.
    for (let saved: LogHost | undefined; saved !== this.#host;) {
      saved = this.#host
      await saved.saveCheckpoints()
    }
  }

  diskSpaceChanged(): void {
    this.#listener?.(this, 'room')
  }

  startSaved(offset: Offset): void {
    if (offset === this.#savedStartOffset) return
    this.#savedStartOffset = offset
    this.#listener?.(this, 'start')
  }

  setConfig(config: LogConfig): void {
    const switchesTier = isTiered(this.#state.config) !== isTiered(config)
    // Offset gaps that were replicated from a leader remain in the log after compaction is disabled.
    const endsCompaction = isCompacted(this.#state.config) && !isCompacted(config)
    if (endsCompaction && !this.#hasSavedGaps && this.sizeBytes > 0) this.#saveGaps().catch(() => undefined)
    // When tiering is enabled or disabled, the log start offset moves to the first local segment.
    if (switchesTier) startAtFiles(this.#state)
    this.#state.config = config
    if (switchesTier) {
      startAtFiles(this.#state)
      this.#host.noteMark()
    }
    this.#host.noteCleanable(this)
    if (this.#state.syncedOffset < this.#state.flushedOffset) this.scheduleFlush()
  }

  onProgress(listener: (log: PartitionLog, progress: LogProgress) => void): void {
    this.#listener = listener
  }

  async applyRetention(): Promise<number> {
    let bytes = 0
    // Segments are checked and deleted in turns, so that space is freed early. Writes continue during a check.
    for (;;) {
      let uncheckedEnd: Offset | undefined
      bytes += await this.#deleteOldSegments((endOffset) => (uncheckedEnd = endOffset))
      if (uncheckedEnd === undefined || !(await this.#checkExpired(uncheckedEnd))) return bytes
    }
  }

  /** Resolves with whether retention can continue. */
  async #checkExpired(endOffset: Offset): Promise<boolean> {
    const state = this.#state
    try {
      return await checkPending(state, this.#services, endOffset)
    } catch (error) {
      if (state.failure !== undefined || (!mayBeDamage(error) && errorCode(error) !== 'EIO')) return false
      // An unreadable segment would keep all later ones, and the disk would fill up.
      const fields = { log: logName(state), endOffset, error }
      this.#services.logger.warn(fields, 'cannot check the records of an expired segment, so it is deleted unchecked')
      state.suspects = withoutPending(state.suspects, 0, endOffset)
      return true
    }
  }

  async #deleteOldSegments(onUnchecked: (endOffset: Offset) => void): Promise<number> {
    let bytes = 0
    const active = activeSegment(this.#state)
    const work = async (): Promise<void> => {
      bytes = await deleteOldSegments(this.#state, this.#services, {
        saveCheckpoints: () => this.#host.saveCheckpoints(),
        saveLater: () => this.#host.noteMark(),
        removeLater: (paths, delayMs) => this.#host.removeLater(paths, delayMs),
        onProgress: () => this.#announce(),
        onUnchecked
      })
    }
    // If the disk is full, this retention run stops early and the next run picks up the rest.
    await this.#files.exclusively(work, { repeatable: true }).catch(() => undefined)
    if (activeSegment(this.#state) !== active) this.#host.noteCleanable(this)
    if (bytes > 0) this.#noteErased()
    return bytes
  }

  /** The compaction state, or undefined if there was never anything to compact. */
  get compaction(): LogCompaction | undefined {
    return this.#compaction
  }

  toCompact(): LogCompaction {
    this.#compaction ??= this.#createCompaction(Offset(0))
    return this.#compaction
  }

  #createCompaction(cleanedOffset: Offset): LogCompaction {
    const log: CompactedLog = {
      saveCleanedOffset: (offset) => this.#saveCleanedOffset(offset),
      // Compaction needs exclusive access to the files only to replace segments.
      exclusively: (work) => this.#files.exclusively(work).then(() => this.#noteErased()),
      verify: () => this.#files.verify({ from: Offset(0), segments: Infinity })
    }
    return new LogCompaction(this.#state, this.#services, log, cleanedOffset)
  }

  #noteErased(): void {
    this.#host.noteErased(basename(this.#state.directory))
  }

  scheduleFlush(): void {
    const { flusher } = this.#host
    if (this.#flushTicket?.scheduler !== flusher) this.#flushTicket = new FlushTicket(flusher, this)
    flusher.enqueue(this.#flushTicket)
  }

  get isJournalable(): boolean {
    return isJournalable(this.#state, this.#services) && this.#host.journal.isOpen
  }

  flushToJournal(done: (isDurable: boolean) => void): void {
    this.#journaled ??= this.#asJournaled()
    new JournalFlush(this.#journaled, done).start()
  }

  #asJournaled(): JournaledLog {
    const name = basename(this.#state.directory)
    return {
      state: this.#state,
      services: this.#services,
      files: this.#files,
      journal: () => this.#host.journal,
      name,
      label: encodeLabel({ name, topicId: this.identity.topicId }),
      onFlushed: (startMs) => {
        this.#announce()
        this.#noteFlush(startMs)
        this.#scheduleWrite()
      }
    }
  }

  /** Schedules a write of the journaled data to the log's own file. */
  #scheduleWrite(): void {
    const { writer } = this.#host
    if (this.#writeTicket?.scheduler !== writer) {
      const flush = (): Promise<void> => this.#files.inBackground(() => writeBehind(this.#state, this.#services))
      this.#writeTicket = new FlushTicket(writer, { flush })
    }
    writer.enqueue(this.#writeTicket)
  }

  /**
   * Flushes all previously appended data to the log's own files. Waits while the disk is full. If the disk fails, the
   * log fails permanently.
   */
  flush(): Promise<void> {
    return this.#files.repeatedly(async () => {
      const startMs = this.#services.clock.monotonicMs()
      const { snapshotOffset } = this.#state
      await flushLog(this.#state, this.#services, { sync: false, onProgress: () => this.#announce() })
      this.#noteFlush(startMs)
      if (this.#state.snapshotOffset === snapshotOffset) return
      this.#host.noteMark()
      this.#host.noteCleanable(this)
    })
  }

  #noteFlush(startMs: number): void {
    this.#host.noteFlush(this.#services.clock.monotonicMs() - startMs)
    this.#services.recoveryBudget.note(this)
  }

  /** Makes all flushed data durable in the log's own files. Resolves with true on success. */
  async settle(): Promise<boolean> {
    const state = this.#state
    const { flushedOffset } = state
    await this.#files.inBackground(() => syncBehind(state, this.#services))
    if (state.syncedOffset < flushedOffset) {
      await this.#files.repeatedly(() =>
        flushLog(state, this.#services, { sync: true, onProgress: () => this.#announce() })
      )
    }
    return state.failure === undefined
  }

  /** The number of bytes in the active segment that crash recovery would have to check. */
  get unmarkedBytes(): number {
    const active = activeSegment(this.#state)
    return active.sizeBytes - active.markedBytes
  }

  requestMark(): void {
    this.#state.markRequested = true
    this.scheduleFlush()
  }

  /** Starts copying the log to another log dir. Compaction is suspended until `endCopy` or the end of the move. */
  copyTo(target: CopyTarget): LogCopy {
    this.#state.moving = true
    return new LogCopy(this.#state, this.#services, target)
  }

  endCopy(): void {
    this.#state.moving = false
    this.#host.noteCleanable(this)
  }

  /**
   * Runs the last step of a move to another log dir, with exclusive access to the files. The step calls `arrive` once
   * the log is served from the new dir. If the step fails before that call, the log stays in the old dir.
   */
  async changeDir<Value>(step: (state: LogState, arrive: (host: LogHost) => void) => Promise<Value>): Promise<Value> {
    await this.#compaction?.settled()
    let running: Promise<Value> | undefined
    await this.#files.exclusively(async () => {
      running = step(this.#state, (host) => (this.#host = host))
      // An error here affects only the copy. If the log itself fails, the log dir reports that failure.
      await running.catch(() => undefined)
    })
    if (running === undefined) throw this.#state.failure ?? new LogUnusableError('the log cannot be moved')
    return running
  }

  /** Closes the log, and persists everything that the next startup needs after a clean shutdown. */
  async close(): Promise<void> {
    const state = this.#state
    await this.#files.exclusively(async () => {
      const flush = (): Promise<void> => flushBeforeClose(state, this.#services, () => this.#announce())
      await this.#services.repeat(state.directory, flush)
      this.#closedCleanly = true
    })
    state.failure ??= new LogUnusableError(`the log ${logName(state)} was closed`)
    await this.#release()
  }

  /** Stops all work on the log without writing anything, because its files are about to be removed. */
  async abandon(): Promise<void> {
    this.#state.failure ??= new LogUnusableError(`the log ${logName(this.#state)} was deleted`)
    await this.#release()
    this.#listener?.(this, 'flushed')
  }

  /** Fails the log as soon as its log dir fails, even if file operations are in progress. Nothing more is written. */
  takeOffline(failure: LogDirOfflineError): void {
    this.#state.failure ??= failure
    void this.#release()
    this.#listener?.(this, 'flushed')
  }

  async #release(): Promise<void> {
    await this.#files.release()
    this.#services.recoveryBudget.forget(this)
  }

  /** Runs a lookup in the files once all appended data has been written to them. */
  async #whenWritten<Value>(work: () => Promise<Value>): Promise<Value> {
    if (activeSegment(this.#state).writtenBytes < activeSegment(this.#state).sizeBytes) await this.flush()
    return withStableFiles(this.#state, work)
  }

  failed(): void {
    if (this.#state.failure instanceof CorruptLogError) this.#host.noteDamage()
    this.#listener?.(this, 'flushed')
  }

  #announce(): void {
    if (this.#state.flushedOffset === this.#announcedOffset) return
    this.#announcedOffset = this.#state.flushedOffset
    this.#listener?.(this, 'flushed')
  }
}
