import { asError } from '@gregor/base'
import { TableError } from '../../../kit/index.ts'
import { type Database, type TableName, tableText } from '../database.ts'
import { keepingIdentity } from '../fill/identity.ts'
import type { TableMemory } from '../table-memory.ts'

export interface Definition {
  /** With its length or precision. */
  readonly type: string
  readonly isRequired: boolean
  /** The rest of the definition, which MySQL would drop if MODIFY did not repeat it. */
  readonly attributes: string
}

/** MySQL can index only columns with a maximum length. */
const mysqlKeyTypes = new Map([
  ['longtext', 'varchar(255)'],
  ['longblob', 'varbinary(255)']
])

/** Adds the statement to an error that the user can repair by running it. */
export function failedStatement(need: string, sql: string, error: unknown): unknown {
  const isRefusal = error instanceof TableError ? !error.isBrief : /^2[23]|^01|^HY/.test(stateOf(error))
  if (!isRefusal) return error
  const { message } = asError(error instanceof TableError ? (error.cause ?? error) : error)
  const run = message.includes('key was too long') ? "Shorten the key's columns in this statement, and run" : 'Run'
  return new TableError(`${need}, but that fails (${message.replace(/\.$/, '')}). ${run}: ${sql}`, { cause: error })
}

function stateOf(error: unknown): string {
  const { sqlState, code } = error as { readonly sqlState?: string; readonly code?: string }
  return sqlState ?? code ?? ''
}

/** Builds the ALTER TABLE statements for one table, as the table is defined now. */
export class Alterations {
  readonly columns: ReadonlyMap<string, Definition>
  readonly primaryKey: readonly string[]
  readonly #database: Database
  readonly #name: TableName
  readonly #constraint: string | undefined

  private constructor(database: Database, name: TableName, columns: Alterations['columns'], key: readonly Member[]) {
    this.#database = database
    this.#name = name
    this.columns = columns
    this.primaryKey = key.map(([, column]) => column)
    this.#constraint = key[0]?.[0]
  }

  static async of(database: Database, name: TableName): Promise<Alterations> {
    const [columns, key] = await (database.engine === 'mysql' ? inMysql : inPostgres)(database, name)
    return new Alterations(database, name, new Map(columns), key)
  }

  retype(column: string, type: string): string {
    const name = this.#database.quote(column)
    if (this.#database.engine === 'postgres') return this.#alter([`ALTER ${name} TYPE ${type} USING ${name}::${type}`])
    const keyType = this.primaryKey.includes(column) ? mysqlKeyTypes.get(type) : undefined
    const attributes = this.columns.get(column)!.attributes.replace(/^ COLLATE \w+/, /text|char/.test(type) ? '$&' : '')
    return this.#alter([this.#modify(column, { type: keyType ?? type, attributes })])
  }

  allowNull(column: string): string {
    return this.#alter([this.#nullable(column)])
  }

  /** An empty key removes the primary key. */
  rekey(key: readonly string[]): string {
    const database = this.#database
    const isMysql = database.engine === 'mysql'
    const dropped = isMysql ? 'DROP PRIMARY KEY' : `DROP CONSTRAINT ${database.quote(this.#constraint)}`
    const shortened = key.flatMap((column) => {
      const type = isMysql ? mysqlKeyTypes.get(this.columns.get(column)?.type ?? '') : undefined
      return type === undefined ? [] : this.#modify(column, { type, isRequired: true })
    })
    return this.#alter([
      ...(this.#constraint === undefined ? [] : [dropped]),
      ...this.primaryKey.filter((column) => !key.includes(column)).map((column) => this.#nullable(column)),
      ...shortened,
      ...(key.length === 0 ? [] : [`ADD PRIMARY KEY (${key.map((column) => database.quote(column)).join(', ')})`])
    ])
  }

  /** `cause` is a clause that says why the statement is needed. */
  async run(sql: string, cause: string, memory: TableMemory): Promise<void> {
    await keepingIdentity(this.#database, this.#name, memory, () => this.#database.query(sql)).catch(
      (error: unknown) => {
        throw failedStatement(this.#needs(cause), sql, error)
      }
    )
  }

  refusal(sql: string, cause: string): TableError {
    return new TableError(`${this.#needs(cause)}. Run: ${sql}`)
  }

  #needs(cause: string): string {
    return `The table ${tableText(this.#name)} must be altered because ${cause}`
  }

  #nullable(column: string): string {
    if (this.#database.engine === 'mysql') return this.#modify(column, { isRequired: false })
    return `ALTER ${this.#database.quote(column)} DROP NOT NULL`
  }

  #modify(column: string, change: Partial<Definition>): string {
    const { type, isRequired, attributes } = { ...this.columns.get(column)!, ...change }
    return `MODIFY ${this.#database.quote(column)} ${type}${attributes}${isRequired ? ' NOT NULL' : ' NULL'}`
  }

  #alter(actions: readonly string[]): string {
    return `ALTER TABLE ${this.#database.quote(this.#name.schema, this.#name.table)} ${actions.join(', ')}`
  }
}

type Member = readonly [constraint: string, column: string]
type Described = [columns: [string, Definition][], key: Member[]]

async function inPostgres(database: Database, { schema, table }: TableName): Promise<Described> {
  const oid = `to_regclass(${database.literal(database.quote(schema, table))})`
  const { rows } = await database.query(
    `SELECT attname, format_type(coalesce(nullif(typbasetype, 0), atttypid), CASE typtype WHEN 'd' THEN typtypmod ELSE atttypmod END),
       attnotnull, (SELECT conname FROM pg_constraint WHERE conrelid = attrelid AND contype = 'p' AND attnum = ANY (conkey))
     FROM pg_attribute JOIN pg_type t ON t.oid = atttypid WHERE attrelid = ${oid} AND attnum > 0 AND NOT attisdropped`
  )
  return [
    rows.map(([name, type, isRequired]) => [name!, { type: type!, isRequired: isRequired === 't', attributes: '' }]),
    rows.flatMap(([name, , , constraint]) => (constraint ? [[constraint, name!] as const] : []))
  ]
}

async function inMysql(database: Database, { schema, table }: TableName): Promise<Described> {
  const quoted = database.quote(schema, table)
  const columns = await database.query(`SHOW FULL COLUMNS FROM ${quoted}`)
  const key = await database.query(`SHOW INDEX FROM ${quoted} WHERE Key_name = 'PRIMARY'`)
  const definitions = columns.rows.map(
    ([name, type, collation, isNullable, , value, extra, , comment]): [string, Definition] => {
      const isExpression = extra!.includes('DEFAULT_GENERATED') || /^(?:\w+\(.*\)|'.*')$/.test(value ?? '')
      const attributes = [
        collation && ` COLLATE ${collation}`,
        value !== null && ` DEFAULT (${isExpression ? value!.replaceAll("\\'", "'") : database.literal(value!)})`,
        / ?(?:auto_increment|on update \S+)/i.exec(extra!)?.[0].replace(/^ ?/, ' '),
        comment && ` COMMENT ${database.literal(comment)}`
      ]
      return [name!, { type: type!, isRequired: isNullable === 'NO', attributes: attributes.filter(Boolean).join('') }]
    }
  )
  return [definitions, key.rows.map((row) => ['PRIMARY', row[4]!])]
}
