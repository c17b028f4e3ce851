import { RecordError } from '@gregor/data'
import { OrderError } from '../../kit/index.ts'
import type { SessionSettings, SettledConnection } from '../postgres/session-settings.ts'
import {
  type Cell,
  type Column,
  type ColumnKind,
  type Database,
  LOCK_WAIT_SECONDS,
  lockedTable,
  type Permission,
  type Row,
  type RowSet,
  type Table,
  type TableName,
  tableText,
  unwritableTable
} from './database.ts'

export interface PostgresConnection extends Pick<SettledConnection, 'set'> {
  query(sql: string, parameters?: readonly Cell[]): Promise<{ readonly rows: Cell[][]; readonly count: number }>
  close(): Promise<void>
}

interface PostgresError extends Error {
  readonly code?: string
  readonly detail?: string
  readonly routine?: string
}

const kinds: readonly (readonly [RegExp, ColumnKind])[] = [
  [/^(?:smallint|integer|bigint)$/, 'integer'],
  [/^(?:numeric|money)$/, 'decimal'],
  [/^(?:real|double precision)$/, 'float'],
  [/^boolean$/, 'boolean'],
  [/^bytea$/, 'bytes'],
  [/^(?:"?bit"?(?: varying)?|varbit)$/, 'bits'],
  [/^date$/, 'date'],
  [/^time(?: without time zone)?$/, 'time'],
  [/^timestamp(?: without time zone)?$/, 'timestamp'],
  [/^timestamp(?:tz| with time zone)$/, 'timestamptz'],
  [/^interval$/, 'interval'],
  [/^jsonb?$/, 'json'],
  [/(?:^|\.)hstore$/, 'hstore'],
  [/^point$/, 'point']
]

const SESSION = {
  TimeZone: 'UTC',
  DateStyle: 'ISO, YMD',
  IntervalStyle: 'postgres',
  bytea_output: 'hex',
  extra_float_digits: '3',
  standard_conforming_strings: 'on',
  default_transaction_isolation: 'read committed',
  lock_timeout: `${LOCK_WAIT_SECONDS}s`,
  idle_in_transaction_session_timeout: '120s'
}

/**
 * Resolves domains to their base types, because an explicit cast to a domain, or to a type with a length, would
 * silently truncate text.
 */
const COLUMNS = `WITH RECURSIVE c AS (
    SELECT attnum, attname, attgenerated, attcollation, atttypid AS type, atttypmod AS typmod FROM pg_attribute
    WHERE attrelid = to_regclass($1) AND attnum > 0 AND NOT attisdropped
    UNION ALL
    SELECT attnum, attname, attgenerated, attcollation, typbasetype, typtypmod FROM c JOIN pg_type t ON t.oid = type AND typtype = 'd')
  SELECT attname, format_type(type, -1),
    regexp_replace(format_type(type, typmod), '^money', format('money(19,%s)', scale(0::money::numeric))), attgenerated,
    typname = 'citext' OR (SELECT NOT collisdeterministic FROM pg_collation WHERE oid = attcollation)
  FROM c JOIN pg_type t ON t.oid = type AND typtype <> 'd' ORDER BY attnum`

const UNIQUE_KEYS = `SELECT (SELECT json_agg(attname) FROM pg_attribute
    WHERE attrelid = indrelid AND attnum = ANY ((indkey::int2[])[0:indnkeyatts - 1]))
  FROM pg_index WHERE indrelid = to_regclass($1) AND indisunique AND indisvalid AND indpred IS NULL AND indexprs IS NULL`

/**
 * The SQLSTATEs that a bad row causes: class 22 (data), class 23 (constraints), 21000 (the same key twice in one
 * statement), 44000 (a view's check option), and errors raised by trigger code (27000, 38000 and the PL/pgSQL errors).
 */
const ROW_CODES = /^(?:22|23|21000|44000|27000|38000|P000)/
/**
 * A trigger can RAISE any SQLSTATE, including a custom one. The error counts as a rejection of the row, unless its
 * SQLSTATE concerns the connection, the transaction, the permissions or the server.
 */
