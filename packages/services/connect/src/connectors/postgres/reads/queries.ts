import { type Database, quoted, quotedTable, select } from '../catalog.ts'
import type { PublishedTable } from '../plan.ts'
import { hashSql } from './hash-merge.ts'
import type { Layout } from './layout.ts'

/** The table `$1` and its partitions. Unlike `pg_partition_tree`, this takes no locks. */
const TREE = `WITH RECURSIVE tree (oid) AS (
  SELECT $1::oid UNION SELECT inhrelid FROM pg_inherits JOIN tree ON inhparent = tree.oid)`

/** Without ONLY, the rows of tables that inherit from this one would be read twice. */
export const sourceOf = (table: PublishedTable): string => `${table.isPartitioned ? '' : 'ONLY '}${quotedTable(table)}`

/**
 * Locks the table, and returns false if it was replaced, truncated or rewritten after the transaction's snapshot was
 * taken, in which case it would appear empty.
 */
export async function lockUnchanged(database: Database, table: PublishedTable): Promise<boolean> {
  await database.rows(`SELECT FROM ${sourceOf(table)} LIMIT 0`)
  const [row] = await database.rows(
    `${TREE} SELECT to_regclass($2)::oid = $1::oid AND NOT EXISTS (
       SELECT FROM pg_class JOIN tree USING (oid) WHERE relkind = 'r' AND relfilenode <> pg_relation_filenode(oid))`,
    [table.oid, quotedTable(table)]
  )
  return row![0] === 't'
}

export interface Writer {
  readonly id: string
  /** Null for a prepared transaction. */
  readonly pid: number | null
  /** If not, the transaction has certainly not begun to commit. */
  readonly mayHaveCommitted: boolean
}

/** The transactions that have written to a table. They hold their locks until after their changes become visible. */
export const writersOf = (database: Database, oid: number): Promise<Writer[]> =>
  select(
    database,
    `${TREE} SELECT DISTINCT virtualtransaction AS id, pid,
       (state = 'idle in transaction' OR wait_event_type = 'Lock') IS NOT TRUE AS "mayHaveCommitted"
     FROM pg_locks JOIN tree ON relation = tree.oid LEFT JOIN pg_stat_activity USING (pid)
     WHERE granted AND mode = 'RowExclusiveLock'
       AND database = (SELECT oid FROM pg_database WHERE datname = current_database())`,
    oid
  )

export interface KeyColumn {
  readonly name: string
  readonly type: string
  readonly collation: number
}

export const keyColumnsOf = async (database: Database, oid: number, layout: Layout): Promise<KeyColumn[]> =>
  select(
    database,
    `SELECT attname AS name, format_type(atttypid, atttypmod) AS type, attcollation::int8 AS collation
     FROM unnest($2::name[]) WITH ORDINALITY k (attname, n) JOIN pg_attribute USING (attname)
     WHERE attrelid = $1 ORDER BY n`,
    oid,
    layout.keyIndexes.map((index) => layout.columns[index]!.name)
  )

export interface Selection {
  readonly table: PublishedTable
  readonly rowFilter: string
  readonly layout: Layout
  readonly key: readonly KeyColumn[]
}

export interface RowQuery {
  readonly sql: string
  readonly values: readonly string[]
  /** The query returns one row more than this, to show whether the table goes on. */
  readonly limit?: number
}

const listOf = (columns: readonly { name: string }[]): string[] => columns.map(({ name }) => quoted(name))
const fromOf = ({ table, rowFilter }: Selection): string => `FROM ${sourceOf(table)} WHERE (${rowFilter})`
const selectOf = (selection: Selection): string =>
  `SELECT ${listOf(selection.layout.columns).join()} ${fromOf(selection)}`
const parametersOf = (key: readonly KeyColumn[], row = 0): string =>
  `(${key.map(({ type }, index) => `$${row * key.length + index + 1}::${type}`).join()})`

export const anyRow = (selection: Selection): RowQuery => ({ sql: `${selectOf(selection)} LIMIT 1`, values: [] })

export function rowsWithKeys(selection: Selection, keys: readonly (readonly string[])[]): RowQuery {
  const rows = keys.map((_, row) => parametersOf(selection.key, row))
  const condition = rows.length > 0 ? `(${listOf(selection.key).join()}) IN (${rows.join()})` : 'false'
  return { sql: `${selectOf(selection)} AND ${condition}`, values: keys.flat() }
}

export function rowsAfterKey(selection: Selection, after: readonly string[] | undefined, limit: number): RowQuery {
  const key = listOf(selection.key).join()
  const start = after ? `AND (${key}) > ${parametersOf(selection.key)}` : ''
  return { sql: `${selectOf(selection)} ${start} ORDER BY ${key} LIMIT ${limit + 1}`, values: after ?? [], limit }
}

/** Every query in hash order scans the whole table, so this one returns all the remaining rows. */
export function rowsFromHash(selection: Selection, from = ''): RowQuery {
  const { columns } = selection.layout
  const names = [...columns.map((_, index) => `c${index}`), 'hash'].join()
  const hashed = [...listOf(columns), hashSql(columns.map(({ name }) => name))].join()
  // OFFSET keeps the planner from computing the hash a second time for the condition.
  const sql = `SELECT DISTINCT ON (hash) ${names}, count(*) OVER (PARTITION BY hash)
    FROM (SELECT ${hashed} ${fromOf(selection)} OFFSET 0) hashed (${names}) WHERE hash >= $1 ORDER BY hash`
  return { sql, values: [from] }
}
