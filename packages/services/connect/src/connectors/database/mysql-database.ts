import { RecordError } from '@gregor/data'
import { OrderError, TableError } from '../../kit/index.ts'
import type { Cell, Column, ColumnKind, Database, Permission, Row, RowSet, Table, TableName } from './database.ts'
import { LOCK_WAIT_SECONDS, tableText } from './database.ts'
import { type MysqlError, throwForRows, throwForTable } from './mysql-errors.ts'
import { referencesTo } from './references.ts'
import { parentsFirst, type SelfReference } from './rows/parents-first.ts'

export interface MysqlConnection {
  query(sql: string): Promise<{ readonly rows: Cell[][]; readonly count: number; readonly warningCount: number }>
  close(): Promise<void>
}

const kinds: readonly (readonly [RegExp, ColumnKind])[] = [
  [/^(?:(?:tiny|small|medium|big)?int|year|boolean)$/, 'integer'],
  [/^decimal$/, 'decimal'],
  [/^(?:float|double)$/, 'float'],
  [/(?:blob|binary)$/, 'bytes'],
  [/^bit$/, 'bits'],
  [/^date$/, 'date'],
  [/^time$/, 'time'],
  [/^(?:datetime|timestamp)$/, 'timestamp'],
  [/^json$/, 'json']
]

/** Even in strict mode, MySQL reports some truncations and conversions of a value only as warnings or notes. */
const lossWarnings = new Set(['1264', '1265', '1292', '1366'])
const accessErrors = new Set([1044, 1049, 1142, 1143])
const [NO_SUCH_TABLE, CONCURRENT_DDL] = [1146, 1684]
const DESCRIBE_ATTEMPTS = 50
const STATEMENT_BYTES = 1 << 20
/** With many more conditions in a DELETE, the optimizer may fall back to a table scan. */
const DELETE_ROWS_MAX = 250

const SESSION = `SET NAMES utf8mb4, time_zone = '+00:00', autocommit = 1, wait_timeout = 120, sql_notes = 1,
  lock_wait_timeout = ${LOCK_WAIT_SECONDS}, innodb_lock_wait_timeout = ${LOCK_WAIT_SECONDS}, sql_mode =
  'STRICT_ALL_TABLES,NO_ZERO_DATE,NO_ZERO_IN_DATE,ERROR_FOR_DIVISION_BY_ZERO,NO_AUTO_VALUE_ON_ZERO,NO_ENGINE_SUBSTITUTION'`

/** Returns a condition that ignores the column's collation. A CHAR column never keeps trailing spaces. */
function sameValue({ type, isInexact }: Column, left: string, right: string): string {
  const bytesOf = (text: string): string =>
    `CAST(CONVERT(${type === 'char' ? `RTRIM(${text})` : text} USING utf8mb4) AS BINARY)`
  return isInexact ? `${bytesOf(left)} = ${bytesOf(right)}` : `${left} = ${right}`
}

/**
 * MySQL and MariaDB. Values are inlined in statements as literals, so a `?` in a name is not treated as a placeholder.
 */
export class MysqlDatabase implements Database {
  readonly engine = 'mysql'
  readonly tableOptions: string
  readonly #connection: MysqlConnection
  readonly #packetBytesMax: number
  readonly #selfReferences = new Map<string, readonly SelfReference[]>()

  private constructor(connection: MysqlConnection, packetBytesMax: number, collation: string) {
    this.#connection = connection
    this.#packetBytesMax = packetBytesMax
    this.tableOptions = ` ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=${collation}`
  }

  static async open(connection: MysqlConnection): Promise<MysqlDatabase> {
    await connection.query(SESSION)
    // The default collations would treat keys that differ only in case, accents or trailing spaces as equal.
    const { rows } = await connection.query(`SELECT @@max_allowed_packet, @@log_bin AND @@binlog_format = 'STATEMENT',
      (SELECT max(collation_name) FROM information_schema.collations
       WHERE collation_name IN ('utf8mb4_nopad_bin', 'utf8mb4_0900_bin'))`)
    const [packetBytesMax, hasStatementLog, collation] = rows[0]!
    // The gap locks of the default isolation level would cause deadlocks between tasks.
    if (hasStatementLog === '0') await connection.query('SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED')
    return new MysqlDatabase(connection, Number(packetBytesMax), collation ?? 'utf8mb4_bin')
  }

