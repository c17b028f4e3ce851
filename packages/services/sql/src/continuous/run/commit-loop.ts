import type { TaskContext } from '@gregor/jobs'
import type { Database } from '../../engine/database.ts'
import { isAging } from '../plan/aging.ts'
import type { Plan } from '../plan/plan.ts'
import { DEFAULT_IDLE_MS, DEFAULT_LATENESS_MS, type QueryConfig } from '../query-config.ts'
import { counting, type Ledger, ledgerOf } from '../replay/ledger.ts'
import type { ReplayHost } from '../replay/replayer.ts'
import type { Settler } from '../replay/settler.ts'
import { type Checkpoint, finiteOrNull, horizonOf, savedState } from './checkpoint.ts'
import type { StepSink } from './committer.ts'
import type { InputGuard } from './input-guard.ts'
import type { InputReader, ReaderOptions } from './input-reader.ts'
import { Forgetter } from './forgetter.ts'
import type { PackedRows } from './packed-rows.ts'
import type { Restored } from './restore.ts'
import { type Progress, RunningQuery } from './running-query.ts'
import { savedPartition, startOffset } from './start-offsets.ts'
import { savingCache } from './state-cache.ts'
import type { StateSize } from './state-limits.ts'
import { StateTables } from './state-tables.ts'
import type { Stepper } from './stepper.ts'
import { TaskStatus } from './task-status.ts'

/** While there is a backlog or no output, steps are batched into one commit for up to this long. */
const COMMIT_INTERVAL_MS = 1000
const CACHE_INTERVAL_MS = 30_000
/** The local cache file is rewritten only if a restore would otherwise have to read at least this many records. */
const UNCACHED_RECORDS_MIN = 50_000

/** Ends a loop before its context stops. */
export interface Goal extends Pick<ReaderOptions, 'limitOf'> {
  readonly isReached: (reader: InputReader) => boolean | Promise<boolean>
  readonly watermarkMsMax?: number | undefined
  /** The last step moves the watermark at least to this time. */
  readonly lastWatermarkMs?: () => Promise<number>
}

export interface LoopParts {
  readonly plan: Plan
  readonly database: Database
  readonly stepper: Stepper
  readonly committer: StepSink
  readonly restored: Restored
  readonly guard: InputGuard
  readonly settler?: Settler | undefined
  readonly goal?: Goal | undefined
  /** Runs before any input is processed. */
  readonly onStart?: (host: ReplayHost) => Promise<void>
  /** These two checks throw if the query must not continue. */
  readonly checkState: (size: StateSize) => void
  readonly checkCommit: () => Promise<void>
}

/** Runs steps and commits them. */
export class CommitLoop {
  readonly #context: TaskContext<QueryConfig>
  readonly #parts: LoopParts
  readonly #state: StateTables
  readonly #forgetter: Forgetter
  readonly #query: RunningQuery
  #checkpoint: Checkpoint | undefined
  #ledger: Ledger
  readonly #status: TaskStatus
  /** The time at which the first uncommitted step ended. */
  #uncommittedSinceMs: number | undefined
  #hasOutput = false
  #hasMoved = false
  #cache: { readonly offset: number; readonly atMs: number }

