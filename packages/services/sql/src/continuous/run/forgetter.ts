import type { ChildContext } from '@gregor/runtime/child'
import type { Database } from '../../engine/database.ts'
import { askBroker } from '../calls.ts'
import { HORIZON_VARIABLE, isAging } from '../plan/aging.ts'
import type { Plan } from '../plan/plan.ts'
import { type AgingTable, forgetting } from './disk-tables.ts'
import { type Horizon, horizonAt, needsMark, withMark } from './horizon.ts'
import { timestampOf } from './tables.ts'

/** Each forgotten row is a tombstone in the next commit, so a commit gets at most this many for each table. */
const BATCH_ROWS = 100_000
const RETENTION_CHECK_INTERVAL_MS = 60_000
/** An input that expires at once still has records that are a little late. */
const DEFAULT_RETENTION_MS_MIN = 3_600_000

export interface ForgetterOptions {
  readonly plan: Plan
  readonly horizon: Horizon
  /** By default, state is kept for as long as the inputs keep their records. */
  readonly retentionMs: number | undefined
}

/** Deletes the state of a view's old windows, and makes the plan reject the records that would need it. */
export class Forgetter {
  horizon: Horizon
  readonly #context: Pick<ChildContext, 'call' | 'clock'>
  readonly #database: Database
  readonly #options: ForgetterOptions
  readonly #tables: readonly AgingTable[]
  #inputRetention = { ms: Infinity, atMs: -Infinity }
  #hasRead = false
  #hasRowsLeft: boolean

  constructor(context: Pick<ChildContext, 'call' | 'clock'>, database: Database, options: ForgetterOptions) {
    this.#context = context
    this.#database = database
    this.#options = options
    this.#tables = options.plan.state.filter(isAging)
    this.horizon = options.horizon
    this.#hasRowsLeft = options.horizon.timeMs !== null
  }

  /** Must be called before the first step. */
  async apply(): Promise<void> {
    if (this.#tables.length > 0) await this.#database.run(`SET VARIABLE ${HORIZON_VARIABLE} = ${this.#limit()}`)
  }

  noteRecords(): void {
    this.#hasRead = true
  }

  /** Runs between steps. Returns true if the horizon or the state has changed. */
  async forget(watermarkMs: number): Promise<boolean> {
    if (!this.#options.plan.canForget) return false
    const [wallMs, retentionMs] = [this.#context.clock.wallMs(), await this.#retentionMs()]
    const previousMs = this.horizon.timeMs
    if (this.#hasRead && watermarkMs > -Infinity && needsMark(this.horizon, wallMs, retentionMs)) {
      const typicalMs = await this.#typicalTimeMs()
      if (typicalMs !== null) this.horizon = withMark(this.horizon, wallMs, Math.min(watermarkMs, typicalMs))
    }
    this.#hasRead = false
    this.horizon = horizonAt(this.horizon, wallMs, retentionMs)
    if (this.horizon.timeMs === previousMs && !this.#hasRowsLeft) return false
    await this.apply()
    await this.#database.run(this.#tables.flatMap((table) => forgetting(table, this.#limit(), BATCH_ROWS)).join(';\n'))
    const counts = this.#tables.map(({ changedKeys }) => `(SELECT count(*) FROM ${changedKeys})`)
    const [most] = (await this.#database.rows<[bigint]>(`SELECT greatest(${counts.join(', ')})`))[0]!
    this.#hasRowsLeft = most >= BATCH_ROWS
    return true
  }

  /** The rows in memory are the recently changed ones. Unlike the watermark, their times can go back after a leap. */
  async #typicalTimeMs(): Promise<number | null> {
    const timed = this.#tables.filter(({ aging }) => aging.versionKey === undefined)
    const medians = timed.map(({ name, aging }) => `(SELECT median(epoch_ms(${aging.times[0]})) FROM ${name})`)
    return (await this.#database.rows<[number | null]>(`SELECT floor(least(${medians.join(', ')}))`))[0]![0]
  }

  async #retentionMs(): Promise<number> {
    const { plan, retentionMs } = this.#options
    if (retentionMs !== undefined) return retentionMs
    const atMs = this.#context.clock.monotonicMs()
    if (atMs - this.#inputRetention.atMs >= RETENTION_CHECK_INTERVAL_MS) {
      const timed = plan.inputs.filter(({ eventTime }) => eventTime !== undefined)
      const all = await Promise.all(
        timed.map(({ table: { topic } }) => askBroker(this.#context, 'sql.retentionMs', { topic }))
      )
      this.#inputRetention = { ms: Math.max(DEFAULT_RETENTION_MS_MIN, ...all.map((ms) => ms ?? Infinity)), atMs }
    }
    return this.#inputRetention.ms
  }

  #limit(): string {
    return timestampOf(this.horizon.timeMs ?? -Infinity)
  }
}
