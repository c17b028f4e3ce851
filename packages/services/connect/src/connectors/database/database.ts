export interface TableName {
  /** Undefined for the connection's default. In MySQL, a schema is a database. */
  readonly schema: string | undefined
  readonly table: string
}

export const tableText = ({ schema, table }: TableName): string => (schema === undefined ? table : `${schema}.${table}`)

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

/** One connection. The methods that change rows, and `commit`, reject with a RecordError if a record is at fault. */
export interface Database {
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
  commit(): Promise<void>
  close(): Promise<void>
}
