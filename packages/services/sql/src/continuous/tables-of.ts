import type { ChildContext } from '@gregor/runtime/child'
import type { Database } from '../engine/database.ts'
import { callsWith, fitTables } from '../query/fit-tables.ts'
import { Guesses } from '../query/guesses.ts'
import { snapshotTopics } from '../query/topic-views.ts'
import { checkSelect } from '../syntax/check-select.ts'
import { parseSelect } from '../syntax/parse.ts'
import { replaceTopics } from '../syntax/topic-refs.ts'
import { wantedFieldsOf } from '../syntax/wanted-fields.ts'
import { knownSchemasOf } from '../tables/known-schemas.ts'
import type { TableDefinition } from '../tables/table.ts'

/** The search for a field that the sample lacks only reads records. */
const searchLimits = { readBytes: 1 << 30, memoryBytes: 0, diskBytes: 0 }

/** Describes the topics that a SELECT reads, as they are now, with the inferred types that suit it. */
export async function tablesOf(
  context: ChildContext,
  database: Database,
  select: string
): Promise<ReadonlyMap<string, TableDefinition>> {
  const query = await parseSelect(database, select)
  checkSelect(query)
  const { refs } = replaceTopics(query, [])
  const snapshots = await snapshotTopics(context, refs)
  for (const [topic, snapshot] of snapshots) {
    const knownSchemas = await knownSchemasOf(context, snapshot, select)
    if (knownSchemas) snapshots.set(topic, { ...snapshot, table: { ...snapshot.table, knownSchemas } })
  }
  const guesses = new Guesses({ context, limits: searchLimits }, snapshots, { refs, wanted: wantedFieldsOf(query) })
  const tables = await fitTables(database, select, guesses.tables)
  if ([...tables.values()].every(({ inferred }) => inferred === undefined)) return tables
  const calls = await callsWith(database, select, tables)
  return !calls.ok && (await guesses.search(calls.error)) ? fitTables(database, select, guesses.tables) : tables
}
