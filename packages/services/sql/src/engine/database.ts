import type { Chunk } from './chunk.ts'

export interface Column {
  readonly name: string
  /** A DuckDB type, such as `BIGINT` or `STRUCT(a VARCHAR)`. */
  readonly type: string
  /** Set if the scale of its decimals is only inferred. They are then printed without trailing zeros. */
  readonly isTrimmed?: boolean
}

/** One connection to DuckDB. Its time zone is UTC. */
export interface Database {
  /** Runs one or more statements, and discards their results. */
  run(sql: string): Promise<void>
  /** Returns the rows as arrays. BIGINT values are bigints. `values` are bound to `$1`, `$2` and so on. */
  rows<Row extends readonly unknown[]>(sql: string, values?: readonly (string | number | bigint)[]): Promise<Row[]>
  /** Returns the columns of a SELECT without running it. */
  columnsOf(select: string): Promise<Column[]>
  close(): void
}

export interface AppendableDatabase extends Database {
  /** Appends rows to a table, which may be temporary. Each chunk must have the table's columns. */
  append(table: string, chunks: readonly Chunk[]): Promise<void>
}
