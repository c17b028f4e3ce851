import { RecordError } from '@gregor/data'
import { chunksOf } from '@gregor/base'
import type { Column, Database, Row, RowSet } from '../database.ts'

const STATEMENT_ROWS_MAX = 2000

/**
 * Deletes one equal row for each row of the set, from a table that may have duplicates. Returns the number of rows that
 * had no match.
 */
export async function deleteCopies(database: Database, set: RowSet): Promise<number> {
  const statements =
    database.engine === 'mysql'
      ? set.rows.map((row) => inMysql(database, set, row))
      : chunksOf(set.rows, STATEMENT_ROWS_MAX).map((rows) => inPostgres(database, { ...set, rows }))
  let unmatched = set.rows.length
  for (const sql of statements) {
    const { count } = await database.query(sql).catch((error: Error & { code?: string; sqlState?: string }) => {
      throw /^2[23]/.test(error.sqlState ?? error.code ?? '') ? new RecordError(error.message, { cause: error }) : error
    })
    unmatched -= count
  }
  return unmatched
}

/** Compares rows as text, because some types have no equality, and others treat different values as equal. */
function inPostgres(database: Database, { table, columns, rows }: RowSet): string {
  const name = database.quote(table.name.schema, table.name.table)
  const stored = columns.map((at) => `t.${database.quote(table.columns[at]!.name)}`)
  const given = columns.map((at) => {
    const { type, kind, scale, isArray } = table.columns[at]!
    const padded = kind === 'decimal' && scale !== undefined ? `::numeric(1000, ${scale})${isArray ? '[]' : ''}` : ''
    return `v.c${at}::${type}${padded}`
  })
  const isPadded = (at: number): boolean => table.columns[at]!.type === 'bpchar'
  const textOf = (parts: readonly string[]): string =>
    `ROW(${parts.map((part, index) => (isPadded(columns[index]!) ? `${part}::text` : part)).join(', ')})::text`
  const values = rows.map(
    (row) => `(${columns.map((at) => database.literal(row[at] ?? null, table.columns[at])).join(', ')})`
  )
  return `WITH gone AS (
      SELECT ${textOf(given)} AS content, count(*) AS copies
      FROM (VALUES ${values.join(', ')}) AS v(${columns.map((at) => `c${at}`).join(', ')}) GROUP BY 1),
    found AS (
      SELECT t.tableoid AS part, t.ctid AS place, copies, row_number() OVER (PARTITION BY gone.content) AS n
      FROM ${name} AS t JOIN gone ON gone.content = ${textOf(stored)})
    DELETE FROM ${name} AS t USING found WHERE t.tableoid = found.part AND t.ctid = found.place AND found.n <= found.copies`
}

function inMysql(database: Database, { table, columns }: RowSet, row: Row): string {
  const conditions = columns.map((at) => {
    const column = table.columns[at]!
    const [name, cell] = [database.quote(column.name), row[at] ?? null]
    return cell === null ? `${name} IS NULL` : equality(column, name, database.literal(cell, column))
  })
  return `DELETE FROM ${database.quote(table.name.schema, table.name.table)} WHERE ${conditions.join(' AND ')} LIMIT 1`
}

function equality({ type, kind }: Column, name: string, value: string): string {
  if (type === 'float' || type === 'json') return `${name} = CAST(${value} AS ${type})`
  if (kind !== 'text' || !/^varchar$|text$/.test(type)) return `${name} = ${value}`
  return `${name} = ${value} AND CAST(CONVERT(${name} USING utf8mb4) AS BINARY) = CAST(${value} AS BINARY)`
}
