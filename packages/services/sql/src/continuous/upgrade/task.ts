import { replay } from '@gregor/runtime/replay'
import { SqlError } from '../../sql-error.ts'
import { askBroker } from '../calls.ts'
import type { Plan } from '../plan/plan.ts'
import { currentFormat, type QueryConfig } from '../query-config.ts'
import { planStored } from '../rebuild/change.ts'
import { type Checkpoint, layoutOf } from '../run/checkpoint.ts'
import type { Committer } from '../run/committer.ts'
import { lastCheckpoint } from '../run/last-checkpoint.ts'
import { PackedRows } from '../run/packed-rows.ts'
import type { QueryContext, TaskParts } from '../run/task-parts.ts'
import { isEarlier, upgradedConfig } from './upgraded.ts'

const LEVEL_INTERVAL_MS = 2000

/** Returns the context in which a task runs its job's query. Earlier tasks must have been fenced. */
export async function upgradedContext(stored: QueryContext, parts: TaskParts): Promise<QueryContext> {
  const { job, stateTopic: topic, task } = stored
  if (!isEarlier(job.config)) return stored
  const last = await lastCheckpoint(stored, { topic, task })
  const database = await parts.openDatabase('build')
  try {
    const config = await upgradedConfig(stored, database, job.config, last ? [last] : [])
    // Only release 0.3.0 saves no figures.
    if (last !== undefined && last.figures === undefined && config.migration === undefined)
      await dropPartialResults(stored, parts.committer, await planStored(database, config), last)
    const call: QueryContext['call'] = async (method, input) => {
      if (method === 'sql.amend') await awaitLevel(stored, (input as { config: QueryConfig }).config)
      return stored.call(method, input)
    }
    return { ...stored, job: { ...job, config }, call }
  } finally {
    database.close()
  }
}

/** Waiting is not a failure: it must neither hold up a rolling upgrade, nor delay the query after it. */
async function awaitLevel(context: QueryContext, { next }: QueryConfig): Promise<void> {
  for (;;) {
    try {
      return void (await askBroker(context, 'sql.raiseLevel', { level: currentFormat.level }))
    } catch (error) {
      if (!(error instanceof SqlError)) throw error
      const reasons = [next?.reason, 'It continues when all nodes have been upgraded.', error.message]
      context.report({ phase: 'building', details: { building: reasons.filter(Boolean).join(' ') } })
    }
    await context.pause(LEVEL_INTERVAL_MS)
    context.stopping.throwIfAborted()
  }
}

/**
 * A query can return from a broker of release 0.3.0, which does not update the optional partial results of a group
 * unless its result changes. Without them, a group is computed from its rows when it next changes.
 */
async function dropPartialResults(context: QueryContext, committer: Committer, plan: Plan, last: Checkpoint) {
  const tables = plan.state.filter(({ name, columns }) => name.endsWith('_results') && columns.at(-1)!.isOptional)
  if (tables.length === 0) return
  const lengths = new Map(tables.map((table) => [table.name, layoutOf(table).types.length - table.key.length]))
  const shortened = new Map<string, string>()
  for await (const { records } of replay(context, { topic: context.stateTopic, partition: 0 })) {
    for (const record of records) {
      const key = record.key!.toString()
      const length = lengths.get(key.split('"', 2)[1] ?? '')
      if (length === undefined) continue
      const values = JSON.parse(record.value?.toString() ?? '[]') as unknown[]
      if (values.length > length) shortened.set(key, JSON.stringify(values.slice(0, length)))
      else shortened.delete(key)
    }
  }
  if (shortened.size === 0) return
  const rows = [...shortened].map(([key, value]) => ({ key: Buffer.from(key), value: Buffer.from(value) }))
  await committer.writeState(rows)
  await committer.commit(PackedRows.none, last)
}
