import { sizeText } from '@gregor/base/format'
import type { Database } from '../../engine/database.ts'
import { exceededLimit } from '../../query/bound-select.ts'
import type { QueryEngine } from '../../query/engine.ts'
import { fitTables } from '../../query/fit-tables.ts'
import { limitErrors, type QueryLimits } from '../../query/limits.ts'
import { SqlError } from '../../sql-error.ts'
import { SelectFailed } from '../../syntax/engine-errors.ts'
import { isWanted } from '../../syntax/wanted-fields.ts'
import { changeOf } from '../../tables/inferred/changes.ts'
import { compareView } from '../compare/compare.ts'
import type { Differences } from '../compare/differences.ts'
import { readView } from '../compare/held-records.ts'
import type { Reach } from '../compare/reach.ts'
import { selectRows } from '../compare/select-rows.ts'
import type { Plan } from '../plan/plan.ts'
import { tablesByTopic } from '../query-config.ts'
import type { Checkpoint } from '../run/checkpoint.ts'
import { RebuildNeeded } from '../run/input-errors.ts'
import { recordBytesMaxOf } from '../run/record-size.ts'
import type { QueryContext, TaskParts } from '../run/task-parts.ts'

const WANTED = '__wanted'

export interface RefreshCheckpoint extends Checkpoint {
  /** The value of now(). */
  readonly refreshedAtMs: number
  readonly figures: { readonly badRecords: number }
}

export interface Refreshed {
  readonly checkpoint: RefreshCheckpoint
  readonly differences: Differences
}

/** An expression fails on the present input. Other input may cure that. */
export class RefreshFailed extends SqlError {}

/** Computes the view's rows, and adds the records that differ to the open transaction. The caller commits it. */
export async function refresh(
  context: QueryContext,
  { committer, openEngine }: TaskParts,
  plan: Plan,
  reach: readonly Reach[]
): Promise<Refreshed> {
  const { name, config } = context.job
  const nowMs = context.clock.wallMs()
  const { engine, limits, timeoutMs } = await openEngine()
  try {
    const badRecords = await withinTime(context, timeoutMs, compute(context, engine, { plan, reach, nowMs, limits }))
    await checkSizes(engine, await recordBytesMaxOf(context, name))
    const differences = await compareView(engine, {
      view: config,
      wanted: WANTED,
      held: readView(context, name),
      purpose: 'write',
      correct: (corrections) => committer.correct(corrections)
    })
    const partitions = reach.flatMap(({ input: { role }, topicId, ranges }) =>
      ranges.map(({ topic, partition, start: first, end: offset }) => {
        return { topic, role, topicId, partition, offset, newestMs: null, first, records: 0, safeSinceMs: nowMs }
      })
    )
    const result = { watermarkMs: null, rejectedRecords: 0, refreshedAtMs: nowMs, figures: { badRecords } }
    return { differences, checkpoint: { version: 1, build: config.build, partitions, state: [], ...result } }
  } catch (error) {
    await committer.abort()
    throw exceededLimit(error, limits) ?? error
  } finally {
    engine.close()
  }
}

/** Returns the number of bad records. */
async function compute(
  context: QueryContext,
  engine: QueryEngine,
  run: { readonly plan: Plan; readonly reach: readonly Reach[]; readonly nowMs: number; readonly limits: QueryLimits }
): Promise<number> {
  const { config } = context.job
  const { select } = config
  const definition = { select, tables: tablesByTopic(config), output: run.plan.output }
  const { report, widerTables } = await selectRows(context, engine, {
    ...run,
    ...definition,
    into: WANTED,
    checksGuesses: true
  }).catch((error: unknown) => {
    if (!(error instanceof SelectFailed)) throw error
    // More people may see the status of a job than its input.
    throw new RefreshFailed(
      'invalid',
      `The SELECT fails on the present input (${error.failureType} Error), so the view keeps its last result until a refresh succeeds. To see why, run the SELECT as a one-time query. TRY(…) makes a failing expression NULL.`
    )
  })
  if (widerTables === undefined) return report.badRecords
  const tables = [...(await fitTables(engine, select, widerTables)).values()]
  const { wanted } = run.plan
  const changes = tables.flatMap((table) => {
    const before = definition.tables.get(table.topic)!
    const read = new Set(before.columns.map(({ name }) => name).filter((name) => isWanted(wanted, name)))
    const change = changeOf(before, table, read, wanted)
    return change === undefined ? [] : `Topic ${table.topic} ${change}.`
  })
  throw new RebuildNeeded(changes.join(' ') || 'The input has values that need wider columns.', { tables })
}

async function checkSizes(database: Database, bytesMax: number): Promise<void> {
  const [bytes] = (await database.rows<[bigint | null]>(`SELECT max(strlen(key) + strlen(value)) FROM ${WANTED}`))[0]!
  if (bytes === null || bytes <= bytesMax) return
  throw new SqlError(
    'limit',
    `A row of the result has ${sizeText(Number(bytes))}, which is more than max.message.bytes of the view's topic allows. Select less, or raise that config.`
  )
}

/** Work that is given up ends when its engine is closed. */
async function withinTime<Value>(context: QueryContext, timeoutMs: number, work: Promise<Value>): Promise<Value> {
  const done = new AbortController()
  const expiry = context.pause(timeoutMs, done.signal).then((): never => {
    context.stopping.throwIfAborted()
    throw limitErrors.time(timeoutMs)
  })
  try {
    return await Promise.race([work, expiry])
  } finally {
    done.abort()
  }
}
