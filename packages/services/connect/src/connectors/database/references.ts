import { groupBy } from '@gregor/base'
import { OrderError } from '../../kit/index.ts'
import { type Database, type RowSet, type Table, type TableName, tableText } from './database.ts'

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

/**
 * Makes a delete wait for the rows that it would cascade to. Their own changes may be behind or ahead of it, and a
 * cascade would remove a row that the source has moved to another parent, together with that row's children.
 */
export async function refuseCascades(database: Database, set: RowSet, references: readonly Reference[]): Promise<void> {
  const nameOf = ({ schema, table }: Table['name']): string => database.quote(schema, table)
  const isDeleted = (alias: string): string => {
    const columns = set.key.map((at) => ({ at, column: set.table.columns[at]! }))
    const matches = set.rows.map((row) =>
      columns.map(({ at, column }) => [database.quote(alias, column.name), database.literal(row[at]!, column)])
    )
    return columns.length === 1
      ? `${matches[0]![0]![0]} IN (${matches.map(([pair]) => pair![1]).join()})`
      : `(${matches.map((pairs) => pairs.map((pair) => pair.join(' = ')).join(' AND ')).join(' OR ')})`
  }
  for (const { child, columns, isOwn } of references) {
    const join = columns.map(({ from, to }) => `${database.quote('c', from)} = ${database.quote('p', to)}`)
    const { rows } = await database.query(
      `SELECT 1 FROM ${nameOf(set.table.name)} AS p JOIN ${nameOf(child)} AS c ON ${join.join(' AND ')}
       WHERE ${isDeleted('p')}${isOwn ? ` AND NOT ${isDeleted('c')}` : ''} LIMIT 1`
    )
    if (rows.length > 0)
      throw new OrderError(
        `A row of ${tableText(set.table.name)} cannot be deleted while ${tableText(child)} refers to it, because the foreign key would cascade.`
      )
  }
}
