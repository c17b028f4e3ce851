import { groupBy } from '@gregor/base'
import type { ChildContext } from '@gregor/runtime/child'
import type { AppendableDatabase } from '../../engine/database.ts'
import { quoteName } from '../../engine/quote.ts'
import { hasKeySql, leftOutAdvice } from '../../tables/change-events.ts'
import { RecordLoader } from '../../tables/loader.ts'
import { typedKeyColumnsOf } from '../../tables/table.ts'
import { HORIZON_VARIABLE } from '../plan/aging.ts'
import { PREVIOUS_WATERMARK } from '../plan/fragments.ts'
import type { PlanInput } from '../plan/plan.ts'
import type { ColumnWatch } from '../widen/column-watch.ts'
import { CLOCK_ERROR_MS_MAX, RECENT_RECORDS, type SeenTimes } from './event-times.ts'
import type { InputPartition, Portion } from './input-partition.ts'
import { emptyTable } from './tables.ts'

type RejectionCause =
  | 'unreadable'
  | 'no-key'
  | 'no-time'
  | 'late'
  | 'expression'
  | 'too-large'
  | 'incomplete'
  | 'rebuild'

export interface Rejection {
  readonly portion: Portion
  readonly offset: number
  readonly cause: RejectionCause
  readonly message: string
}

export interface Admission {
  readonly rejections: Rejection[]
  readonly times: Map<InputPartition, SeenTimes>
}

/** Fills the step table of one input with the records that the plan may see. */
export class StepInput {
  /** Creates the step table, or empties it. */
  readonly reset: string
  readonly #database: AppendableDatabase
  readonly #input: PlanInput
  readonly #table: string
  readonly #loader: RecordLoader
  readonly #watch: ColumnWatch
  readonly #rejectsUnreadable: boolean
  /** An expression that evaluates to the reason for rejecting a row, or to NULL. */
  readonly #cause: string | undefined

