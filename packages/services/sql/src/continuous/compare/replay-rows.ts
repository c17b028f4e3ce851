import type { ChildContext } from '@gregor/runtime/child'
import type { AppendableDatabase } from '../../engine/database.ts'
import type { Plan, PlanInput } from '../plan/plan.ts'
import { DEFAULT_LATENESS_MS, type QueryConfig } from '../query-config.ts'
import { HeldRows } from '../rebuild/held-rows.ts'
import { ReplacedRows } from '../replay/replaced.ts'
import { recordsSelect } from '../run/output-rows.ts'
import { RunningQuery } from '../run/running-query.ts'
import { StateTables } from '../run/state-tables.ts'
import { Stepper } from '../run/stepper.ts'
import { encoderOf } from '../run/stored-form.ts'
import type { Reach } from './reach.ts'

export interface Replay {
  readonly config: Pick<QueryConfig, 'output'>
  readonly plan: Plan
  readonly reach: readonly Reach[]
  readonly rowBytesMax: number
  /** The name of the table to create. It has the columns that `compareView` wants. */
  readonly into: string
}

export interface LeftOut {
  readonly rejected: number
  /** The rows of the result that cannot be computed or written. */
  readonly failedRows: number
  /** The input without the records that have no part in the result. */
  readonly accepted: readonly Reach[]
}

/**
 * Computes a view's rows as a new query would. Unlike a one-time query, this rejects the same records, breaks all ties in
 * the same way, and adds the same key columns.
 */
export async function replayRows(
  context: ChildContext,
  database: AppendableDatabase,
  replay: Replay
): Promise<LeftOut> {
  const { config, plan, reach, rowBytesMax } = replay
  const encode = config.output.isAvro && encoderOf(config.output)
  const stepper = new Stepper(context, database, { plan, select: recordsSelect(plan, 'view'), rowBytesMax, encode })
  await stepper.createTables()
  const state = new StateTables(database, plan.state)
  const rows = await HeldRows.create(database, replay.into)
  const rangeOf = (input: PlanInput, partition: number) => reach.find((one) => one.input === input)!.ranges[partition]
  const query = new RunningQuery(context, {
    plan,
    kind: 'view',
    stepper,
    rules: { latenessMs: DEFAULT_LATENESS_MS, idleMs: 'never' },
    startOf: (input, _, partition) => rangeOf(input, partition)?.start,
    limitOf: (input, partition) => rangeOf(input, partition)?.end ?? 0,
    hasState: () => true
  })
  const accepted = reach.map((one) => ({
    ...one,
    ranges: one.ranges.map((range) => ({ ...range, skipped: new Set<number>() }))
  }))
  const replaced = new ReplacedRows(plan)
  let rejected = 0
  try {
    await query.reader.start()
    do {
      context.stopping.throwIfAborted()
      const progress = await query.next()
      if (progress === undefined) continue
      rejected += progress.rejections.length - replaced.after(progress).length
      for (const { portion, offset, cause } of progress.rejections) {
        const { input, place } = portion.partition
        // An incomplete update is reported, but it counts.
        if (cause !== 'incomplete')
          accepted.find((one) => one.input === input)!.ranges[place.partition]!.skipped.add(offset)
      }
      await rows.add(progress.rows)
      await state.settle(query.watermark.currentMs)
      if (await state.isMoveDue(query.watermark.currentMs, false)) await state.move()
    } while (query.reader.partitions.some(({ position, limit }) => position < limit))
  } finally {
    query.reader.close()
  }
  await rows.fold()
  return { rejected, accepted, failedRows: stepper.missingRows?.failedRows ?? 0 }
}