const TARGET_CODES = /^(?:08|25|28|40|42501|5[3578]|XX)/
/**
 * SQLSTATE 54000 means that a row is too large only if one of these server routines raised it. The same code is also
 * used when transaction ids have run out.
 */
const SIZE_CHECKS = /^(?:index_form_tuple|_bt_check_third_page|RelationGetBufferForTuple)/

/**
 * The SQLSTATEs that concern one table: class 42 (names, types and permissions), 0A000 and 55000 (what a view or a table
 * does not support), 2BP01 (dependent objects), 3F000 (its schema), 54001 (recursive triggers), 54011 (too many columns),
 * 57014 (`statement_timeout`) and 22P05 (a name that the database's encoding cannot hold).
 */
const TABLE_CODES = /^(?:42|0A000|55000|2BP01|3F000|54001|54011|57014|22P05)/
/** Postgres 18 reports a violated RESTRICT as 23001. */
const FOREIGN_KEY_CODES = /^(?:23503|23001)/

function throwForTable(error: PostgresError, table?: TableName): never {
  // A lock timeout, or a deadlock.
  if (error.code === '55P03' || error.code === '40P01') throw lockedTable(table)
  throw TABLE_CODES.test(error.code ?? '') ? unwritableTable(table, error) : error
}

function classified(error: PostgresError, set?: RowSet, table = set?.table.name): never {
  const { code = '', routine = '', message, detail } = error
  const isRaised = routine === 'exec_stmt_raise' && !TARGET_CODES.test(code)
  const isAboutRow = isRaised || ROW_CODES.test(code) || (code === '54000' && SIZE_CHECKS.test(routine))
  if (!isAboutRow) throwForTable(error, table)
  const text = detail === undefined ? message : `${message}. ${detail}`
  if (FOREIGN_KEY_CODES.test(code)) throw new OrderError(text, { cause: error })
  throw new RecordError(set && code.startsWith('22') ? withPlace(text, code, set) : text, { cause: error })
}

/** Postgres does not name the column in a data error, but often quotes the value, which identifies the column. */
function withPlace(text: string, code: string, { table, columns, rows }: RowSet): string {
  const quoted = columns.filter((column) => text.includes(`"${rows[0]![column]}"`))
  const names = quoted.map((column) => table.columns[column]!.name).join(' or ')
  const advice = code === '22001' || code === '22003' ? '. To store it, widen the column with ALTER TABLE' : ''
  return `A value cannot be written to ${names && `the column ${names} of `}${tableText(table.name)}: ${text}${advice}`
}

/** Sends each column as one array of text, so that a statement has the same plan for any number of rows. */
export class PostgresDatabase implements Database {
  readonly engine = 'postgres'
  readonly tableOptions = ''
  readonly #connection: PostgresConnection

  private constructor(connection: PostgresConnection) {
    this.#connection = connection
  }

  static async open(connection: PostgresConnection, schema: string | undefined): Promise<PostgresDatabase> {
    await connection.set({ ...SESSION, ...(schema !== undefined && { search_path: schema }) })
    return new PostgresDatabase(connection)
  }

  set(settings: SessionSettings): Promise<void> {
    return this.#connection.set(settings)
  }

  quote(...parts: readonly (string | undefined)[]): string {
    return parts.flatMap((part) => (part === undefined ? [] : `"${part.replaceAll('"', '""')}"`)).join('.')
  }

  literal(cell: Cell, column?: Column): string {
    return cell === null
      ? 'NULL'
      : `'${column !== undefined && isBytes(column) ? '\\x' : ''}${cell.replaceAll("'", "''")}'`
  }

  onConflict(key: string): string {
    return `ON CONFLICT (${key}) DO UPDATE SET`
  }

  query(sql: string): ReturnType<Database['query']> {
    return this.#connection.query(sql).catch(throwForTable)
  }

  columnOfType(definition: string): Column {
    const [modifier = '', first, second] = /\((\d+)(?:,(-?\d+))?\)/.exec(definition) ?? []
    const type = definition.replace(modifier, '')
    const kind = kinds.find(([pattern]) => pattern.test(type.replace(/\[\]$/, '')))?.[1] ?? 'text'
    const scale = kind === 'decimal' ? second : type === 'bit varying' ? undefined : first
    const isArray = type.endsWith('[]')
    return { name: '', type, kind, isArray, scale: scale === undefined ? undefined : Number(scale), isGenerated: false }
  }

