import { Alarm, FetchedRecords } from '@gregor/client'
import type { ChildContext } from '@gregor/runtime/child'
import { SqlError } from '../../sql-error.ts'
import type { Plan } from '../plan/plan.ts'
import type { QueryKind } from '../query-config.ts'
import type { FailedRow } from './failed-rows.ts'
import type { InputPartition, Portion } from './input-partition.ts'
import { InputReader, type ReaderOptions } from './input-reader.ts'
import { PackedRows } from './packed-rows.ts'
import { choosePortions, countOf, firstHalfOf, isTable, restOf, type TableBarrier } from './portions.ts'
import { SilenceWatch } from './silence.ts'
import type { Rejection } from './step-input.ts'
import { StepError, withoutValues } from './step-error.ts'
import type { Stepper } from './stepper.ts'
import { type Advance, type StepTimes, type TimeRules, Watermark } from './watermark.ts'

const STEP_RECORDS_MAX = 50_000
const STEP_INTERVAL_MS = 100
const SLOW_STEP_INTERVAL_MS = 1000
/** Without records, a step can only close windows, which is less urgent. */
const EMPTY_STEP_INTERVAL_MS = 1000
const POLL_MS = 250

export interface Progress {
  readonly rows: PackedRows
  readonly rejections: readonly Rejection[]
  /** The rows of a stream that cannot be computed or written, such as a closed window. */
  readonly failedRows?: readonly FailedRow[] | undefined
  /** The input that this step consumed. Each partition's position has advanced to the end of its portion. */
  readonly portions: readonly Portion[]
  /** Whether the next step can start immediately. */
  readonly hasBacklog: boolean
}

export interface RunningOptions extends Pick<ReaderOptions, 'startOf' | 'trailOf' | 'limitOf' | 'guard'> {
  readonly plan: Plan
  readonly kind: QueryKind
  readonly stepper: Pick<Stepper, 'run'>
  readonly rules: TimeRules
  readonly watermarkMsMax?: number | undefined
  readonly saved?: { readonly watermarkMs: number; readonly newestOf: (partition: InputPartition) => number }
  /** If the query has no state, no window can close, so the watermark can advance without running a step. */
  readonly hasState: () => boolean
}

/** Reads the inputs of a plan, and decides when to run a step and with which records. */
export class RunningQuery {
  readonly reader: InputReader
  readonly watermark: Watermark<InputPartition>
  readonly #context: ChildContext
  readonly #options: RunningOptions
  readonly #alarm: Alarm
  readonly #silence: SilenceWatch
  #barrier: TableBarrier | undefined
  /**
   * The maximum number of records per step. It is halved when a step fails and doubled when one succeeds, so that it
   * stays close to the number of records between failures.
   */
  #limit = STEP_RECORDS_MAX
  /** The unprocessed records of a failed step. The next steps bisect them to find the record that caused the failure. */
  #failed: readonly Portion[] = []
  #steps = 0
  #nextStepAtMs = 0
  #nextEmptyStepAtMs = 0
  /** Set after a step that held the watermark back. */
  #mustCloseWindows = false

