import { askBroker, type StoredQuery } from '../calls.ts'
import { RebuildNeeded } from '../run/input-errors.ts'
import type { QueryContext, TaskParts } from '../run/task-parts.ts'
import { outputFor, planWith } from './wider-query.ts'

/**
 * If a build has failed because it needs other tables, stores them. The broker then restarts the task, and with it the
 * build. Any other failure is thrown again.
 */
export async function widenBuild(context: QueryContext, { openDatabase }: TaskParts, failure: unknown): Promise<void> {
  const tables = failure instanceof RebuildNeeded ? failure.request.tables : undefined
  if (tables === undefined) throw failure
  const { name, revision, config: served } = context.job as StoredQuery
  const next = served.next!
  const database = await openDatabase('build')
  const { config, plan } = await planWith(database, next.config, tables).finally(() => database.close())
  const wider = { ...config, output: await outputFor(context, name, config, plan.output) }
  await askBroker(context, 'sql.amend', {
    name,
    revision,
    config: { ...served, next: { ...next, config: wider, source: 'log' } }
  })
}