  async describe(name: TableName): Promise<Table | undefined> {
    const quoted = [this.quote(name.schema, name.table)]
    const { rows } = await this.#connection
      .query(COLUMNS, quoted)
      .catch((error: PostgresError) => throwForTable(error, name))
    if (rows.length === 0) return undefined
    const columns = rows.map(([column, type, definition, generated, isInexact]) => ({
      ...this.columnOfType(definition!),
      name: column!,
      type: type!,
      isInexact: isInexact === 't',
      isGenerated: generated !== ''
    }))
    const keys = await this.#connection.query(UNIQUE_KEYS, quoted)
    return { name, columns, uniqueKeys: keys.rows.map(([names]) => JSON.parse(names!) as string[]) }
  }

  isAllowed({ name }: Table, permission: Permission): Promise<boolean> {
    const check = permission === 'DELETE' ? 'has_table_privilege' : 'has_any_column_privilege'
    return this.#isTrue(`SELECT ${check}($1, $2)`, [this.quote(name.schema, name.table), permission])
  }

  canCreate({ schema }: TableName): Promise<boolean> {
    const sql =
      "SELECT has_schema_privilege(oid, 'CREATE') FROM pg_namespace WHERE nspname = coalesce($1, current_schema)"
    return this.#isTrue(sql, [schema ?? null])
  }

  isReadOnly(): Promise<boolean> {
    return this.#isTrue("SELECT current_setting('transaction_read_only')::boolean", [])
  }