  quote(...parts: readonly (string | undefined)[]): string {
    return parts.flatMap((part) => (part === undefined ? [] : `\`${part.replaceAll('`', '``')}\``)).join('.')
  }

  literal(cell: Cell, column?: Column): string {
    if (cell === null) return 'NULL'
    const kind = column?.kind
    if (kind === 'bytes') return `X'${cell}'`
    if (kind === 'bits') return `b'${cell}'`
    // Numbers are not quoted, because MySQL may compare a number and a string as doubles, and then different large keys
    // would be equal.
    if ((kind === 'integer' || kind === 'decimal') && /^-?\d+(?:\.\d+)?$/.test(cell)) return cell
    return `'${/['\\]/.test(cell) ? cell.replaceAll(/['\\]/g, '$&$&') : cell}'`
  }

  onConflict(): string {
    return 'ON DUPLICATE KEY UPDATE'
  }

  query(sql: string): ReturnType<Database['query']> {
    return this.#connection.query(sql).catch(throwForTable)
  }

  columnOfType(definition: string): Column {
    const [, type = '', first, second] = /^(\w+)(?:\((\d+)(?:,(\d+))?\))?/.exec(definition) ?? []
    const kind = kinds.find(([pattern]) => pattern.test(type))?.[1] ?? 'text'
    const scale = kind === 'decimal' || kind === 'float' ? second : kind.startsWith('time') ? (first ?? '0') : undefined
    return {
      name: '',
      type,
      kind,
      isArray: false,
      scale: scale === undefined ? undefined : Number(scale),
      isGenerated: false
    }
  }

  async describe(name: TableName): Promise<Table | undefined> {
    const quoted = this.quote(name.schema, name.table)
    const described = await this.#show(`SHOW FULL COLUMNS FROM ${quoted}`).catch((error: MysqlError) => {
      if (error.errno !== NO_SUCH_TABLE && !accessErrors.has(error.errno!)) throwForTable(error, name)
    })
    if (described === undefined) return undefined
    const engines = await this.query(`SELECT engine FROM information_schema.tables JOIN information_schema.engines
      USING (engine) WHERE transactions = 'NO' AND table_name = ${this.literal(name.table)}
      AND table_schema = ${name.schema === undefined ? 'database()' : this.literal(name.schema)}`)
    if (engines.rows.length > 0) {
      throw new TableError(
        `The table ${tableText(name)} uses ${engines.rows[0]![0]}, which has no transactions. Use InnoDB.`
      )
    }
    const keys = new Map<Cell, string[]>()
    for (const [, isNonUnique, index, , column, , , prefix] of (await this.#show(`SHOW INDEX FROM ${quoted}`)).rows) {
      // A unique index on a prefix or an expression is not treated as a unique key on the column.
      if (isNonUnique === '0') keys.set(index!, [...(keys.get(index!) ?? []), prefix === null ? (column ?? '') : ''])
    }
    const columns = described.rows.map(([column, type, collation, , , , extra]) => ({
      ...this.columnOfType(type!),
      name: column!,
      ignoresCase: collation?.endsWith('_ci') === true,
      isInexact: /^(?:(?:var)?char|\w*text)\b/.test(type!) && !/_(?:nopad|0900)_bin$/.test(collation ?? ''),
      isGenerated: /(?:VIRTUAL|STORED) GENERATED/.test(extra ?? '')
    }))
    return { name, columns, uniqueKeys: [...keys.values()] }
  }

  isAllowed({ name, columns }: Table, permission: Permission): Promise<boolean> {
    const table = this.quote(name.schema, name.table)
    const column = this.quote(columns.find(({ isGenerated }) => !isGenerated)!.name)
    const statements = {
      SELECT: `SELECT ${column} FROM ${table}`,
      INSERT: `INSERT INTO ${table} (${column}) VALUES (?)`,
      UPDATE: `UPDATE ${table} SET ${column} = ?`,
      DELETE: `DELETE FROM ${table}`
    }
    return this.#canPrepare(statements[permission])
  }

  canCreate({ schema, table }: TableName): Promise<boolean> {
    return this.#canPrepare(`CREATE TABLE ${this.quote(schema, table)} (id int)`)
  }

  async isReadOnly(): Promise<boolean> {
    return !['0', 'OFF'].includes((await this.query('SELECT @@read_only')).rows[0]![0]!)
  }

  async replaceSession(name: string): Promise<void> {
    const owner = (await this.query(`SELECT is_used_lock(${this.literal(name)})`)).rows[0]![0]
    // KILL fails if the session has just ended or belongs to another user. The epoch still fences that session.
    const killed = owner === null ? undefined : await this.query(`KILL ${Number(owner)}`).catch(() => {})
    await this.query(`SELECT get_lock(${this.literal(name)}, ${killed === undefined ? 0 : 5})`)
  }

  insert(set: RowSet): Promise<void> {
    return this.#insert(set, '')
  }

  upsert(set: RowSet): Promise<void> {
    const { table, columns, key } = set
    const nameOf = (column: number): string => this.quote(table.columns[column]!.name)
    const assign = (column: number): string => `${nameOf(column)} = VALUES(${nameOf(column)})`
    const first = nameOf(key[0]!)
    const isSame = (column: number): string =>
      sameValue(table.columns[column]!, nameOf(column), `VALUES(${nameOf(column)})`)
    // A conflict on another unique index, or with a key that is equal only under the collation, would update a row with
    // a different key. The subquery turns this into an error.
    const guard =
      table.uniqueKeys.length > 1 || key.some((column) => table.columns[column]!.isInexact)
        ? `IF(${key.map(isSame).join(' AND ')}, ${first}, (SELECT ${first} UNION ALL SELECT ${first}))`
        : first
    const assignments = [`${first} = ${guard}`, ...columns.filter((column) => !key.includes(column)).map(assign)]
    return this.#insert(set, ` ${this.onConflict()} ${assignments.join(', ')}`)
  }

  /** MySQL has no statement that updates many rows with exact types and reports which of them exist. */
  async update(set: RowSet): Promise<Row[]> {
    const { table, columns, key, rows } = set
    const others = columns.filter((column) => !key.includes(column))
    const unmatched: Row[] = []
    for (const row of rows) {
      const assignments = this.#equalities(table, others.length === 0 ? key : others, row).join(', ')
      const sql = `UPDATE ${this.#nameOf(table)} SET ${assignments} WHERE ${this.#match(table, key, row)}`
      if ((await this.#write(table, sql)) === 0) unmatched.push(row)
    }
    return unmatched
  }

  async delete({ table, key, rows }: RowSet): Promise<void> {
    const conditions: string[] = []
    for (let start = 0; start < rows.length; start += DELETE_ROWS_MAX) {
      const some = rows.slice(start, start + DELETE_ROWS_MAX)
      conditions.push(some.map((row) => this.#match(table, key, row)).join(' OR '))
    }
    await this.#delete(table, conditions)
  }

  /** TRUNCATE would commit the transaction. */
  async deleteAll(table: Table): Promise<void> {
    await this.#delete(table, ['TRUE'])
  }

  /** MySQL has no deferred constraints. */
  deferConstraints(): Promise<void> {
    return Promise.resolve()
  }

  async commit(): Promise<void> {
    await this.query('COMMIT')
  }

  close(): Promise<void> {
    return this.#connection.close()
  }

  /** Retries, because SHOW fails instead of waiting while another task is creating or altering the table. */
  async #show(sql: string): ReturnType<Database['query']> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.#connection.query(sql)
      } catch (error) {
        if ((error as MysqlError).errno !== CONCURRENT_DDL || attempt === DESCRIBE_ATTEMPTS) throw error
        await this.query('DO sleep(0.1)')
      }
    }
  }

  #nameOf({ name }: Table): string {
    return this.quote(name.schema, name.table)
  }

  #equalities(table: Table, columns: readonly number[], row: Row): string[] {
    return columns.map(
      (at) => `${this.quote(table.columns[at]!.name)} = ${this.literal(row[at] ?? null, table.columns[at])}`
    )
  }

