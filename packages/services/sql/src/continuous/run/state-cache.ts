import type { Database } from '../../engine/database.ts'
import { quoteName, quoteText } from '../../engine/quote.ts'
import type { StateTable } from '../plan/plan.ts'
import { type Checkpoint, hasLayout } from './checkpoint.ts'

const NOTE_TABLE = 'cache_note'

/** The cached tables reflect the state topic up to `offset`. */
export interface CacheNote {
  readonly topicId: string
  readonly offset: number
  readonly checkpoint: Checkpoint
}

const copyOf = ({ name }: StateTable): string => quoteName(`cached_${name}`)

/**
 * Copies the state into the database file. Steps only change temporary tables, and the copy is made in one DuckDB
 * transaction after Kafka has confirmed a commit. So the file never contains state that might have been aborted.
 */
export async function saveCache(database: Database, state: readonly StateTable[], note: CacheNote): Promise<void> {
  const copies = state.map((table) => `CREATE OR REPLACE TABLE ${copyOf(table)} AS FROM ${quoteName(table.name)}`)
  const noting = `CREATE OR REPLACE TABLE ${NOTE_TABLE} AS SELECT ${quoteText(JSON.stringify(note))} AS note`
  await database.run(['BEGIN', ...copies, noting, 'COMMIT', 'CHECKPOINT'].join(';\n'))
}

/**
 * Fills the empty state tables from the file. Returns undefined if the file has no copy that matches the state topic.
 */
export async function loadCache(
  database: Database,
  state: readonly StateTable[],
  topic: { readonly topicId: string; readonly end: number }
): Promise<CacheNote | undefined> {
  try {
    const note = JSON.parse((await database.rows<[string]>(`FROM ${NOTE_TABLE}`))[0]![0]) as CacheNote
    const { topicId, offset, checkpoint } = note
    if (topicId !== topic.topicId || offset > topic.end || checkpoint.version !== 1 || !hasLayout(checkpoint, state))
      return undefined
    await database.run(state.map((table) => `INSERT INTO ${quoteName(table.name)} FROM ${copyOf(table)}`).join(';\n'))
    return note
  } catch {
    // The file is new or damaged. In both cases, the state topic has everything.
    return undefined
  }
}
