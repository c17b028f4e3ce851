import { SqlError } from '../../sql-error.ts'
import { compareView } from '../compare/compare.ts'
import { writesText } from '../compare/differences.ts'
import { readView } from '../compare/held-records.ts'
import { switchByRefresh } from '../refresh/refresh-loop.ts'
import { InputLostError } from '../run/input-errors.ts'
import { lastCheckpoint } from '../run/last-checkpoint.ts'
import { PackedRows } from '../run/packed-rows.ts'
import type { QueryContext, TaskParts } from '../run/task-parts.ts'
import { buildByConversion } from '../widen/from-conversion.ts'
import { buildFromEarlierState } from '../upgrade/from-earlier-state.ts'
import type { Beside, Building, Built } from './building.ts'
import { buildFromLog } from './from-log.ts'
import { buildFromState } from './from-state.ts'
import { LossRefused } from './loss.ts'

/** Input can be deleted while it is read. The next attempt finds out whether that loses anything. */
const ATTEMPTS_MAX = 3

/** Computes the result of the job's next definition, and switches to it in one transaction. */
export async function build(task: QueryContext, parts: TaskParts, beside: Beside): Promise<void> {
  const served = task.job.config
  const next = served.next!
  const context = { ...task, job: { ...task.job, config: next.config }, report: () => {} }
  if (next.config.options.refreshMs !== undefined) {
    await beside.old.stop()
    return switchByRefresh(context, parts)
  }
  const servedCheckpoint = () => lastCheckpoint(task, { topic: task.stateTopic, task: 0 })
  const attempt = async (source: (building: Building) => Promise<Built | undefined>): Promise<boolean> => {
    const database = await parts.openDatabase('build')
    try {
      const building = { ...beside, context, database, served, servedCheckpoint }
      const built = await source(building)
      task.stopping.throwIfAborted()
      if (built !== undefined) await switchTo(building, parts, built)
      return built !== undefined
    } finally {
      database.close()
    }
  }
  if (next.source === 'state' && (await attempt(buildFromState))) return
  if (next.source === 'conversion' && (await attempt(buildByConversion))) return
  for (let attempts = 1; ; attempts++) {
    try {
      await attempt(buildFromLog)
      return
    } catch (error) {
      if (error instanceof LossRefused && next.source === 'migration')
        return void (await attempt((building) => buildFromEarlierState(building, parts.committer, error)))
      if (error instanceof LossRefused && next.source === 'conversion')
        throw new SqlError('invalid', `The saved state does not fit the new types. ${error.message}`)
      if (error instanceof LossRefused && next.source === 'state')
        throw new SqlError(
          'invalid',
          `Not all rows can be computed from the saved state, and written. ${error.message}`
        )
      if (!(error instanceof InputLostError) || attempts === ATTEMPTS_MAX) throw error
    }
  }
}

async function switchTo({ context, database }: Building, { committer }: TaskParts, built: Built): Promise<void> {
  const { name, config } = context.job
  const differences =
    built.rows === undefined
      ? undefined
      : await compareView(database, {
          view: config,
          wanted: built.rows,
          held: readView(context, name),
          purpose: 'write',
          correct: (corrections) => committer.correct(corrections)
        })
  for await (const copies of built.rejected) await committer.reject(copies)
  const stateFrom = built.state === undefined ? built.checkpoint.stateFrom : await committer.deleteState()
  for await (const page of built.state?.pages() ?? []) await committer.writeState(page)
  // A statement that has stopped this task expects the old definition to be the served one.
  context.stopping.throwIfAborted()
  const rebuilt = differences && writesText(differences)
  await committer.commit(PackedRows.none, { ...built.checkpoint, build: config.build, stateFrom, rebuilt })
}