  /** The plain comparison lets the server use the index. */
  #match(table: Table, key: readonly number[], row: Row): string {
    const exact = key.flatMap((at) => {
      const column = table.columns[at]!
      return column.isInexact ? sameValue(column, this.quote(column.name), this.literal(row[at] ?? null, column)) : []
    })
    return [...this.#equalities(table, key, row), ...exact].join(' AND ')
  }

  /** InnoDB checks foreign keys row by row, so rows that refer to each other are deleted from the leaves up. */
  async #delete(table: Table, conditions: readonly string[]): Promise<void> {
    const run = async (modifier: string): Promise<number> => {
      let count = 0
      for (const condition of conditions)
        count += await this.#write(table, `DELETE ${modifier}FROM ${this.#nameOf(table)} WHERE ${condition}`)
      return count
    }
    await run('').catch(async (error: unknown) => {
      if (!(error instanceof OrderError) || (await this.#selfReferencesOf(table)).length === 0) throw error
      while ((await run('IGNORE ')) > 0);
      await run('')
    })
  }

  async #selfReferencesOf(table: Table): Promise<SelfReference[]> {
    const positionOf = (column: string): number => table.columns.findIndex(({ name }) => name === column)
    return (await referencesTo(this, table.name))
      .filter(({ isOwn }) => isOwn)
      .map(({ columns }) => ({
        from: columns.map(({ from }) => positionOf(from)),
        to: columns.map(({ to }) => positionOf(to))
      }))
  }

