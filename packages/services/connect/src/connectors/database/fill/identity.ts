import { TableError } from '../../../kit/index.ts'
import type { Database, TableName } from '../database.ts'
import { digestOf } from '../digest.ts'
import { type FactOf, factsTable } from '../facts.ts'
import type { TableMemory } from '../table-memory.ts'

/** Tells a table from an earlier one with its name. */
export interface Identity extends Pick<FactOf<'identity'>, 'id' | 'files'> {
  /** The table shows that it was emptied, and not by a sink. Postgres shows that only until it analyzes the table. */
  readonly isEmptied: boolean
}

const schemaOf = (database: Database, { schema }: TableName): string =>
  schema === undefined ? 'database()' : database.literal(schema)

/** Returns undefined for a missing table and for a view. */
export async function identityOf(
  database: Database,
  name: TableName,
  memory: TableMemory
): Promise<Identity | undefined> {
  const table = database.quote(name.schema, name.table)
  if (database.engine === 'postgres') {
    // pg_partition_tree would wait for locks.
    const { rows } = await database.query(
      `WITH RECURSIVE tree(id) AS (SELECT to_regclass(${database.literal(table)})::oid
         UNION SELECT inhrelid FROM pg_inherits JOIN tree ON inhparent = id)
       SELECT to_regclass(${database.literal(table)})::oid, oid, relfilenode, reltuples < 0
       FROM pg_class WHERE oid = ANY (ARRAY(SELECT id FROM tree)) AND relkind = 'r' ORDER BY oid`
    )
    if (rows.length === 0) return undefined
    const files = Object.fromEntries(rows.map(([, oid, file]) => [oid!, file!]))
    return { id: rows[0]![0]!, files, isEmptied: rows.every((row) => row[3] === 't') }
  }
  // One statement sees the fact and the rows as of the same commit. It also holds off DDL until the transaction ends.
  const emptied = `SELECT 1 FROM ${factsTable.table} WHERE subject = ${database.literal(memory.subject)}
    AND kind = 'filled' AND NOT EXISTS (SELECT 1 FROM ${table})`
  const isEmptied = await isTrue(database, emptied)
  const { rows } = await database.query(
    `SELECT create_time FROM information_schema.tables WHERE table_type <> 'VIEW'
     AND table_schema = ${schemaOf(database, name)} AND table_name = ${database.literal(name.table)}`
  )
  if (rows.length === 0) return undefined
  return { id: rows[0]![0] ?? '', files: {}, isEmptied }
}

/** A statement that the user may not run, or that the server does not know, shows nothing. */
const isTrue = (database: Database, sql: string): Promise<boolean> =>
  database.query(sql).then(
    ({ rows }) => rows.length > 0,
    (error: unknown) => {
      if (error instanceof TableError && !error.isBrief) return false
      throw error
    }
  )

export async function definitionOf(database: Database, name: TableName): Promise<string> {
  const table = await database.describe(name)
  return digestOf([table?.columns, table?.uniqueKeys.map(String).sort()])
}

/** Partitions that are added or dropped make no difference. */
export function isChanged(database: Database, known: FactOf<'identity'>, now: Identity): boolean {
  if (known.id !== now.id || (database.engine === 'mysql' && now.isEmptied)) return true
  return Object.entries(known.files).some(([oid, file]) => (now.files[oid] ?? file) !== file)
}

/** Returns false if the change may as well be maintenance that has kept all rows, such as VACUUM FULL or OPTIMIZE. */
export async function isReplaced(
  database: Database,
  name: TableName,
  known: FactOf<'identity'>,
  now: Identity
): Promise<boolean> {
  const empty = `SELECT 1 WHERE NOT EXISTS (SELECT FROM ${database.quote(name.schema, name.table)})`
  if (database.engine === 'postgres') return known.id !== now.id || (now.isEmptied && (await isTrue(database, empty)))
  // The sink's deletes in another table may have emptied this one.
  const cascades = `SELECT 1 FROM information_schema.referential_constraints WHERE delete_rule = 'CASCADE'
    AND constraint_schema = ${schemaOf(database, name)} AND table_name = ${database.literal(name.table)}`
  return now.isEmptied && (known.id !== now.id || !(await isTrue(database, cascades)))
}

/**
 * TRUNCATE leaves no trace that an ordinary MySQL user can read, so the sinks record whether they have left rows. Call
 * this before a commit. The lock keeps two tasks that delete the last two rows from each counting the other's.
 */
export async function noteRows(database: Database, name: TableName, memory: TableMemory): Promise<void> {
  if (database.engine !== 'mysql') return
  const sql = `SELECT 1 FROM ${database.quote(name.schema, name.table)} LIMIT 1 FOR UPDATE SKIP LOCKED`
  await ((await isTrue(database, sql)) ? memory.add([{ kind: 'filled' }]) : memory.remove([{ kind: 'filled' }]))
}

/** Runs one of the sink's own ALTER TABLE statements, so that no task takes its effect for a replacement. */
export async function keepingIdentity(
  database: Database,
  name: TableName,
  stale: TableMemory,
  alter: () => Promise<unknown>
): Promise<void> {
  const memory = await stale.reload()
  const [known] = memory.all('identity')
  const before = known && (await identityOf(database, name, memory))
  // An earlier change has yet to be noticed.
  if (known === undefined || before === undefined || isChanged(database, known, before)) return void (await alter())
  await memory.add([{ ...known, isAltering: true }])
  await alter().catch(async (error: unknown) => {
    // If this fails too, the transaction is rolled back or the connection is lost.
    await memory.add([known]).catch(() => {})
    throw error
  })
  const { id, files } = (await identityOf(database, name, memory)) ?? known
  await memory.add([{ kind: 'identity', id, files, definition: await definitionOf(database, name) }])
}