  constructor(context: ChildContext, options: RunningOptions) {
    const { plan, rules, saved } = options
    this.#context = context
    this.#options = options
    this.#alarm = new Alarm(context.pause)
    this.watermark = new Watermark(rules, saved?.watermarkMs)
    this.#silence = new SilenceWatch(context, this.watermark, options.kind)
    const onPartition = (partition: InputPartition): void => {
      if (partition.input.eventTime !== undefined)
        this.watermark.add(partition, this.#nowMs(), saved?.newestOf(partition))
    }
    this.reader = new InputReader(context, { ...options, inputs: plan.inputs, onPartition, onChange: this.#alarm.ring })
  }

  /** Runs the next step when it is due. Returns undefined after a short wait if there is nothing to do. */
  async next(): Promise<Progress | undefined> {
    // The first step has no records. It produces the initial row of a view such as `count(*)`, and verifies that the
    // plan can run.
    if (this.#steps === 0) return this.#run([], this.watermark.currentMs)
    if (this.#nextStepAtMs > this.#nowMs()) await this.#context.pause(this.#nextStepAtMs - this.#nowMs())
    this.#alarm.reset()
    this.reader.check()
    this.#silence.update(this.reader.partitions)
    const startedAtMs = this.#nowMs()
    const portions = this.#mustCloseWindows ? [] : await this.#choose()
    const progress = countOf(portions) > 0 ? await this.#stepWith(portions) : await this.#stepWithoutRecords(portions)
    if (progress === undefined) await this.#alarm.sleep(POLL_MS)
    else if (!progress.hasBacklog) {
      const intervalMs = Math.min(2 * (this.#nowMs() - startedAtMs), SLOW_STEP_INTERVAL_MS)
      this.#nextStepAtMs = startedAtMs + Math.max(STEP_INTERVAL_MS, intervalMs)
    }
    return progress
  }

  /** Runs a step without records that moves the watermark to a given time. */
  moveWatermarkTo(watermarkMs: number): Promise<Progress> {
    return this.#run([], watermarkMs)
  }

  /** Runs a step over records that do not come from the reader. Their times count from the next step on. */
  stepAside(portions: readonly Portion[]): Promise<Progress> {
    return this.#run(portions, this.watermark.currentMs)
  }

  /** An input whose query is known not to be up to date. */
  get lateUpstream(): string | undefined {
    return [...this.#silence.lateTopics][0]
  }

  async #choose(): Promise<readonly Portion[]> {
    if (this.#failed.length > 0) return firstHalfOf(this.#failed)
    const { partitions } = this.reader
    const tables = partitions.filter(isTable)
    const streams = partitions.filter((partition) => !isTable(partition))
    const share = Math.ceil(STEP_RECORDS_MAX / partitions.length)
    const paused = this.watermark.runningAhead(
      (partition) => partition.isCutShort || partition.peek(share).endOffset < partition.fetchOffset
    )
    // A table is never paused, because the streams may be waiting for it.
    const active = streams.filter((partition) => !paused.has(partition))
    if (tables.length > 0 && active.every((partition) => partition.position >= (this.#barrier?.get(partition) ?? 0))) {
      const fetched = streams.map((partition) => [partition, partition.fetchOffset] as const)
      const isNeeded = active.some(({ hasBuffered }) => hasBuffered)
      this.#barrier = new Map(isNeeded ? [...fetched, ...(await this.reader.endsOf(tables))] : [])
    }
    return choosePortions([...tables, ...active], this.#limit, this.#barrier)
  }

  async #stepWith(portions: readonly Portion[]): Promise<Progress> {
    const count = countOf(portions)
    const isBisecting = this.#failed.length > 0
    // A record that may have caused a failure is processed without advancing the watermark, so that the record is not
    // blamed if closing a window fails.
    const isSuspect = count === 1 && (isBisecting || this.#limit === 1)
    try {
      const progress = await this.#run(portions, isSuspect ? this.watermark.currentMs : undefined)
      if (!isBisecting) this.#limit = Math.min(2 * this.#limit, STEP_RECORDS_MAX)
      this.#mustCloseWindows = isSuspect
      return progress
    } catch (error) {
      if (!(error instanceof StepError)) throw error
      if (!isBisecting) this.#limit = Math.ceil(count / 2)
      this.#failed = restOf(portions)
      if (!isSuspect) return { rows: PackedRows.none, rejections: [], portions: [], hasBacklog: true }
      if (error.blame === undefined) throw error
      const portion = this.#failed[0]!
      const { bytes, batches, fromOffset } = portion.slices[0]!.records
      // The record's offset cannot be taken from the batch header, because compaction may have removed the batch's
      // first and last records.
      const [first] = new FetchedRecords(bytes, batches, fromOffset)
      const { offset } = first!
      return this.#advance(portions, PackedRows.none, [{ portion, offset, cause: error.blame, message: error.message }])
    }
  }

  /** Runs a step that has no records. Any portions contain only transaction markers and aborted records. */
  async #stepWithoutRecords(portions: readonly Portion[]): Promise<Progress | undefined> {
    if (portions.length > 0) return this.#advance(portions, PackedRows.none, [])
    const nowMs = this.#nowMs()
    const advance = this.#advanceAfter([], new Map())
    const isDue = this.#mustCloseWindows || nowMs >= this.#nextEmptyStepAtMs
    if (this.#mustCloseWindows) this.#alarm.ring()
    this.#mustCloseWindows = false
    if (!isDue || advance.watermarkMs === this.watermark.currentMs) return undefined
    this.#nextEmptyStepAtMs = nowMs + EMPTY_STEP_INTERVAL_MS
    // No result of a view waits for the watermark.
    if (this.#options.kind === 'stream' && this.#options.hasState()) return this.#closeWindows()
    this.watermark.advance(advance, nowMs)
    return undefined
  }

  async #closeWindows(): Promise<Progress> {
    return this.#run([]).catch((error: unknown) => {
      if (!(error instanceof StepError)) throw error
      const advice =
        error.blame === 'expression' ? ' Wrap the expression in TRY(…), so that it gives NULL instead.' : ''
      throw new SqlError(error.kind, `The query cannot close a window: ${withoutValues(error.message)}.${advice}`)
    })
  }

  /** Without `fixedMs`, the step's records decide where the watermark moves. */
  async #run(portions: readonly Portion[], fixedMs?: number): Promise<Progress> {
    const { watermark } = this
    let advance: Advance<InputPartition> | undefined
    const { rows, rejections, failedRows } = await this.#options.stepper.run(portions, watermark.currentMs, (times) => {
      advance = { ...this.#advanceAfter(portions, times), ...(fixedMs !== undefined && { watermarkMs: fixedMs }) }
      return advance.watermarkMs
    })
    watermark.advance(advance!, this.#nowMs())
    return { ...this.#advance(portions, rows, rejections), failedRows }
  }

  #advanceAfter(portions: readonly Portion[], times: StepTimes<InputPartition>): Advance<InputPartition> {
    const ends = new Map(portions.map(({ partition, endOffset }) => [partition, endOffset]))
    const hasUnread = (partition: InputPartition): boolean =>
      partition.isCutShort || (ends.get(partition) ?? partition.position) < partition.fetchOffset
    const advance = this.watermark.after(times, hasUnread, this.#context.clock.wallMs())
    return { ...advance, watermarkMs: Math.min(advance.watermarkMs, this.#options.watermarkMsMax ?? Infinity) }
  }

  #advance(portions: readonly Portion[], rows: PackedRows, rejections: readonly Rejection[]): Progress {
    this.#steps++
    for (const { partition, endOffset } of portions) {
      partition.advanceTo(endOffset)
      partition.servedIn = this.#steps
    }
    this.reader.resume()
    const isFull = this.#failed.length > 0 || countOf(portions) >= Math.ceil(this.#limit / 2)
    this.#failed = restOf(this.#failed)
    const hasBacklog = this.reader.partitions.some(
      ({ hasBuffered, isCutShort }) => hasBuffered && (isFull || isCutShort)
    )
    return { rows, rejections, portions, hasBacklog }
  }

  #nowMs(): number {
    return this.#context.clock.monotonicMs()
  }
}
