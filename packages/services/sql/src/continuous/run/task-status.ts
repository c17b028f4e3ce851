import { isDeepStrictEqual } from 'node:util'
import type { TaskContext, TaskReport } from '@gregor/jobs'
import type { Plan } from '../plan/plan.ts'
import { DEFAULT_LATENESS_MS, type QueryConfig } from '../query-config.ts'
import type { Ledger } from '../replay/ledger.ts'
import { tablesText } from '../replay/replaced.ts'
import type { Checkpoint } from './checkpoint.ts'
import { lastingDetails } from './figures.ts'
import type { Forgetter } from './forgetter.ts'
import type { InputGuard } from './input-guard.ts'
import type { RunningQuery } from './running-query.ts'
import type { StateTables } from './state-tables.ts'
import type { Stepper } from './stepper.ts'
import { type Stuck, StuckWatch } from './stuck-watermark.ts'

const REPORT_INTERVAL_MS = 1000
/** Figures that change without a step get a commit of their own, at most this often. */
const SAVE_INTERVAL_MS = 30_000

type Details = TaskReport['details']

interface Sources {
  readonly plan: Plan
  readonly stepper: Pick<Stepper, 'missingRows'>
  readonly guard: Pick<InputGuard, 'trimmed'>
  readonly query: RunningQuery
  readonly state: StateTables
  /** Set if the state ages. */
  readonly forgetter: Forgetter | undefined
}

/** Reports a task's figures to its broker. Each checkpoint has them too, for the time after the task has ended. */
export class TaskStatus {
  readonly #context: TaskContext<QueryConfig>
  readonly #sources: Sources
  readonly #watch: StuckWatch
  #stuck: Stuck | undefined
  #saved: { readonly figures: Details | undefined; readonly atMs: number }
  #reportedAtMs = -Infinity

  constructor(context: TaskContext<QueryConfig>, sources: Sources, checkpoint: Checkpoint | undefined) {
    this.#context = context
    this.#sources = sources
    this.#watch = new StuckWatch(Number(checkpoint?.figures?.['watermarkStuckSeconds'] ?? 0))
    this.#saved = { figures: checkpoint?.figures, atMs: context.clock.monotonicMs() }
  }

  get hasChanged(): boolean {
    return !isDeepStrictEqual(this.#figures(), this.#saved.figures)
  }

  get isSaveDue(): boolean {
    return this.#context.clock.monotonicMs() - this.#saved.atMs >= SAVE_INTERVAL_MS && this.hasChanged
  }

  /** Returns the figures for a checkpoint. */
  save(): Details {
    const figures = this.#figures()
    this.#saved = { figures, atMs: this.#context.clock.monotonicMs() }
    return figures
  }

  report(ledger: Ledger): void {
    const { clock, job } = this.#context
    const { reader, watermark } = this.#sources.query
    const nowMs = clock.monotonicMs()
    if (nowMs - this.#reportedAtMs < REPORT_INTERVAL_MS) return
    this.#reportedAtMs = nowMs
    this.#stuck = this.#measureWatermark(nowMs)
    const caughtUpAtMs = reader.partitions.reduce((least, partition) => Math.min(least, partition.caughtUpAtMs), nowMs)
    const { rebuilt } = job.config
    const details = {
      ...(rebuilt !== undefined && { rebuilt }),
      ...lastingDetails({ ...ledger, figures: this.#figures(), watermarkMs: watermark.currentMs }),
      // Until the task has reached the end of its input, it does not know how old the backlog is.
      ...(caughtUpAtMs === -Infinity
        ? { secondsBehind: null, catchingUp: 'yes' }
        : { secondsBehind: Math.floor((nowMs - caughtUpAtMs) / 1000) })
    }
    this.#context.report({ phase: 'running', details })
  }

  #figures(): Details {
    const { plan, stepper, guard, state, forgetter } = this.#sources
    const tables = tablesText(plan)
    return {
      shape: plan.shape,
      ...(tables !== '' && { tables }),
      ...stepper.missingRows,
      ...(guard.trimmed !== undefined && { trimmedTable: guard.trimmed }),
      stateBytes: state.bytes,
      stateRows: state.totalRows,
      ...(forgetter && {
        stateDiskBytes: state.diskBytes,
        stateDiskRows: state.diskRows,
        horizon: new Date(forgetter.horizon.timeMs ?? NaN).toJSON()
      }),
      ...this.#stuck
    }
  }

  /** A view writes its rows without waiting for the watermark. */
  #measureWatermark(nowMs: number): Stuck | undefined {
    const {
      kind,
      options: { latenessMs = DEFAULT_LATENESS_MS }
    } = this.#context.job.config
    const { query, state } = this.#sources
    const timed = query.reader.partitions.filter(({ input }) => input.eventTime !== undefined)
    if (kind === 'view' || timed.length === 0) return undefined
    return this.#watch.update({
      nowMs,
      wallMs: this.#context.clock.wallMs(),
      watermarkMs: query.watermark.currentMs,
      latenessMs,
      partitions: timed.map((partition) => ({
        place: partition.place,
        position: partition.position,
        allowsMs: query.watermark.newestOf(partition) - latenessMs
      })),
      lateUpstream: query.lateUpstream,
      hasState: state.totalRows > 0
    })
  }
}
