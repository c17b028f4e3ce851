import type { Database } from '../../engine/database.ts'
import { quoteName, quoteText } from '../../engine/quote.ts'
import { diskTableOf, isAging } from '../plan/aging.ts'
import { inserting, rowsInMemory } from '../plan/lookups.ts'
import type { StateTable } from '../plan/plan.ts'
import { type Checkpoint, hasLayout } from './checkpoint.ts'
import { creatingDisk } from './disk-tables.ts'
import { emptyState } from './tables.ts'

const NOTE_TABLE = 'cache_note'

/** The cached tables reflect the state topic up to `offset`. */
export interface CacheNote {
  readonly topicId: string
  readonly offset: number
  readonly checkpoint: Checkpoint
}

const copyOf = ({ name }: StateTable): string => quoteName(`cached_${name}`)

/** The columns are matched by position, because another release may choose other names. */
const cachedRows = (table: StateTable): string =>
  `(FROM ${copyOf(table)} AS cached(${table.columns.map(({ name }) => quoteName(name)).join(', ')}))`

/**
 * Returns the statements that copy the state in memory into the database file. Steps only change temporary tables, and
 * these statements run in one DuckDB transaction after Kafka has confirmed a commit. So the file never contains state
 * that might have been aborted.
 */
export const savingCache = (state: readonly StateTable[], note: CacheNote): string[] => [
  ...state.map((table) => `CREATE OR REPLACE TABLE ${copyOf(table)} AS FROM ${rowsInMemory(table)}`),
  `CREATE OR REPLACE TABLE ${NOTE_TABLE} AS SELECT ${quoteText(JSON.stringify(note))} AS note`
]

/** Empties the state tables and the file, which may also have the tables of an earlier definition of the query. */
export async function clearState(database: Database, state: readonly StateTable[]): Promise<void> {
  const tables = await database.rows<[string]>('SELECT table_name FROM duckdb_tables() WHERE NOT temporary')
  const statements = [
    ...tables.map(([name]) => `DROP TABLE ${quoteName(name)}`),
    ...state.map(emptyState),
    ...state.filter(isAging).flatMap(creatingDisk)
  ]
  await database.run(['BEGIN', ...statements, 'COMMIT'].join(';\n'))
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
    // Steps read these tables by the names of their columns, which another release may choose differently.
    for (const { name, columns } of state.filter(isAging)) {
      const stored = await database.columnsOf(`FROM ${diskTableOf(name)}`)
      if (stored.map((column) => column.name).join() !== columns.map((column) => column.name).join()) return undefined
    }
    await database.run(state.map((table) => inserting(table, cachedRows(table))).join(';\n'))
    return note
  } catch {
    // The file is new or damaged. In both cases, the state topic has everything.
    return undefined
  }
}
