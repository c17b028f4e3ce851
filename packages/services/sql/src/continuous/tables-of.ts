import type { ChildContext } from '@gregor/runtime/child'
import type { Database } from '../engine/database.ts'
import { callsWith, fitTables } from '../query/fit-tables.ts'
import { Guesses } from '../query/guesses.ts'
import { snapshotTopics } from '../query/topic-views.ts'
import { checkSelect } from '../syntax/check-select.ts'
import { parseSelect } from '../syntax/parse.ts'
import { replaceTopics } from '../syntax/topic-refs.ts'
import { wantedFieldsOf } from '../syntax/wanted-fields.ts'
import { reinferred } from '../tables/inferred/inferred-columns.ts'
import { disagreements } from '../tables/inferred/kinds.ts'
import { merged } from '../tables/inferred/profile.ts'
import { knownSchemasOf } from '../tables/known-schemas.ts'
import type { TableDefinition } from '../tables/table.ts'

/** The search for a field that the sample lacks only reads records. */
const searchLimits = { readBytes: 1 << 30, memoryBytes: 0, diskBytes: 0 }

/** The tables of the query that a statement replaces, and whether the statement only repeats that query. */
interface Earlier {
  readonly stored: readonly TableDefinition[]
  readonly isRepeated: boolean
}

/** The records that widened a query's columns may have left the sample. Forgetting them would look like a change. */
function withEarlier(table: TableDefinition, { stored, isRepeated }: Earlier): TableDefinition {
  const old = stored.find(({ topic }) => topic === table.topic)
  if (isRepeated && table.schemasFrom === 'sample' && old?.schemasFrom === 'sample' && old.schemas === table.schemas) {
    const { knownSchemas: _known, hasKeySchema: _hasKeySchema, ...columns } = old
    return { ...columns, isCompacted: table.isCompacted, ...(table.hasKeySchema && { hasKeySchema: true }) }
  }
  const [sampled, known] = [table.inferred, old?.inferred]
  if (sampled === undefined || known?.profile.kind === undefined) return table
  if (isRepeated) return reinferred(table, () => structuredClone(known))
  if (disagreements(known.profile, sampled.profile).length > 0) return table
  return reinferred(table, () => ({ ...known, profile: merged(known.profile, sampled.profile) }))
}

/** Describes the topics that a SELECT reads, as they are now, with the inferred types that suit it. */
export async function tablesOf(
  context: ChildContext,
  database: Database,
  select: string,
  earlier: Earlier = { stored: [], isRepeated: false }
): Promise<ReadonlyMap<string, TableDefinition>> {
  const query = await parseSelect(database, select)
  checkSelect(query)
  const { refs } = replaceTopics(query, [])
  const snapshots = await snapshotTopics(context, refs)
  for (const [topic, snapshot] of snapshots) {
    const table = withEarlier(snapshot.table, earlier)
    const knownSchemas = await knownSchemasOf(context, { ...snapshot, table }, select)
    snapshots.set(topic, {
      ...snapshot,
      table: { ...table, ...(knownSchemas && { knownSchemas }) }
    })
  }
  const guesses = new Guesses({ context, limits: searchLimits }, snapshots, { refs, wanted: wantedFieldsOf(query) })
  const tables = await fitTables(database, select, guesses.tables)
  if ([...tables.values()].every(({ inferred, schemasFrom }) => !inferred && schemasFrom !== 'sample')) return tables
  const calls = await callsWith(database, select, tables)
  return !calls.ok && (await guesses.search(calls.error)) ? fitTables(database, select, guesses.tables) : tables
}
