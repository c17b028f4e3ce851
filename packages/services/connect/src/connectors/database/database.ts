import { TableError } from '../../kit/index.ts'
import type { Engine } from './config/jdbc-url.ts'

export interface TableName {
  /** Undefined for the connection's default. In MySQL, a schema is a database. */
  readonly schema: string | undefined
  readonly table: string
}

export const tableText = ({ schema, table }: TableName): string => (schema === undefined ? table : `${schema}.${table}`)

/** The other tables of a task wait while one statement waits for a lock, so the wait is short. */
export const LOCK_WAIT_SECONDS = 2

const subjectOf = (name: TableName | undefined): string => `The table${name ? ` ${tableText(name)}` : ''}`

export const lockedTable = (name: TableName | undefined): TableError =>
  new TableError(
    `${subjectOf(name)} or one of its rows is locked by another session. End that session's transaction.`,
    {
      isBrief: true
    }
  )

export const unwritableTable = (name: TableName | undefined, cause: Error): TableError =>
  new TableError(
    `${subjectOf(name)} cannot be written: ${cause.message.replace(/\.$/, '')}. Correct the table or the user's permissions.`,
    { cause }
  )

/** Classifies the column types of both databases according to how their values must be written. */
export type ColumnKind =
  | 'integer'
  | 'decimal'
  | 'float'
  | 'boolean'
  | 'bytes'
  | 'bits'
  | 'date'
  | 'time'
  | 'timestamp'
  | 'timestamptz'
  | 'interval'
  | 'json'
  | 'hstore'
  | 'point'
  | 'text'

export interface Column {
  readonly name: string
  /** The SQL type without a length or precision. */
  readonly type: string
  /** For an array, the kind of its elements. */
  readonly kind: ColumnKind
  readonly isArray: boolean
  /**
   * The number of fractional digits in a number or in the seconds of a time, or the length of a bit string. Undefined
   * if there is no limit.
   */
  readonly scale: number | undefined
  /** The database computes the column, and does not accept a value for it. */
  readonly isGenerated: boolean
  /** The column has a case-insensitive collation. */
  readonly ignoresCase?: boolean
  /** The column's type or collation treats some different texts as equal, if only those that differ in trailing spaces. */
  readonly isInexact?: boolean
}

export interface Table {
  readonly name: TableName
  readonly columns: readonly Column[]
  /** The column names of the primary key and of each unique index. */
  readonly uniqueKeys: readonly (readonly string[])[]
}

/** A value in the database's text form. Binary values are hex-encoded. */
export type Cell = string | null

/** Has one entry for each column of the table. A column whose entry is undefined is not written. */
export type Row = (Cell | undefined)[]

/** Rows that have values for the same columns. `columns` and `key` hold indexes into the table's columns. */
export interface RowSet {
  readonly table: Table
  readonly columns: readonly number[]
  readonly key: readonly number[]
  readonly rows: readonly Row[]
}

export type Permission = 'SELECT' | 'INSERT' | 'UPDATE' | 'DELETE'

/**
 * One connection. The methods that change rows, and `commit`, reject with a RecordError if a record is at fault. Any
 * method rejects with a TableError for a failure that does not affect other tables.
 */
export interface Database {
  readonly engine: Engine
  /** Quotes the parts of a name and joins them with dots. */
  quote(...parts: readonly (string | undefined)[]): string
  literal(cell: Cell, column?: Column): string
  /** The clause that ends a CREATE TABLE statement. */
  readonly tableOptions: string
  /**
   * Returns the start of an INSERT's conflict clause. The caller appends the assignments that update the existing row.
   */
  onConflict(key: string): string
  query(sql: string): Promise<{ readonly rows: readonly Cell[][]; readonly count: number }>
  describe(name: TableName): Promise<Table | undefined>
  /** Returns the description that a new column of this type would have. */
  columnOfType(type: string): Column
  /** Returns whether the user has this permission on the table. */
  isAllowed(table: Table, permission: Permission): Promise<boolean>
  canCreate(name: TableName): Promise<boolean>
  isReadOnly(): Promise<boolean>
  /** Assigns `name` to this session, and terminates any other session with that name so that its locks are released. */
  replaceSession(name: string): Promise<void>
  insert(set: RowSet): Promise<void>
  upsert(set: RowSet): Promise<void>
  /** Returns the rows whose key is not in the table. */
  update(set: RowSet): Promise<Row[]>
  delete(set: RowSet): Promise<void>
  deleteAll(table: Table): Promise<void>
  /** Checks constraints at the end of this transaction, as far as they allow it. */
  deferConstraints(): Promise<void>
  commit(): Promise<void>
  close(): Promise<void>
}
