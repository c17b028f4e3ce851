import { partitionText } from '@gregor/client'
import type { ChildContext } from '@gregor/runtime/child'
import type { AppendableDatabase } from '../../engine/database.ts'
import { lineOf } from '../../query/result-writer.ts'
import { planQuery } from '../plan/plan-query.ts'
import type { Plan } from '../plan/plan.ts'
import { DEFAULT_IDLE_MS, DEFAULT_LATENESS_MS, type QueryKind } from '../query-config.ts'
import { tablesOf } from '../tables-of.ts'
import { horizonOf } from './checkpoint.ts'
import { Forgetter } from './forgetter.ts'
import { linesSelect } from './output-rows.ts'
import { type PackedRows, textOf } from './packed-rows.ts'
import { countOf } from './portions.ts'
import { RunningQuery } from './running-query.ts'
import { stateCheck } from './state-limits.ts'
import { StateTables } from './state-tables.ts'
import { Stepper } from './stepper.ts'

const PROGRESS_INTERVAL_MS = 1000
const SETTLE_INTERVAL_MS = 1000
/** Beyond this many rows, a view's first result is sent in parts. */
const HELD_ROWS_MAX = 100_000

/** Resolves when the client can take more. */
export type SendLines = (lines: string) => Promise<void>

/** Keeps the result of a SELECT current for one caller, until the context stops. It creates nothing in the cluster. */
export async function followQuery(
  context: ChildContext,
  database: AppendableDatabase,
  select: string,
  send: SendLines
): Promise<void> {
  const { plan, kind } = await planToFollow(context, database, select)
  const checkState = await stateCheck(context, plan)
  const stepper = new Stepper(context, database, { plan, select: linesSelect(plan, kind), rowBytesMax: Infinity })
  await stepper.createTables()
  const state = new StateTables(database, plan.state)
  const forgetter = new Forgetter(context, database, { plan, horizon: horizonOf(undefined), retentionMs: undefined })
  let isSettled = true
  const query = new RunningQuery(context, {
    plan,
    kind,
    stepper,
    rules: { latenessMs: DEFAULT_LATENESS_MS, idleMs: DEFAULT_IDLE_MS },
    startOf: () => 'earliest',
    hasState: () => !isSettled || state.totalRows > 0
  })
  try {
    await query.reader.start()
    const ends = [...(await query.reader.endsOf(query.reader.partitions))]
    const recordsTotal = ends.reduce((sum, [{ position }, end]) => sum + end - position, 0)
    await send(lineOf({ columns: plan.output.columns, ...(kind === 'view' && { key: plan.output.key }) }))
    let firstResult = kind === 'view' ? new FirstResult() : undefined
    const counts = { recordsRead: 0, rejectedRecords: 0 }
    let lastRejection: string | undefined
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
      if (firstResult && (firstResult.size > HELD_ROWS_MAX || ends.every(([{ position }, end]) => position >= end))) {
        lines = firstResult.lines()
        firstResult = undefined
      }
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
      if (lines !== '') await send(lines)
      if (isSettled || nowMs - settledAtMs < SETTLE_INTERVAL_MS) continue
      const watermarkMs = query.watermark.currentMs
      await forgetter.forget(watermarkMs)
      await state.settle(watermarkMs)
      if (await state.isMoveDue(watermarkMs, false)) await state.move()
      ;[isSettled, settledAtMs] = [true, nowMs]
      checkState(state)
    }
  } finally {
    query.reader.close()
  }
}

/** A followed query whose result has keys is planned as a view, so that its rows are updated at every step. */
async function planToFollow(
  context: ChildContext,
  database: AppendableDatabase,
  select: string
): Promise<{ plan: Plan; kind: QueryKind }> {
  const tables = await tablesOf(context, database, select)
  const planAs = async (kind: QueryKind) => ({ kind, plan: await planQuery(database, { kind, select }, tables) })
  const planned = await planAs('view').catch((refusal: unknown) =>
    planAs('stream').catch(() => {
      throw refusal
    })
  )
  // The top rows of a window are written only once, so they need no key.
  return planned.plan.output.addsRank ? planAs('stream').catch(() => planned) : planned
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
