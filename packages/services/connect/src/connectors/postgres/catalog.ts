import { TableError } from '../../kit/index.ts'
import type { Relation } from './pgoutput.ts'
import type { TableName } from './settings.ts'
import type { Column, TableShape } from './table-format.ts'
import type { PostgresType } from './types/lookup.ts'

const VISIBILITY_ATTEMPTS = 250
const VISIBILITY_PAUSE_MS = 20

export interface Database {
  /** Runs statements, and returns the rows of a single query with their values as text. */
  rows(sql: string, values?: readonly unknown[]): Promise<(string | null)[][]>
}

/** The server refused a statement, and the connection is still usable. */
export const isRefusal = (error: unknown): boolean =>
  (error as { code?: string; severity?: string }).severity !== undefined &&
  !/^(?:08|57P)/.test((error as { code: string }).code)

export const quoted = (name: string): string => `"${name.replaceAll('"', '""')}"`
export const quotedTable = ({ schema, name }: TableName): string => `${quoted(schema)}.${quoted(name)}`

/**
 * Returns the rows of a query as objects, with numbers, booleans and arrays converted to the corresponding JSON types.
 */
export async function select<Row>(database: Database, sql: string, ...values: unknown[]): Promise<Row[]> {
  const rows = await database.rows(`SELECT to_json(result) FROM (${sql}) result`, values)
  return rows.map(([json]) => JSON.parse(json!) as Row)
}

interface Attribute extends Omit<Column, 'type'> {
  readonly typeOid: number
  readonly typeModifier: number
  readonly isGenerated: boolean
}

/** Given a table's OID, `pg_get_expr` would wait for a lock on the table. A default needs none: it names no column. */
const attributesOf = (database: Database, oid: number): Promise<Attribute[]> =>
  select(
    database,
    `SELECT attname AS name, atttypid::int8 AS "typeOid", atttypmod AS "typeModifier", attgenerated <> '' AS "isGenerated",
       NOT (attnotnull OR typnotnull) AS "isOptional",
       CASE attgenerated WHEN '' THEN pg_get_expr(adbin, 0) END AS "defaultExpression"
     FROM pg_attribute JOIN pg_type t ON t.oid = atttypid LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum
     WHERE attrelid = $1 AND attnum > 0 AND NOT attisdropped ORDER BY attnum`,
    oid
  )

/** A delete does not bring the values of generated columns, so their fields are optional unless they are in the key. */
const relaxed = (attributes: readonly Attribute[], key: readonly string[]): Attribute[] =>
  attributes.map((column) =>
    column.isGenerated && !key.includes(column.name) ? { ...column, isOptional: true } : column
  )

export interface UniqueIndex {
  readonly oid: number
  readonly columns: readonly string[]
  readonly isIdentity: boolean
  readonly isDeferrable: boolean
}

/** Returns the indexes of these tables that can serve as a key, the best first. */
export const uniqueIndexesOf = (database: Database, oids: readonly number[]): Promise<UniqueIndex[]> =>
  select(
    database,
    `SELECT indrelid::int8 AS oid, indisreplident AS "isIdentity", NOT indimmediate AS "isDeferrable", ARRAY(
       SELECT attname FROM unnest(indkey) WITH ORDINALITY k (attnum, n) JOIN pg_attribute USING (attnum)
       WHERE attrelid = indrelid AND n <= indnkeyatts ORDER BY n) AS columns
     FROM pg_index WHERE indrelid = ANY ($1::oid[]) AND indisunique AND indisvalid AND indpred IS NULL AND indexprs IS NULL
     ORDER BY indisprimary DESC, indisreplident DESC, indexrelid::regclass::text`,
    oids
  )

/**
 * Returns a table's primary key, or else a unique index. A delete contains only the columns of the replica identity, so
 * the key must be a subset of them.
 */
export function keyAmong(indexes: readonly UniqueIndex[]): UniqueIndex | undefined {
  const identity = indexes.find(({ isIdentity }) => isIdentity)?.columns
  return indexes.find(({ columns }) => !identity || columns.every((name) => identity.includes(name)))
}

const keyOf = async (database: Database, oid: number): Promise<readonly string[]> =>
  keyAmong(await uniqueIndexesOf(database, [oid]))?.columns ?? []

async function identityOf(database: Database, oid: number): Promise<string[]> {
  const rows = await database.rows(
    `SELECT attname FROM pg_class c JOIN pg_attribute ON attrelid = c.oid AND attnum > 0 AND NOT attisdropped
     WHERE c.oid = $1 AND (relreplident = 'f' OR EXISTS (
       SELECT FROM pg_index WHERE indrelid = c.oid AND attnum = ANY ((indkey::int2[])[0:indnkeyatts - 1])
         AND CASE relreplident WHEN 'd' THEN indisprimary WHEN 'i' THEN indisreplident END))`,
    [oid]
  )
  return rows.map(([name]) => name!)
}

interface TypeRow {
  readonly name: string
  readonly base: number
  readonly modifier: number
  readonly element: number | null
  readonly labels: string[] | null
}

