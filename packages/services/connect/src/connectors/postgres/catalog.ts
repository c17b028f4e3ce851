import type { Relation } from './pgoutput.ts'
import type { TableName } from './settings.ts'
import type { Column, TableShape } from './table-format.ts'
import type { PostgresType } from './types/lookup.ts'

export interface Database {
  /** Runs statements, and returns the rows of a single query with their values as text. */
  rows(sql: string, values?: readonly unknown[]): Promise<(string | null)[][]>
}

export const quoted = (name: string): string => `"${name.replaceAll('"', '""')}"`
export const quotedTable = ({ schema, name }: TableName): string => `${quoted(schema)}.${quoted(name)}`

/**
 * Returns the rows of a query as objects, with numbers, booleans and arrays converted to the corresponding JSON types.
 */
export async function select<Row>(database: Database, sql: string, ...values: unknown[]): Promise<Row[]> {
  const rows = await database.rows(`SELECT to_json(result) FROM (${sql}) result`, values)
  return rows.map(([json]) => JSON.parse(json!) as Row)
}

export interface Table extends TableName {
  readonly oid: number
  readonly isPartitioned: boolean
  readonly isPartition: boolean
  /** The OIDs of the table's partitions and of the tables that it is a partition of. */
  readonly relatives: readonly number[]
  readonly isLogged: boolean
  readonly hasIdentity: boolean
  readonly isOwned: boolean
  readonly isReadable: boolean
  /** Row-level security applies to the connector's user. */
  readonly hasPolicies: boolean
  readonly hasDeferrableKey: boolean
  /** The table has neither a primary key nor an identity index, and one of its unique indexes allows NULL. */
  readonly hasNullableKey: boolean
}

export const listTables = (database: Database): Promise<Table[]> =>
  select(
    database,
    `SELECT c.oid::int8, nspname AS schema, relname AS name, relkind = 'p' AS "isPartitioned",
       relispartition AS "isPartition", relpersistence = 'p' AS "isLogged", pg_has_role(relowner, 'USAGE') AS "isOwned",
       has_schema_privilege(n.oid, 'USAGE') AND has_any_column_privilege(c.oid, 'SELECT') AS "isReadable",
       row_security_active(c.oid) AS "hasPolicies",
       EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisprimary AND NOT indimmediate) AS "hasDeferrableKey",
       NOT EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND (indisprimary OR indisreplident)) AND EXISTS (
         SELECT FROM pg_index JOIN pg_attribute ON attrelid = indrelid AND attnum = ANY (indkey)
         WHERE indrelid = c.oid AND indisunique AND indpred IS NULL AND indexprs IS NULL AND NOT attnotnull
       ) AS "hasNullableKey",
       ARRAY(SELECT relid::oid::int8 FROM (SELECT relid FROM pg_partition_tree(c.oid)
         UNION SELECT relid FROM pg_partition_ancestors(c.oid)) family WHERE relid <> c.oid) AS relatives,
       NOT EXISTS (
         SELECT FROM (SELECT c.oid UNION SELECT relid FROM pg_partition_tree(c.oid)) tree JOIN pg_class leaf USING (oid)
         WHERE leaf.relkind = 'r' AND leaf.relreplident <> 'f' AND NOT EXISTS (
           SELECT FROM pg_index WHERE indrelid = leaf.oid AND indimmediate
             AND CASE leaf.relreplident WHEN 'd' THEN indisprimary WHEN 'i' THEN indisreplident END)
       ) AS "hasIdentity"
     FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
     WHERE relkind IN ('r', 'p') AND relpersistence <> 't' AND nspname NOT IN ('pg_catalog', 'information_schema')
     ORDER BY nspname, relname`
  )

interface Attribute extends Omit<Column, 'type'> {
  readonly typeOid: number
  readonly typeModifier: number
  readonly isGenerated: boolean
}

const attributesOf = (database: Database, oid: number): Promise<Attribute[]> =>
  select(
    database,
    `SELECT attname AS name, atttypid::int8 AS "typeOid", atttypmod AS "typeModifier", attgenerated <> '' AS "isGenerated",
       NOT (attnotnull OR typnotnull) AS "isOptional", pg_get_expr(adbin, adrelid) AS "defaultExpression"
     FROM pg_attribute JOIN pg_type t ON t.oid = atttypid LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum
     WHERE attrelid = $1 AND attnum > 0 AND NOT attisdropped ORDER BY attnum`,
    oid
  )

/**
 * Returns the columns of the primary key, or else of a unique index. A delete contains only the columns of the replica
 * identity, so the key must be a subset of them.
 */
async function keyOf(database: Database, oid: number): Promise<string[]> {
  const indexes = await select<{ columns: string[]; isIdentity: boolean }>(
    database,
    `SELECT indisreplident AS "isIdentity", ARRAY(
       SELECT attname FROM unnest(indkey) WITH ORDINALITY k (attnum, n) JOIN pg_attribute USING (attnum)
       WHERE attrelid = indrelid AND n <= indnkeyatts ORDER BY n) AS columns
     FROM pg_index WHERE indrelid = $1 AND indisunique AND indisvalid AND indpred IS NULL AND indexprs IS NULL
     ORDER BY indisprimary DESC, indisreplident DESC, indexrelid::regclass::text`,
    oid
  )
  const identity = indexes.find(({ isIdentity }) => isIdentity)?.columns
  return indexes.find(({ columns }) => !identity || columns.every((name) => identity.includes(name)))?.columns ?? []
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

  /** Generated columns are left out of the shape, because PostgreSQL does not publish their changes. */
  async describe(table: Table, published?: readonly string[] | null): Promise<TableShape & { generated: string[] }> {
    const attributes = await attributesOf(this.#database, table.oid)
    const kept = attributes.filter(({ name, isGenerated }) => !isGenerated && (published?.includes(name) ?? true))
    const generated = attributes.filter(({ isGenerated }) => isGenerated).map(({ name }) => name)
    const key = await keyOf(this.#database, table.oid)
    return { schema: table.schema, name: table.name, columns: await this.#columns(kept), key, generated }
  }

  /**
   * The Relation message lists the columns as they were at the time of the change. Nullability, defaults and the key
   * come from the current catalog, for the columns that still exist.
   */
  async describeRelation({ oid, schema, name, columns, hasFullIdentity }: Relation): Promise<TableShape> {
    const current = new Map((await attributesOf(this.#database, oid)).map((column) => [column.name, column]))
    const attributes = columns.map((column) => {
      const known = current.get(column.name)
      const isSame = known?.typeOid === column.typeOid && known.typeModifier === column.typeModifier
      const isOptional = known?.isOptional ?? (hasFullIdentity || !column.isIdentity)
      return { ...column, isOptional, defaultExpression: isSame ? known.defaultExpression : null }
    })
    const identity = columns.filter(({ isIdentity }) => isIdentity).map((column) => column.name)
    const key = await keyOf(this.#database, oid)
    const available = identity.length > 0 ? identity : columns.map((column) => column.name)
    const isUsable = key.length > 0 && key.every((column) => available.includes(column))
    return {
      schema,
      name,
      columns: await this.#columns(attributes),
      key: isUsable ? key : hasFullIdentity ? [] : identity
    }
  }

  async #columns(attributes: readonly Omit<Attribute, 'isGenerated'>[]): Promise<Column[]> {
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
