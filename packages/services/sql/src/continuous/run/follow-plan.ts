import { partitionText } from '@gregor/client'
import type { ChildContext } from '@gregor/runtime/child'
import type { AppendableDatabase } from '../../engine/database.ts'
import { lineOf } from '../../query/result-writer.ts'
import type { TableDefinition } from '../../tables/table.ts'
import type { Plan } from '../plan/plan.ts'
import { DEFAULT_IDLE_MS, DEFAULT_LATENESS_MS, type QueryKind } from '../query-config.ts'
import { startsAfter } from '../widen/followed.ts'
import { horizonOf } from './checkpoint.ts'
import { Forgetter } from './forgetter.ts'
import type { Horizon } from './horizon.ts'
import { RebuildNeeded } from './input-errors.ts'
import { linesSelect } from './output-rows.ts'
import { type PackedRows, textOf } from './packed-rows.ts'
import { countOf } from './portions.ts'
import { RunningQuery } from './running-query.ts'
import { stateCheck } from './state-limits.ts'
import { StateTables } from './state-tables.ts'
import { Stepper } from './stepper.ts'
import { UpstreamColumns } from './upstream-columns.ts'

const PROGRESS_INTERVAL_MS = 1000
const SETTLE_INTERVAL_MS = 1000
/** Beyond this many rows, a view's first result is sent in parts. */
const HELD_ROWS_MAX = 100_000

export interface Planned {
  readonly plan: Plan
  readonly kind: QueryKind
}

export interface Caller {
  /** Resolves when the client can take more. */
  readonly send: (lines: string) => Promise<void>
  /** The last `columns` line that was sent. */
  columns: string
  hasRows: boolean
}

/** Where a plan stopped because the next records need wider tables. */
interface Stopped {
  readonly reason: string
  readonly tables: readonly TableDefinition[]
  readonly query: RunningQuery
  readonly horizon: Horizon
  readonly counts: { recordsRead: number; rejectedRecords: number }
  readonly lastRejection: string | undefined
}

/** `fill` has the statements that fill the state tables. */
export type Resumed = Stopped & { readonly fill: readonly string[] }

/** Runs a plan, and sends its results to the caller. Returns undefined when the context stops. */
export async function followPlan(
  context: ChildContext,
  database: AppendableDatabase,
  { plan, kind, caller }: Planned & { readonly caller: Caller },
  resumed: Resumed | undefined
): Promise<Stopped | undefined> {
  const checkState = await stateCheck(context, plan)
  const stepper = new Stepper(context, database, { plan, select: linesSelect(plan, kind), rowBytesMax: Infinity })
  await stepper.createTables()
  for (const statement of resumed?.fill ?? []) await database.run(statement)
  const state = new StateTables(database, plan.state)
  const forgetter = new Forgetter(context, database, {
    plan,
    horizon: resumed?.horizon ?? horizonOf(undefined),
    retentionMs: undefined
  })
  await forgetter.apply()
  const counts = resumed?.counts ?? { recordsRead: 0, rejectedRecords: 0 }
  let lastRejection = resumed?.lastRejection
  const upstream = new UpstreamColumns(context, plan, [...plan.tables.values()])
  let isSettled = resumed === undefined
  const query = new RunningQuery(context, {
    plan,
    kind,
    stepper: { run: (...step) => upstream.check().then(() => stepper.run(...step)) },
    rules: { latenessMs: DEFAULT_LATENESS_MS, idleMs: DEFAULT_IDLE_MS },
    ...startsAfter(resumed?.query),
    hasState: () => !isSettled || state.totalRows > 0
  })
  try {
    await query.reader.start()
    const ends = [...(await query.reader.endsOf(query.reader.partitions))]
    const recordsTotal = ends.reduce((sum, [{ position }, end]) => sum + end - position, 0)
    const named = plan.output.columns.map(({ name, type }) => ({ name, type }))
    const columns = lineOf({ columns: named, ...(kind === 'view' && { key: plan.output.key }) })
    let firstResult = kind === 'view' && !resumed ? new FirstResult() : undefined
    let [reportedAtMs, settledAtMs] = [context.clock.monotonicMs(), 0]
    while (!context.stopping.aborted) {
      const progress = await query.next()
      let lines = ''
      if (progress !== undefined) {
        isSettled = false
        if (progress.portions.length > 0) forgetter.noteRecords()
        counts.recordsRead += countOf(progress.portions)
        counts.rejectedRecords += progress.rejections.length + (progress.failedRows?.length ?? 0)
        lastRejection = progress.failedRows?.at(-1)?.message ?? lastRejection
        const last = progress.rejections.at(-1)
        if (last)
          lastRejection = `offset ${last.offset} of ${partitionText(last.portion.partition.place)}: ${last.message}`
        if (firstResult === undefined) progress.rows.forEach(({ value }) => (lines += textOf(value!)))
        else firstResult.add(progress.rows)
      }
      const hasReadAll = ends.every(([{ position }, end]) => position >= end)
      if (firstResult && (firstResult.size > HELD_ROWS_MAX || hasReadAll)) {
        lines = firstResult.lines()
        firstResult = undefined
      }
      caller.hasRows ||= lines !== ''
      const nowMs = context.clock.monotonicMs()
      if (nowMs - reportedAtMs >= PROGRESS_INTERVAL_MS) {
        const { failedRows = 0, failedRowError } = stepper.missingRows ?? {}
        const reason = failedRowError ? `a row is missing: ${failedRowError}` : lastRejection
        const figures = {
          ...counts,
          rejectedRecords: counts.rejectedRecords + failedRows,
          bytesRead: query.reader.bytesRead,
          recordsTotal: Math.max(recordsTotal, counts.recordsRead)
        }
        lines += lineOf({ progress: { ...figures, ...(reason !== undefined && { lastRejection: reason }) } })
        reportedAtMs = nowMs
      }
      // The columns wait for the existing records, which may widen them.
      if (caller.columns !== columns && (lines !== '' || hasReadAll)) lines = (caller.columns = columns) + lines
      if (lines !== '') await caller.send(lines)
      if (isSettled || nowMs - settledAtMs < SETTLE_INTERVAL_MS) continue
      const watermarkMs = query.watermark.currentMs
      await forgetter.forget(watermarkMs)
      await state.settle(watermarkMs)
      if (await state.isMoveDue(watermarkMs, false)) await state.move()
      ;[isSettled, settledAtMs] = [true, nowMs]
      checkState(state)
    }
    return undefined
  } catch (error) {
    if (!(error instanceof RebuildNeeded) || error.request.tables === undefined) throw error
    const { tables } = error.request
    return { reason: error.message, tables, query, horizon: forgetter.horizon, counts, lastRejection }
  } finally {
    query.reader.close()
  }
}

/**
 * Collects a view's rows while the existing records are read, so that the caller gets only the last version of each
 * row.
 */
class FirstResult {
  readonly #lines = new Map<string, string>()

  get size(): number {
    return this.#lines.size
  }

  add(rows: PackedRows): void {
    rows.forEach(({ key, value }) => {
      const line = textOf(value!)
      if (line.startsWith('{"deleted"')) this.#lines.delete(textOf(key!))
      else this.#lines.set(textOf(key!), line)
    })
  }

  lines(): string {
    return [...this.#lines.values()].join('')
  }
}