  async replaceSession(name: string): Promise<void> {
    await this.#connection.query(
      'SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = $1 AND usename = current_user AND pid <> pg_backend_pid()',
      [name]
    )
    await this.#connection.set({ application_name: name })
  }

  async insert(set: RowSet): Promise<void> {
    await this.#write(set, this.#insertOf(set))
  }

  async upsert(set: RowSet): Promise<void> {
    const nameOf = (column: number): string => this.quote(set.table.columns[column]!.name)
    const key = set.key.map(nameOf).join(', ')
    const assignments = othersOf(set).map((column) => `${nameOf(column)} = excluded.${nameOf(column)}`)
    const conflict =
      assignments.length === 0 ? `ON CONFLICT (${key}) DO NOTHING` : `${this.onConflict(key)} ${assignments.join(', ')}`
    await this.#write(set, `${this.#insertOf(set)} ${conflict}`)
    if (inexactKeyOf(set).length > 0) await this.#refuseMerges(set)
  }

  async update(set: RowSet): Promise<Row[]> {
    const others = othersOf(set)
    const assignments = this.#equalities(set, others.length === 0 ? set.key : others, '').join(', ')
    const sql = `UPDATE ${this.#nameOf(set)} SET ${assignments} FROM ${sourceOf(set)} WHERE ${this.#match(set)} RETURNING v.n`
    const matched = new Set((await this.#write(set, sql)).map(([position]) => Number(position) - 1))
    return set.rows.filter((_, index) => !matched.has(index))
  }

  async delete(set: RowSet): Promise<void> {
    await this.#write(set, `DELETE FROM ${this.#nameOf(set)} USING ${sourceOf(set)} WHERE ${this.#match(set)}`)
  }

  async deleteAll({ name }: Table): Promise<void> {
    await this.#connection
      .query(`DELETE FROM ${this.quote(name.schema, name.table)}`)
      .catch((error: PostgresError) => classified(error, undefined, name))
  }

  async deferConstraints(): Promise<void> {
    await this.query('SET CONSTRAINTS ALL DEFERRED')
  }

  /** Deferred constraints are checked here. */
  async commit(): Promise<void> {
    await this.#connection.query('COMMIT').catch(classified)
  }

  close(): Promise<void> {
    return this.#connection.close()
  }

  async #isTrue(sql: string, parameters: readonly Cell[]): Promise<boolean> {
    return (await this.#connection.query(sql, parameters)).rows[0]?.[0] === 't'
  }

  #nameOf({ table: { name } }: RowSet): string {
    return `${this.quote(name.schema, name.table)} AS t`
  }

  #equalities({ table }: RowSet, columns: readonly number[], prefix: string): string[] {
    return columns.map((column) => `${prefix}${this.quote(table.columns[column]!.name)} = ${valueOf(table, column)}`)
  }

  #match(set: RowSet): string {
    const exact = inexactKeyOf(set).map((at) => {
      const [name, value] = [this.quote(set.table.columns[at]!.name), valueOf(set.table, at)]
      return `t.${name}::text COLLATE "C" = ${value}::text COLLATE "C"`
    })
    return [...this.#equalities(set, set.key, 't.'), ...exact].join(' AND ')
  }

  /**
   * Fails if an upsert has hit the row of another key. A check before the upsert would miss a row that another task is
   * inserting. If the key was changed in the source, the old key's delete may still be on its way.
   */
  async #refuseMerges(set: RowSet): Promise<void> {
    const keys = { ...set, columns: set.key }
    const [merged] = await this.#write(
      keys,
      `SELECT v.n FROM ${sourceOf(keys)} WHERE NOT EXISTS (SELECT FROM ${this.#nameOf(set)} WHERE ${this.#match(set)}) LIMIT 1`
    )
    if (merged === undefined) return
    const names = inexactKeyOf(set).map((at) => set.table.columns[at]!.name)
    throw new OrderError(
      `${tableText(set.table.name)} has a row whose key the type or collation of ${names.join(' and ')} cannot tell from this one. If the source has both keys, make the column text with a deterministic collation. Otherwise delete that row.`
    )
  }

  #insertOf(set: RowSet): string {
    const { table, columns } = set
    const names = columns.map((column) => this.quote(table.columns[column]!.name))
    const values = columns.map((column) => valueOf(table, column))
    const list = names.length === 0 ? '' : `(${names.join(', ')}) OVERRIDING SYSTEM VALUE`
    return `INSERT INTO ${this.#nameOf(set)} ${list} SELECT ${values.join(', ')} FROM ${sourceOf(set)}`
  }

  async #write(set: RowSet, sql: string): Promise<Cell[][]> {
    const parameters = set.columns.map((column) => arrayOf(set.rows, column))
    return (await this.#connection.query(sql, parameters).catch((error: PostgresError) => classified(error, set))).rows
  }
}

const isBytes = ({ kind, isArray }: Column): boolean => kind === 'bytes' && !isArray
const othersOf = ({ columns, key }: RowSet): number[] => columns.filter((column) => !key.includes(column))
const inexactKeyOf = ({ table, key }: RowSet): number[] => key.filter((column) => table.columns[column]!.isInexact)

function valueOf({ columns }: Table, index: number): string {
  const column = columns[index]!
  if (isBytes(column)) return `decode(v.c${index}, 'hex')`
  // In many locales, `money` reads a decimal point as a separator of thousands.
  if (column.type === 'money') return `v.c${index}::numeric::money`
  if (column.type !== 'money[]') return `v.c${index}::${column.type}`
  // An array with bounds or several dimensions is the source's own text, with its currency symbols.
  return `CASE WHEN v.c${index} ~ '^[-0-9.,"{}NUL]*$' THEN v.c${index}::numeric[]::money[] ELSE v.c${index}::money[] END`
}

function sourceOf({ columns, rows }: RowSet): string {
  if (columns.length === 0) return `generate_series(1, ${rows.length})`
  const arrays = columns.map((_, index) => `$${index + 1}::text[]`)
  return `unnest(${arrays.join(', ')}) WITH ORDINALITY AS v(${columns.map((column) => `c${column}`).join(', ')}, n)`
}

function arrayOf(rows: readonly Row[], column: number): string {
  const items = rows.map((row) => {
    const cell = row[column] ?? null
    return cell === null ? 'NULL' : `"${/["\\]/.test(cell) ? cell.replaceAll(/["\\]/g, '\\$&') : cell}"`
  })
  return `{${items.join(',')}}`
}