  constructor(context: Pick<ChildContext, 'call'>, database: AppendableDatabase, input: PlanInput, watch: ColumnWatch) {
    const { table, stepTable, columns, role, eventTime, isLate, isPartlyLate } = input
    const reads = (wanted: string): boolean => columns.some(({ name }) => name === wanted)
    const used = table.columns.filter(({ name }) => reads(name))
    // A query that reads `_error` handles bad records itself. Otherwise only the columns that it reads must be valid.
    this.#rejectsUnreadable =
      (used.length > 0 || typedKeyColumnsOf(table).some(({ name }) => reads(name))) && !reads('_error')
    const checkedTable = this.#rejectsUnreadable ? { ...table, columns: used } : table
    this.#loader = new RecordLoader(context, database, {
      table: checkedTable,
      into: stepTable,
      findings: watch.findings,
      columns
    })
    this.#database = database
    this.#input = input
    this.#watch = watch
    this.#table = quoteName(stepTable)
    this.reset = emptyTable(stepTable, columns)
    const checks = [
      role === 'table' && reads('_key') && `WHEN ${hasKeySql(table)} IS NOT TRUE THEN 'no-key'`,
      eventTime !== undefined &&
        !input.acceptsNoTime &&
        `WHEN NOT coalesce(isfinite(${eventTime}), false) THEN 'no-time'`,
      isLate !== undefined && `WHEN ${isLate} THEN 'late'`,
      isPartlyLate !== undefined && `WHEN ${isPartlyLate} THEN 'partly-late'`
    ].filter(Boolean)
    this.#cause = checks.length === 0 ? undefined : `CASE ${checks.join(' ')} END`
  }

  async load(
    all: readonly Portion[],
    wallMs: number,
    admission: Admission,
    leftOutOf: (portion: Portion) => readonly number[]
  ): Promise<void> {
    const own = all.filter(({ partition, slices }) => partition.input === this.#input && slices.length > 0)
    if (own.length === 0) return
    const portions = new Map(own.map((portion) => [portion.partition.place.partition, portion]))
    const { bad } = await this.#watch.check(this.#loader.load(own.flatMap(({ slices }) => slices)))
    const unreadable = groupBy(this.#rejectsUnreadable ? bad : [], (record) => record.partition)
    for (const [partition, portion] of portions) {
      const leftOut = new Set(leftOutOf(portion))
      const records = unreadable.get(partition)?.filter(({ offset }) => !leftOut.has(offset)) ?? []
      if (leftOut.size + records.length === 0) continue
      const offsets = `SELECT unnest('[${[...leftOut, ...records.map(({ offset }) => offset)].join()}]'::BIGINT[])`
      await this.#database.run(`DELETE FROM ${this.#table} WHERE _partition = ${partition} AND _offset IN (${offsets})`)
      for (const { offset, problem } of records)
        admission.rejections.push({ portion, offset, cause: 'unreadable', message: problem })
    }
    if (this.#cause === undefined) return
    const time = this.#input.eventTime ?? 'NULL::TIMESTAMP'
    const rows = `(SELECT _partition, _offset, _timestamp, ${time} AS time, ${this.#cause} AS cause FROM ${this.#table})`
    const summary = await this.#database.rows<[number, bigint, string | null, number | null, number | null]>(
      `SELECT _partition, count(cause), (max_by(ms, _offset, ${RECENT_RECORDS}) FILTER (ms IS NOT NULL))::VARCHAR,
         max(ms) FILTER (ms <= ${wallMs + CLOCK_ERROR_MS_MAX})::DOUBLE, min(ms - epoch_ms(_timestamp))::DOUBLE
       FROM (SELECT *, CASE WHEN isfinite(time) THEN epoch_ms(time) END AS ms FROM ${rows}) GROUP BY _partition`
    )
    for (const [partition, , last, newestMs, leadMs] of summary) {
      if (last === null) continue
      const lastMs = (JSON.parse(last) as number[]).toReversed()
      const seen = { lastMs, newestMs: newestMs ?? -Infinity, leadMs: leadMs ?? 0 }
      admission.times.set(portions.get(partition)!.partition, seen)
    }
    if (summary.every(([, rejected]) => rejected === 0n)) return
    const rejected = await this.#database.rows<[number, bigint, keyof typeof messages, string, string]>(
      `SELECT _partition, _offset, cause, time::VARCHAR, ${WHY_LATE} FROM ${rows} WHERE cause IS NOT NULL`
    )
    for (const [partition, offset, found, time, why] of rejected) {
      const [cause, message] = [found === 'partly-late' ? 'late' : found, messages[found](time, why)] as const
      admission.rejections.push({ portion: portions.get(partition)!, offset: Number(offset), cause, message })
    }
    await this.#database.run(`DELETE FROM ${this.#table} WHERE ${this.#cause} <> 'partly-late'`)
  }

  /** Call this after the plan's statements. */
  async reportIncomplete(all: readonly Portion[], { rejections }: Admission): Promise<void> {
    const { incomplete } = this.#input
    const own = all.filter(({ partition }) => partition.input === this.#input)
    if (incomplete === undefined || own.length === 0) return
    for (const [partition, offset, names] of await this.#database.rows<[number, bigint, string]>(incomplete))
      rejections.push({
        portion: own.find((portion) => portion.partition.place.partition === partition)!,
        offset: Number(offset),
        cause: 'incomplete',
        message: `the update was applied with NULL for ${names}, because neither it nor an earlier record has the value. ${leftOutAdvice}`
      })
  }
}

/** Only a view has a horizon. */
const WHY_LATE = `coalesce('the view no longer has the state for times before ' || getvariable('${HORIZON_VARIABLE}'),
  'the watermark was already ' || ${PREVIOUS_WATERMARK})`

const messages = {
  'no-key': () => 'the topic is read as a table, but the record has no key',
  'no-time': () => 'the event time is NULL or infinite',
  late: (time: string, why: string) => `the event time is ${time}, but ${why}`,
  // Only the versions of an ASOF JOIN can be late without having an event time.
  'partly-late': (time: string | null, why: string) =>
    time === null
      ? `this version came too late for the records of its time, because ${why}. It applies to later records`
      : `the event time is ${time}, but ${why}, so the record counts only in the results that were still open`
}