  /** The server checks permissions when it prepares a statement. */
  #canPrepare(sql: string): Promise<boolean> {
    return this.#connection.query(`PREPARE probe FROM ${this.literal(sql)}`).then(
      () => true,
      (error: MysqlError) => (accessErrors.has(error.errno!) ? false : Promise.reject(error))
    )
  }

  /** InnoDB checks foreign keys row by row, so rows that refer to each other must be inserted in order. */
  async #insert(set: RowSet, tail: string): Promise<void> {
    const references = this.#selfReferences.get(this.#nameOf(set.table)) ?? []
    const rows = references.length === 0 ? set.rows : parentsFirst(set.rows, references)
    await this.#insertRows({ ...set, rows }, tail).catch(async (error: unknown) => {
      // The runtime repeats a write that fails with this error.
      if (error instanceof OrderError && rows.length > 1)
        this.#selfReferences.set(this.#nameOf(set.table), await this.#selfReferencesOf(set.table))
      throw error
    })
  }

  async #insertRows({ table, columns, rows }: RowSet, tail: string): Promise<void> {
    const names = columns.map((column) => this.quote(table.columns[column]!.name))
    const head = `INSERT INTO ${this.#nameOf(table)} (${names.join(', ')}) VALUES `
    // A UTF-16 code unit takes up to three bytes in UTF-8.
    const lengthMax = Math.min(STATEMENT_BYTES, this.#packetBytesMax) / 3 - head.length - tail.length
    let values = ''
    for (const row of rows) {
      const tuple = `(${columns.map((column) => this.literal(row[column] ?? null, table.columns[column])).join(',')})`
      if (values !== '' && values.length + tuple.length >= lengthMax) {
        await this.#write(table, head + values + tail)
        values = ''
      }
      values += values === '' ? tuple : `,${tuple}`
    }
    await this.#write(table, head + values + tail)
  }

  async #write({ name }: Table, sql: string): Promise<number> {
    // The server would close the connection on an oversized packet, which would look like an outage, not a bad record.
    if (3 * sql.length >= this.#packetBytesMax && Buffer.byteLength(sql) + 1 >= this.#packetBytesMax) {
      throw new RecordError(`The row is larger than the server's max_allowed_packet of ${this.#packetBytesMax} bytes.`)
    }
    const { count, warningCount } = await this.#connection
      .query(sql)
      .catch((error: MysqlError) => throwForRows(error, name))
    if (warningCount === 0) return count
    const loss = (await this.query('SHOW WARNINGS')).rows.find(([, code]) => lossWarnings.has(code!))
    if (loss !== undefined) throw new RecordError(loss[2]!)
    return count
  }
}