/** Reads the shapes of tables. It caches types, except enums, which can gain labels. */
export class Catalog {
  readonly #database: Database
  readonly #types = new Map<number, TypeRow>()

  constructor(database: Database) {
    this.#database = database
  }

  /** A transaction holds the lock on its own ID until after its changes have become visible. */
  async openTransactions(): Promise<number[]> {
    const locks = "SELECT transactionid FROM pg_locks WHERE locktype = 'transactionid' AND granted"
    return (await this.#database.rows(locks)).map(([id]) => Number(id))
  }

  /**
   * PostgreSQL streams a transaction as soon as its commit is flushed, which can be before other sessions see its
   * changes. The wait is limited, because the commit may be waiting for this connector to confirm it as a synchronous
   * standby. Returns false if it was in vain.
   */
  async awaitVisibility(txIds: ReadonlySet<number>, pause: (delayMs: number) => Promise<unknown>): Promise<boolean> {
    for (let attempt = 0; attempt < VISIBILITY_ATTEMPTS; attempt++) {
      if (!(await this.openTransactions()).some((id) => txIds.has(id))) return true
      await pause(VISIBILITY_PAUSE_MS)
    }
    return false
  }

  async describe(
    { oid, schema, name, topic }: TableName & { readonly oid: number; readonly topic: string },
    published?: readonly string[] | null
  ): Promise<TableShape> {
    const attributes = await attributesOf(this.#database, oid)
    const kept = attributes.filter((column) => published?.includes(column.name) ?? true)
    const key = await keyOf(this.#database, oid)
    const identity = await identityOf(this.#database, oid)
    return { schema, name, topic, columns: await this.#columns(relaxed(kept, key)), key, identity }
  }

  /** Returns the publication's condition for the table's rows, as SQL. If there is one, this locks the table. */
  async rowFilterOf({ filtered }: { readonly filtered: number | undefined }): Promise<string> {
    if (filtered === undefined) return 'true'
    const sql = 'SELECT pg_get_expr(prqual, prrelid) FROM pg_publication_rel WHERE oid = $1'
    const filter = (await this.#database.rows(sql, [filtered]))[0]?.[0]
    if (!filter) throw new TableError("The table's row filter in the publication has just changed.")
    return filter
  }

  /**
   * The Relation message lists the columns as they were at the time of the change. Nullability, defaults and the key
   * come from the current catalog, for the columns that still exist.
   */
  async describeRelation(
    { oid, schema, name, columns, hasFullIdentity }: Relation,
    topic: string
  ): Promise<TableShape> {
    const current = new Map((await attributesOf(this.#database, oid)).map((column) => [column.name, column]))
    const attributes = columns.map((column) => {
      const known = current.get(column.name)
      const isSame = known?.typeOid === column.typeOid && known.typeModifier === column.typeModifier
      const isOptional = known?.isOptional ?? (hasFullIdentity || !column.isIdentity)
      const isGenerated = known?.isGenerated ?? false
      return { ...column, isOptional, isGenerated, defaultExpression: isSame ? known.defaultExpression : null }
    })
    const identity = columns.filter(({ isIdentity }) => isIdentity).map((column) => column.name)
    const key = await keyOf(this.#database, oid)
    const available = identity.length > 0 ? identity : columns.map((column) => column.name)
    const isUsable = key.length > 0 && key.every((column) => available.includes(column))
    return {
      schema,
      name,
      topic,
      columns: await this.#columns(relaxed(attributes, key)),
      key: isUsable ? key : hasFullIdentity ? [] : identity,
      identity
    }
  }

  async #columns(attributes: readonly Attribute[]): Promise<Column[]> {
    const columns: Column[] = []
    for (const { name, isOptional, defaultExpression, typeOid, typeModifier } of attributes)
      columns.push({ name, isOptional, defaultExpression, type: await this.#type(typeOid, typeModifier) })
    return columns
  }

  async #type(oid: number, modifier: number): Promise<PostgresType> {
    const row = this.#types.get(oid) ?? (await this.#readType(oid))
    // The type has been dropped since the change was made, so its values are treated as text.
    if (!row) return { name: 'text', modifier }
    if (!row.labels) this.#types.set(oid, row)
    if (row.base !== 0) return this.#type(row.base, row.modifier)
    const element = row.element === null ? undefined : await this.#type(row.element, modifier)
    return {
      name: row.name,
      modifier: row.name === 'money' ? row.modifier : modifier,
      labels: row.labels ?? undefined,
      element
    }
  }

  async #readType(oid: number): Promise<TypeRow | undefined> {
    const [row] = await select<TypeRow>(
      this.#database,
      `SELECT typname AS name, typbasetype::int8 AS base,
         CASE typname WHEN 'money' THEN scale(0::money::numeric) ELSE typtypmod END AS modifier,
         CASE WHEN typinput = 'array_in'::regproc THEN typelem::int8 END AS element,
         CASE typtype WHEN 'e' THEN ARRAY(SELECT enumlabel FROM pg_enum WHERE enumtypid = t.oid ORDER BY enumsortorder) END AS labels
       FROM pg_type t WHERE oid = $1`,
      oid
    )
    return row
  }
}
