import { groupBy } from '@gregor/base'
import type { Config } from '../../../kit/index.ts'
import { type Database, keyAmong, select, uniqueIndexesOf } from '../catalog.ts'
import { filterOf, fullName, hasDebeziumSchemas, type TableName } from '../settings.ts'

/** Objects with lower OIDs belong to PostgreSQL itself. */
const FIRST_USER_OID = 16_384

/** A label of an enum, or with the OID 0 a field of a composite type. */
interface TypePart {
  readonly type: number
  readonly oid: number
  readonly version: string
  readonly label: string | null
}

export interface LayoutColumn {
  readonly number: number
  readonly name: string
  readonly typeOid: number
  readonly typeModifier: number
  /** What decides how the column's values are printed, at any depth of arrays, domains and ranges. */
  readonly typeParts: readonly TypePart[]
  readonly isEnum: boolean
  /** The column's field in the records' schema can have a default. */
  readonly hasDefault: boolean
  /** `tree` is the expression in PostgreSQL's internal form, which can be read without a lock. */
  readonly generation: { readonly isStored: boolean; readonly tree: string } | null
  /** The config and the publication let the column's values leave the database. */
  readonly isCaptured: boolean
}

export interface Layout {
  readonly columns: readonly LayoutColumn[]
  readonly key: readonly string[]
  readonly isKeyDeferrable: boolean
  /** The OIDs of what keeps the key unique. As long as one of them remains, no two rows can have had the same key. */
  readonly keyGuards: readonly number[]
}

type ColumnRow = Omit<LayoutColumn, 'typeParts' | 'isCaptured'> & { readonly oid: number }

const columnsOf = (database: Database, oids: readonly number[]): Promise<ColumnRow[]> =>
  select(
    database,
    `SELECT attrelid::int8 AS oid, attnum AS number, attname AS name, atttypid::int8 AS "typeOid",
       atttypmod AS "typeModifier", typtype = 'e' AS "isEnum", atthasdef AS "hasDefault",
       CASE WHEN attgenerated <> '' THEN json_build_object('isStored', attgenerated = 's', 'tree', adbin::text) END AS generation
     FROM pg_attribute JOIN pg_type t ON t.oid = atttypid LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum
     WHERE attrelid = ANY ($1::oid[]) AND attnum > 0 AND NOT attisdropped ORDER BY attrelid, attnum`,
    oids
  )

const partsOf = (database: Database, types: readonly number[]): Promise<TypePart[]> =>
  select(
    database,
    `WITH RECURSIVE nested (root, oid) AS (
       SELECT oid, oid FROM unnest($1::oid[]) oid
       UNION SELECT root, next.oid FROM nested JOIN pg_type t USING (oid), LATERAL (
         SELECT typbasetype UNION ALL SELECT typelem UNION ALL SELECT rngsubtype FROM pg_range WHERE rngtypid = t.oid
         UNION ALL SELECT atttypid FROM pg_attribute WHERE attrelid = typrelid AND attnum > 0
       ) next (oid) WHERE next.oid >= ${FIRST_USER_OID})
     SELECT root::int8 AS type, e.oid::int8, e.xmin::text AS version, enumlabel::text AS label
       FROM nested JOIN pg_enum e ON enumtypid = nested.oid
     UNION ALL SELECT root::int8, 0, attrelid || '.' || attnum, NULL FROM nested JOIN pg_type USING (oid)
       JOIN pg_attribute ON attrelid = typrelid AND attnum > 0 AND NOT attisdropped
     ORDER BY 1, 2, 3`,
    types
  )

/**
 * A rebuilt index keeps its OID, its file or its constraint. One without a constraint keeps none of them if it is rebuilt
 * concurrently, but then its successor exists beside it for a while.
 */
const guardsOf = (database: Database, oids: readonly number[]) =>
  select<{ oid: number; columns: number[]; guards: number[] }>(
    database,
    `SELECT indrelid::int8 AS oid, (indkey::int2[])[0:indnkeyatts - 1] AS columns,
       array_remove(ARRAY[indexrelid, relfilenode, coalesce(k.oid, 0)]::int8[], 0::int8) AS guards
     FROM pg_index JOIN pg_class c ON c.oid = indexrelid
       LEFT JOIN pg_constraint k ON conrelid = indrelid AND conindid = indexrelid AND contype IN ('p', 'u')
     WHERE indrelid = ANY ($1::oid[]) AND indisunique AND indisready AND indpred IS NULL AND indexprs IS NULL
     ORDER BY indexrelid`,
    oids
  )

/** Reads the columns and keys of many tables with four queries, and without locks. */
export async function readLayouts(
  database: Database,
  config: Config,
  tables: readonly (TableName & { readonly oid: number; readonly columnList: readonly number[] | null })[]
): Promise<Map<number, Layout>> {
  const oids = tables.map(({ oid }) => oid)
  const rows = await columnsOf(database, oids)
  const types = [...new Set(rows.map(({ typeOid }) => typeOid).filter((oid) => oid >= FIRST_USER_OID))]
  const parts = groupBy(types.length > 0 ? await partsOf(database, types) : [], ({ type }) => type)
  const indexes = groupBy(await uniqueIndexesOf(database, oids), ({ oid }) => oid)
  const uniques = groupBy(await guardsOf(database, oids), ({ oid }) => oid)
  const columns = groupBy(rows, ({ oid }) => oid)
  const hasColumn = filterOf(config, 'column')
  return new Map(
    tables.map((table) => {
      const { columns: key = [], isDeferrable = false } = keyAmong(indexes.get(table.oid) ?? []) ?? {}
      const described = (columns.get(table.oid) ?? []).map((column) => ({
        ...column,
        hasDefault: column.hasDefault && hasDebeziumSchemas(config),
        typeParts: parts.get(column.typeOid) ?? [],
        isCaptured:
          (table.columnList?.includes(column.number) ?? true) &&
          (key.includes(column.name) || hasColumn(`${fullName(table)}.${column.name}`))
      }))
      const inKey = new Set(described.filter(({ name }) => key.includes(name)).map(({ number }) => number))
      const keyGuards = (uniques.get(table.oid) ?? []).flatMap((index) =>
        index.columns.every((number) => inKey.has(number)) ? index.guards : []
      )
      return [table.oid, { columns: described, key, isKeyDeferrable: isDeferrable, keyGuards }]
    })
  )
}

const numbersIn = (tree: string) =>
  new Set([...tree.matchAll(/:varattno (-?\d+)/g)].map(([, number]) => Number(number)))

/** Returns the columns that a generated column's expression names. */
export function sourcesOf({ generation }: LayoutColumn, { columns }: Layout): LayoutColumn[] {
  const numbers = numbersIn(generation!.tree)
  return columns.filter(({ number }) => numbers.has(number))
}

/** Returns the columns that a generated column is computed from, or undefined if the connector must not compute it. */
export function inputsOf(column: LayoutColumn, layout: Layout): LayoutColumn[] | undefined {
  const { tree } = column.generation!
  // A user's function, or the check of a domain, would run with the privileges of the connector's role.
  const functions = [...tree.matchAll(/funcid (\d+)/g)].map(([, oid]) => Number(oid))
  if (tree.includes('{COERCETODOMAIN') || functions.some((oid) => oid >= FIRST_USER_OID)) return undefined
  const inputs = sourcesOf(column, layout)
  const hasPlainTypes = [column, ...inputs].every(({ typeOid, isEnum }) => typeOid < FIRST_USER_OID || isEnum)
  return hasPlainTypes && inputs.length === numbersIn(tree).size ? inputs : undefined
}
