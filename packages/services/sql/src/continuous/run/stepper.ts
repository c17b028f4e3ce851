import type { ChildContext } from '@gregor/runtime/child'
import type { AppendableDatabase } from '../../engine/database.ts'
import { isAging } from '../plan/aging.ts'
import { failedRowsTable } from '../plan/failures.ts'
import { type Plan, STEP_TIMES } from '../plan/plan.ts'
import { ColumnWatch } from '../widen/column-watch.ts'
import { creatingDisk } from './disk-tables.ts'
import { type FailedRow, MissingRows, rowsSetAside } from './failed-rows.ts'
import { RebuildNeeded } from './input-errors.ts'
import type { InputPartition, Portion } from './input-partition.ts'
import { PackedRows } from './packed-rows.ts'
import { classified, StepError } from './step-error.ts'
import { type Admission, StepInput } from './step-input.ts'
import { emptyChangedKeys, emptyState, timestampOf } from './tables.ts'
import { type OutputLimits, splitUnwritable } from './unwritable-rows.ts'
import type { StepTimes } from './watermark.ts'

export interface StepOutcome extends Pick<Admission, 'rejections'> {
  readonly rows: PackedRows
  /** Only for a stream. A view has `missingRows`. */
  readonly failedRows?: readonly FailedRow[]
}

export interface StepperOptions extends OutputLimits {
  readonly plan: Plan
  /** The SELECT for `PackedRows` that reads the results of a step. */
  readonly select: string
}

interface Step {
  readonly portions: readonly Portion[]
  readonly previousMs: number
  readonly watermarkAfter: (times: StepTimes<InputPartition>) => number
}

/** Runs the steps of a plan. Each step is one DuckDB transaction. */
export class Stepper {
  /** Returns the offsets of the records that the plan must not see. They are not reported as rejected either. */
  leftOutOf: (portion: Portion) => readonly number[] = () => []
  readonly #context: Pick<ChildContext, 'call' | 'clock'>
  readonly #database: AppendableDatabase
  readonly #options: StepperOptions
  readonly #inputs: readonly StepInput[]
  readonly #missing: MissingRows | undefined
  #isLoaded = false
  /** The step tables that were empty in the last step that succeeded. */
  #idle: readonly string[] = []

  constructor(context: Pick<ChildContext, 'call' | 'clock'>, database: AppendableDatabase, options: StepperOptions) {
    this.#context = context
    this.#database = database
    this.#options = options
    this.#inputs = options.plan.inputs.map(
      (input) => new StepInput(context, database, input, new ColumnWatch(options.plan, input))
    )
    const { state, failures } = options.plan
    if (failures && state.includes(failedRowsTable)) this.#missing = new MissingRows(database, failures)
  }

  /** How many rows a view lacks because they cannot be computed or written, and why. */
  get missingRows(): { failedRows: number; failedRowError: string | null } | undefined {
    return this.#missing && { failedRows: this.#missing.count, failedRowError: this.#missing.error }
  }

  async createTables(): Promise<void> {
    const { state } = this.#options.plan
    const statements = [
      setTimes(-Infinity, -Infinity),
      ...this.#inputs.map(({ reset }) => reset),
      ...state.flatMap((table) => [emptyState(table), emptyChangedKeys(table)]),
      ...state.filter(isAging).flatMap(creatingDisk)
    ]
    await this.#database.run(statements.join(';\n'))
  }

  async run(
    portions: Step['portions'],
    previousMs: number,
    watermarkAfter: Step['watermarkAfter']
  ): Promise<StepOutcome> {
    const { plan } = this.#options
    const { failures } = plan
    const step = { portions, previousMs, watermarkAfter }
    if (!this.#isLoaded) await this.#missing?.load()
    this.#isLoaded = true
    if (failures === undefined || failures.sites.length === 0) return this.#noted(await this.#attempt(step, plan.step))
    // Only the version that sets rows aside notices when a missing row leaves the result.
    if (!this.#missing?.count) {
      const usual = await this.#attempt(step, plan.step).catch(unlessExpression)
      if (usual !== undefined) return this.#noted(usual)
    }
    const outcome = await this.#attempt(step, failures.step)
    await this.#missing?.noteSetAside()
    const setAside = this.#missing ? [] : await rowsSetAside(this.#database, failures)
    return this.#noted({ ...outcome, failedRows: [...setAside, ...outcome.failedRows] })
  }

  async #noted(outcome: Required<StepOutcome>): Promise<StepOutcome> {
    await this.#missing?.noteWritten(outcome.rows, outcome.failedRows)
    return this.#missing ? { ...outcome, failedRows: [] } : outcome
  }

  async #attempt(
    { portions, previousMs, watermarkAfter }: Step,
    step: readonly string[]
  ): Promise<Required<StepOutcome>> {
    const { inputs, upkeep, failures } = this.#options.plan
    const blamesRecords = failures?.blamesRecords ?? true
    const busy = new Set(portions.filter(({ slices }) => slices.length > 0).map(({ partition }) => partition.input))
    const idle = inputs.filter((input) => !busy.has(input)).map(({ stepTable }) => stepTable)
    // Most steps of a lookup change no row of the table, but planning its statements would take a fifth of their time.
    const settled = new Set<string | undefined>(idle.filter((table) => this.#idle.includes(table)))
    const statements = step.filter((sql) => !settled.has(upkeep.get(sql)))
    const admission: Admission = { rejections: [], times: new Map() }
    await this.#database.run(`BEGIN; ${setTimes(previousMs, previousMs)}`)
    try {
      const wallMs = this.#context.clock.wallMs()
      for (const input of this.#inputs) await input.load(portions, wallMs, admission, this.leftOutOf)
      const watermarkMs = watermarkAfter(admission.times)
      const times = watermarkMs === previousMs ? [] : [setTimes(previousMs, watermarkMs)]
      if (times.length + statements.length > 0) await this.#database.run([...times, ...statements].join(';\n'))
      for (const input of this.#inputs) await input.reportIncomplete(portions, admission)
      const all = await PackedRows.read(this.#database, this.#options.select)
      const { rows, failed: failedRows } = splitUnwritable(all, this.#options, { deletes: this.#missing !== undefined })
      if (blamesRecords && failedRows[0]) throw new StepError(failedRows[0].cause, failedRows[0].message)
      await this.#database.run([...this.#inputs.map(({ reset }) => reset), 'COMMIT'].join(';\n'))
      this.#idle = idle
      return { rejections: admission.rejections, rows, failedRows }
    } catch (error) {
      const failure = classified(error)
      if (failure instanceof StepError || failure instanceof RebuildNeeded) await this.#database.run('ROLLBACK')
      throw failure
    }
  }
}

function unlessExpression(error: unknown): undefined {
  if (error instanceof StepError && error.blame === 'expression') return undefined
  throw error
}

const setTimes = (previousMs: number, watermarkMs: number): string =>
  `CREATE OR REPLACE TEMP TABLE ${STEP_TIMES} AS
   SELECT ${timestampOf(previousMs)} AS previous_watermark, ${timestampOf(watermarkMs)} AS watermark`
