import { groupBy } from '@gregor/base'
import { OrderError } from '../../kit/index.ts'
import { type Database, type RowSet, type Table, type TableName, tableText } from './database.ts'
import type { TableMemory } from './table-memory.ts'

/** A foreign key that refers to a table. */
export interface Reference {
  readonly child: TableName
  readonly isOwn: boolean
  /** Deleting a row deletes or changes the rows that refer to it. */
  readonly isCascading: boolean
  readonly columns: readonly { readonly from: string; readonly to: string }[]
}

export async function referencesTo(database: Database, { schema, table }: TableName): Promise<Reference[]> {
  const text = (value: string): string => database.literal(value)
  const { rows } = await database.query(
    database.engine === 'mysql'
      ? `SELECT k.constraint_name, k.table_schema, k.table_name, k.column_name, k.referenced_column_name,
           r.delete_rule NOT IN ('RESTRICT', 'NO ACTION'),
           k.table_schema = k.referenced_table_schema AND k.table_name = k.referenced_table_name
         FROM information_schema.key_column_usage k JOIN information_schema.referential_constraints r
           ON r.constraint_schema = k.constraint_schema AND r.constraint_name = k.constraint_name AND r.table_name = k.table_name
         WHERE k.referenced_table_name = ${text(table)}
           AND k.referenced_table_schema = ${schema === undefined ? 'database()' : text(schema)}`
      : `SELECT conname, nspname, relname, f.attname, t.attname, (confdeltype NOT IN ('a', 'r'))::int, (conrelid = confrelid)::int
         FROM pg_constraint JOIN pg_class c ON c.oid = conrelid JOIN pg_namespace n ON n.oid = relnamespace
         CROSS JOIN unnest(conkey, confkey) AS pair (own, other)
         JOIN pg_attribute f ON f.attrelid = conrelid AND f.attnum = own
         JOIN pg_attribute t ON t.attrelid = confrelid AND t.attnum = other
         WHERE contype = 'f' AND confrelid = to_regclass(${text(database.quote(schema, table))})`
  )
  return Array.from(groupBy(rows, (row) => JSON.stringify(row.slice(0, 3))).values(), (pairs) => {
    const [, childSchema, child, , , isCascading, isOwn] = pairs[0]!
    return {
      child: { schema: childSchema!, table: child! },
      isOwn: isOwn === '1',
      isCascading: isCascading === '1',
      columns: pairs.map(([, , , from, to]) => ({ from: from!, to: to! }))
    }
  })
}

/** A source that marks its reads also sends the changes that a cascade makes, so the target's cascade is not needed. */
export async function guardedAmong(
  database: Database,
  references: readonly Reference[],
  memory: TableMemory
): Promise<Reference[]> {
  const isCopied = (one: TableMemory): boolean => one.all('writer').some(({ source }) => source !== '')
  const guarded: Reference[] = []
  for (const reference of references)
    if (reference.isCascading && isCopied(memory) && isCopied(await memory.of(database, reference.child)))
      guarded.push(reference)
  return guarded
}

/** Joins the rows `p` of a table with the rows `c` that refer to them. */
export function withChildren(database: Database, { name }: Table, { child, columns }: Reference): string {
  const join = columns.map(({ from, to }) => `${database.quote('c', from)} = ${database.quote('p', to)}`)
  return `${database.quote(name.schema, name.table)} AS p JOIN ${database.quote(child.schema, child.table)} AS c ON ${join.join(' AND ')}`
}

export const cascadeError = ({ name }: Table, { child }: Reference): OrderError =>
  new OrderError(
    `A row of ${tableText(name)} cannot be deleted while ${tableText(child)} refers to it, because the foreign key would cascade.`
  )

/** Empties a table, unless that would cascade to another one. */
export async function deleteAll(database: Database, table: Table, guarded: readonly Reference[] = []): Promise<void> {
  for (const reference of guarded.filter(({ isOwn }) => !isOwn)) {
    const { rows } = await database.query(`SELECT 1 FROM ${withChildren(database, table, reference)} LIMIT 1`)
    if (rows.length > 0) throw cascadeError(table, reference)
  }
  await database.deleteAll(table)
}

/**
 * Makes a delete wait for the rows that it would cascade to. Their own changes may be behind or ahead of it, and a
 * cascade would remove a row that the source has moved to another parent, together with that row's children.
 */
export async function refuseCascades(database: Database, set: RowSet, references: readonly Reference[]): Promise<void> {
  const isDeleted = (alias: string): string => {
    const columns = set.key.map((at) => ({ at, column: set.table.columns[at]! }))
    const matches = set.rows.map((row) =>
      columns.map(({ at, column }) => [database.quote(alias, column.name), database.literal(row[at]!, column)])
    )
    return columns.length === 1
      ? `${matches[0]![0]![0]} IN (${matches.map(([pair]) => pair![1]).join()})`
      : `(${matches.map((pairs) => pairs.map((pair) => pair.join(' = ')).join(' AND ')).join(' OR ')})`
  }
  for (const reference of references) {
    const { rows } = await database.query(
      `SELECT 1 FROM ${withChildren(database, set.table, reference)}
       WHERE ${isDeleted('p')}${reference.isOwn ? ` AND NOT ${isDeleted('c')}` : ''} LIMIT 1`
    )
    if (rows.length > 0) throw cascadeError(set.table, reference)
  }
}