  constructor(context: TaskContext<QueryConfig>, parts: LoopParts) {
    const { plan, database, stepper, restored } = parts
    const { config, taskCount } = context.job
    const { checkpoint } = restored
    this.#context = context
    this.#parts = parts
    this.#checkpoint = checkpoint
    this.#ledger = ledgerOf(checkpoint)
    this.#cache = { offset: restored.cachedOffset, atMs: this.#nowMs() }
    this.#state = new StateTables(database, plan.state)
    const { retentionMs } = config.options
    this.#forgetter = new Forgetter(context, database, { plan, horizon: horizonOf(checkpoint), retentionMs })
    parts.committer.stateOffset = restored.end
    this.#query = new RunningQuery(context, {
      plan,
      kind: config.kind,
      stepper,
      rules: {
        latenessMs: config.options.latenessMs ?? DEFAULT_LATENESS_MS,
        idleMs: config.options.idleMs ?? DEFAULT_IDLE_MS
      },
      saved: {
        watermarkMs: checkpoint?.watermarkMs ?? -Infinity,
        newestOf: ({ input, topicId, place: { partition } }) =>
          savedPartition(config, checkpoint, { input, topicId, partition })?.newestMs ?? -Infinity
      },
      startOf: (input, topicId, partition) =>
        partition % taskCount === context.task
          ? startOffset(config, checkpoint, { input, topicId, partition })
          : undefined,
      trailOf: (input, topicId, partition) => savedPartition(config, checkpoint, { input, topicId, partition }),
      guard: parts.guard,
      limitOf: parts.goal?.limitOf,
      watermarkMsMax: parts.goal?.watermarkMsMax,
      hasState: () => this.#state.totalRows > 0 || this.#uncommittedSinceMs !== undefined
    })
    const ages = plan.state.some(isAging)
    this.#status = new TaskStatus(
      context,
      {
        plan,
        stepper,
        guard: parts.guard,
        query: this.#query,
        state: this.#state,
        forgetter: ages ? this.#forgetter : undefined
      },
      checkpoint
    )
  }

  async run(): Promise<void> {
    const { goal } = this.#parts
    try {
      await this.#forgetter.apply()
      await this.#state.settle(this.#query.watermark.currentMs)
      this.#parts.checkState(this.#state)
      await this.#query.reader.start()
      // The first commit records the start offsets, so that the group's lag can be measured.
      if (this.#checkpoint === undefined) await this.#commit({ isForced: true })
      await this.#parts.onStart?.(this.#replayHost())
      do await this.#turn()
      while (!this.#context.stopping.aborted && !(await goal?.isReached(this.#query.reader)))
      const lastMs = (await goal?.lastWatermarkMs?.()) ?? -Infinity
      if (lastMs > this.#query.watermark.currentMs) await this.#take(await this.#query.moveWatermarkTo(lastMs))
      await this.#commit({
        isForced:
          goal !== undefined ||
          finiteOrNull(this.#query.watermark.currentMs) !== this.#checkpoint!.watermarkMs ||
          this.#status.hasChanged
      })
      if (this.#parts.committer.stateOffset !== this.#cache.offset) await this.#saveCache()
    } finally {
      this.#query.reader.close()
    }
  }

  #replayHost(): ReplayHost {
    const commit = async (ledger: Ledger): Promise<void> => {
      this.#ledger = ledger
      if (ledger.rejectedRecords === 0) this.#parts.settler?.clear()
      // A replayed record changes the state, although no position moves.
      this.#hasMoved = true
      await this.#commit({ isForced: true })
      this.#status.report(ledger)
    }
    return { query: this.#query, ledger: this.#ledger, take: (progress) => this.#take(progress), commit }
  }

  async #turn(): Promise<void> {
    const progress = await this.#query.next()
    if (progress !== undefined) await this.#take(progress)
    const isUrgent = this.#hasOutput && progress?.hasBacklog !== true
    if (isUrgent || this.#nowMs() - (this.#uncommittedSinceMs ?? Infinity) >= COMMIT_INTERVAL_MS) await this.#commit()
    if (!this.#hasOutput) this.#status.report(this.#ledger)
    if (this.#uncommittedSinceMs === undefined) await this.#tidy()
  }

  /** Runs while everything is committed. */
  async #tidy(): Promise<void> {
    const watermarkMs = this.#query.watermark.currentMs
    if ((await this.#forgetter.forget(watermarkMs)) || this.#status.isSaveDue) await this.#commit({ isForced: true })
    const isTime = this.#nowMs() - this.#cache.atMs >= CACHE_INTERVAL_MS
    const uncached = this.#parts.committer.stateOffset - this.#cache.offset
    const isCacheDue = isTime && uncached >= Math.max(UNCACHED_RECORDS_MIN, this.#state.totalRows)
    if (isCacheDue || (await this.#state.isMoveDue(watermarkMs, isTime))) await this.#saveCache()
  }

  async #take(progress: Progress): Promise<void> {
    const causes = await this.#parts.committer.write(progress)
    if (causes.length > 0) this.#ledger = counting(this.#ledger, causes)
    this.#ledger = this.#parts.settler?.after(progress, this.#ledger) ?? this.#ledger
    if (progress.failedRows?.length)
      this.#ledger = { ...this.#ledger, lostRows: (this.#ledger.lostRows ?? 0) + progress.failedRows.length }
    this.#uncommittedSinceMs ??= this.#nowMs()
    this.#hasOutput ||= progress.rows.count + progress.rejections.length + (progress.failedRows?.length ?? 0) > 0
    this.#hasMoved ||= progress.portions.length > 0
    if (this.#hasMoved) this.#forgetter.noteRecords()
  }

  async #commit({ isForced = false } = {}): Promise<void> {
    if (this.#uncommittedSinceMs === undefined && !isForced) return
    const changes = await this.#state.changedRows()
    // If only the watermark has moved, nothing depends on it yet, so it need not be saved.
    if (isForced || this.#hasOutput || this.#hasMoved || changes.count > 0) await this.#write(changes)
    this.#uncommittedSinceMs = undefined
    this.#hasOutput = this.#hasMoved = false
  }

  async #write(changes: PackedRows): Promise<void> {
    const { plan, committer, checkState, checkCommit } = this.#parts
    const { reader, watermark } = this.#query
    if (changes.count > 0 || this.#hasMoved) await this.#state.settle(watermark.currentMs)
    await checkCommit()
    const wallOffsetMs = this.#context.clock.wallMs() - this.#nowMs()
    const checkpoint: Checkpoint = {
      version: 1,
      build: this.#context.job.config.build,
      stateFrom: this.#checkpoint?.stateFrom,
      partitions: reader.partitions.map((partition) => ({
        ...partition.place,
        role: partition.input.role,
        topicId: partition.topicId,
        offset: partition.position,
        ...partition.trail(wallOffsetMs),
        newestMs: finiteOrNull(watermark.newestOf(partition))
      })),
      watermarkMs: finiteOrNull(watermark.currentMs),
      ...(plan.state.some(isAging) && { horizon: this.#forgetter.horizon }),
      ...ledgerOf(this.#ledger),
      figures: this.#status.save(),
      ...savedState(plan.state, this.#state.rows)
    }
    await committer.commit(changes, checkpoint)
    this.#checkpoint = checkpoint
    checkState(this.#state)
  }

  async #saveCache(): Promise<void> {
    const { plan, committer, restored } = this.#parts
    const offset = committer.stateOffset
    if (plan.state.length === 0) return
    await this.#state.move(
      savingCache(plan.state, { topicId: restored.topicId, offset, checkpoint: this.#checkpoint! })
    )
    this.#cache = { offset, atMs: this.#nowMs() }
  }

  #nowMs(): number {
    return this.#context.clock.monotonicMs()
  }
}
