import type { Settings } from './config/settings.ts'
import type { Database } from './database.ts'
import { deleteAll, refuseCascades } from './references.ts'
import { deleteCopies } from './rows/copies.ts'
import type { Step } from './rows/merge.ts'

/** Counts the records that were skipped or only partly applied since the task started. */
export interface Counts {
  skippedDeletes: number
  unmatchedUpdates: number
  incompleteRows: number
}

export const noCounts = (): Counts => ({ skippedDeletes: 0, unmatchedUpdates: 0, incompleteRows: 0 })

export async function runStep(database: Database, step: Step, { insertMode }: Settings, counts: Counts): Promise<void> {
  if (step.action === 'delete' && step.guarded) await refuseCascades(database, step.set, step.guarded)
  if (step.action === 'truncate') await deleteAll(database, step.table, step.guarded)
  else if (step.action === 'update') counts.unmatchedUpdates += (await database.update(step.set)).length
  else if (step.action === 'refresh') await database.update(step.set)
  else if (step.action === 'subtract') counts.unmatchedUpdates += await deleteCopies(database, step.set)
  else if (step.action === 'patch') {
    const isUpsert = insertMode === 'upsert'
    // An upsert that omits a NOT NULL column would fail, even if the row exists.
    const rows = isUpsert ? await database.update(step.set) : step.set.rows
    if (rows.length > 0) await database[isUpsert ? 'upsert' : 'insert']({ ...step.set, rows })
    counts.incompleteRows += rows.length
  } else await database[step.action](step.set)
}
