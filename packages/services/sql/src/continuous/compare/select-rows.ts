import type { ChildContext } from '@gregor/runtime/child'
import { quoteName } from '../../engine/quote.ts'
import { jsonArrayOf } from '../../engine/row-json.ts'
import { bindSelect, explained } from '../../query/bound-select.ts'
import type { QueryEngine } from '../../query/engine.ts'
import { Guesses } from '../../query/guesses.ts'
import type { QueryLimits } from '../../query/limits.ts'
import { ScanReport } from '../../query/scan-report.ts'
import { connectScans, dropViews, warnOfUnknownValues } from '../../query/topic-views.ts'
import { wantedFieldsOf } from '../../syntax/wanted-fields.ts'
import type { TableDefinition } from '../../tables/table.ts'
import type { PlanOutput } from '../plan/plan.ts'
import { recordOf } from '../run/output-rows.ts'
import { keyColumnsOf } from '../run/tables.ts'
import { fixedClock } from './clock.ts'
import type { Reach } from './reach.ts'

/** A longer key is replaced by its hash. A collision does no harm, because the rows that share a text are numbered. */
const NUMBERED_KEY_BYTES_MAX = 200

export interface SelectRun {
  readonly select: string
  readonly tables: ReadonlyMap<string, TableDefinition>
  readonly output: Pick<PlanOutput, 'columns' | 'key' | 'isNumbered'>
  readonly reach: readonly Reach[]
  readonly nowMs: number
  readonly limits: QueryLimits
  /** The name of the table to create. It has the columns that `compareView` wants. */
  readonly into: string
  /** Presents the newest records first, which shows where the result depends on their order. */
  readonly isReversed?: boolean
  /** Set if the caller wants to know whether the records fit their inferred columns. */
  readonly checksGuesses?: boolean
}

export interface Selected {
  readonly report: ScanReport
  /** Set if the records need other columns. The rows are then not right. */
  readonly widerTables: ReadonlyMap<string, TableDefinition> | undefined
}

/** Runs a view's SELECT as a one-time query. The same records give the same rows, even if the SELECT leaves an order open. */
export async function selectRows(context: ChildContext, engine: QueryEngine, run: SelectRun): Promise<Selected> {
  const { tables, output, reach, limits, into } = run
  const report = new ScanReport()
  await engine.run(fixedClock(run.nowMs))
  const bound = await bindSelect(engine, run.select, tables, run)
  const { original, refs, views, select } = bound
  const snapshots = new Map(
    reach.map(({ input, facts, ranges }) => [
      input.table.topic,
      { table: tables.get(input.table.topic)!, facts, ranges }
    ])
  )
  const guesses = new Guesses({ context, limits }, snapshots, { refs, wanted: wantedFieldsOf(original) })
  const statement = `CREATE OR REPLACE TEMP TABLE ${into} AS ${recordsOf(output, select)}`
  await explained({ ...bound, limits }, statement, async () => {
    const parts = { context, limits, report, snapshots, isInOrder: true, ...(run.checksGuesses && { guesses }) }
    await connectScans(engine, views, parts, select)
    await engine.run(statement)
  })
  const widerTables = (await guesses.revise()) ? guesses.tables : undefined
  for (const warning of guesses.warnings) report.warn(warning)
  await warnOfUnknownValues(engine, views, report)
  await dropViews(engine, views)
  return { report, widerTables }
}

function recordsOf(output: SelectRun['output'], select: string): string {
  const names = output.columns.map(({ name }) => quoteName(name))
  const typed = output.columns.map(({ type }, index) => `CAST(${names[index]} AS ${type}) AS ${names[index]}`)
  const rows = `(SELECT ${typed.join(', ')} FROM (${select}) AS __result(${names.join(', ')}))`
  const { key, value } = recordOf(output.isNumbered ? { ...output, key: [] } : output)
  if (!output.isNumbered) return `SELECT * FROM (SELECT ${key}, ${value} FROM ${rows}) AS __records(key, value)`
  const shortKey = `if(strlen(key) > ${NUMBERED_KEY_BYTES_MAX}, md5(key), key)`
  return `SELECT ${shortKey} || '#' || row_number() OVER (PARTITION BY ${shortKey} ORDER BY value) AS key, value
    FROM (SELECT ${jsonArrayOf(keyColumnsOf(output))}, ${value} FROM ${rows}) AS __records(key, value)`
}
