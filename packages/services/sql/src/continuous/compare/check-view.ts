import { plural } from '@gregor/base/format'
import type { ChildContext } from '@gregor/runtime/child'
import type { AppendableDatabase } from '../../engine/database.ts'
import { exceededLimit } from '../../query/bound-select.ts'
import type { QueryEngine } from '../../query/engine.ts'
import { limitErrors, type QueryLimits } from '../../query/limits.ts'
import type { Plan } from '../plan/plan.ts'
import { type QueryConfig, tablesByTopic } from '../query-config.ts'
import { isOutOfMemory } from '../run/step-error.ts'
import { compareView, type CompareOptions } from './compare.ts'
import type { Differences } from './differences.ts'
import type { Reach } from './reach.ts'
import { type LeftOut, replayRows } from './replay-rows.ts'
import { selectRows } from './select-rows.ts'

/** What a statement needs to compute a whole result. Both databases have its limits, so only one is open at a time. */
export interface Computing {
  readonly limits: QueryLimits
  readonly openEngine: () => Promise<QueryEngine>
  readonly openScratch: () => Promise<AppendableDatabase>
}

export interface Check extends Pick<CompareOptions, 'held' | 'purpose'> {
  readonly config: QueryConfig
  readonly plan: Plan
  readonly reach: readonly Reach[]
  /** The SELECT runs as a one-time query, perhaps also in `both` orders of its input, or the `plan` is run again. */
  readonly method: 'select' | 'both' | 'plan'
  readonly nowMs: number
  readonly rowBytesMax: number
}

/** A one-time query leaves nothing out. */
export interface Checked extends Differences, LeftOut {
  /** The records that a one-time query has read with NULL columns. */
  readonly badRecords: number
  readonly warnings: readonly string[]
}

/** Computes the rows of a definition, and compares a view's topic with them. It writes nothing. */
export async function checkView(context: ChildContext, computing: Computing, check: Check): Promise<Checked> {
  const { config, plan, method, held, purpose } = check
  const { limits } = computing
  const engine = method === 'plan' ? undefined : await computing.openEngine()
  const database = engine ?? (await computing.openScratch())
  const options = { view: config, wanted: '__wanted', held, purpose }
  try {
    if (engine === undefined) {
      const leftOut = await replayRows(context, database, { ...check, into: options.wanted })
      return { ...(await compareView(database, options)), ...leftOut, badRecords: 0, warnings: [] }
    }
    const run = { ...check, select: config.select, tables: tablesByTopic(config), output: plan.output, limits }
    const { report } = await selectRows(context, engine, { ...run, into: options.wanted })
    const alternative = method === 'both' ? '__reversed' : undefined
    if (alternative !== undefined) await selectRows(context, engine, { ...run, into: alternative, isReversed: true })
    return {
      ...(await compareView(engine, { ...options, alternative })),
      rejected: 0,
      failedRows: 0,
      accepted: check.reach,
      badRecords: report.badRecords,
      warnings: report.warnings
    }
  } catch (error) {
    throw exceededLimit(error, limits) ?? (isOutOfMemory(error) ? limitErrors.memory(limits) : error)
  } finally {
    database.close()
  }
}

export const undecidedText = (rows: number): string =>
  `The SELECT has several right results for ${plural(rows, 'row')}, because it depends on the order of the records, as arg_max does in a tie. The values that depend on the order were not checked.`
