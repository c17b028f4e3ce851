import { groupBy } from '@gregor/base'
import { type Database, select } from '../catalog.ts'
import type { TableName } from '../settings.ts'

/** A table or a partition. The `xmin` of a row in the catalog serves as its version. */
export interface Table extends TableName {
  readonly oid: number
  readonly schemaOid: number
  /** Changes when the table is moved to another schema, even if it is moved back. */
  readonly schemaVersion: string | null
  readonly isPartitioned: boolean
  /** The table that this one is a partition of. */
  readonly parent: number | null
  /** Changes when the partition is attached again. */
  readonly parentVersion: string | null
  /** Created with PARTITION OF, so it has never held a row outside its parent. */
  readonly wasCreatedAsPartition: boolean
  /** Equals the OID until the table is truncated or rewritten. */
  readonly file: number
  /** The OID of its TOAST table, or zero. A rewrite by ALTER TABLE makes a new one, unlike VACUUM FULL, CLUSTER and TRUNCATE. */
  readonly toast: number
  /** The transaction that last changed the table's entry, if no rows have been counted since it got its file. */
  readonly emptiedBy: number | null
  /** The highest number that a column has ever had. The number of a dropped column is not given again. */
  readonly lastColumn: number
  /** The columns that were added with a default, which old rows have without having been written. */
  readonly filledColumns: readonly string[]
  readonly isLogged: boolean
  readonly hasIdentity: boolean
  readonly hasFullIdentity: boolean
  /** The kinds of generated columns in the replica identity: `s` is stored, and `v` is virtual. */
  readonly generatedInIdentity: readonly string[]
  readonly isOwned: boolean
  readonly isReadable: boolean
  /** Row-level security applies to the connector's user. */
  readonly hasPolicies: boolean
}

/**
 * Takes no lock on any table, unlike `pg_partition_tree`.
 *
 * ATTACH PARTITION updates the entry of every column but the system columns. So if an inherited column's entry is from
 * the same command as a system column's, the table was created as a partition.
 */
export const listTables = (database: Database): Promise<Table[]> =>
  select(
    database,
    `SELECT c.oid::int8, nspname AS schema, relname AS name, n.oid::int8 AS "schemaOid", relkind = 'p' AS "isPartitioned",
       (SELECT min(xmin::text) FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND objsubid = 0
         AND refclassid = 'pg_namespace'::regclass) AS "schemaVersion",
       inhparent::int8 AS parent, i.xmin::text AS "parentVersion", relfilenode::int8 AS file, relnatts AS "lastColumn",
       reltoastrelid::int8 AS toast,
       relispartition AND (SELECT count(*) > 0 FROM pg_attribute own JOIN pg_attribute system USING (attrelid)
         WHERE attrelid = c.oid AND system.attnum = -1 AND own.attinhcount > 0
           AND own.xmin = system.xmin AND own.cmin = system.cmin) AS "wasCreatedAsPartition",
       CASE WHEN relhasindex AND reltuples <= 0 THEN c.xmin::text::int8 END AS "emptiedBy",
       ARRAY(SELECT attname FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND atthasmissing) AS "filledColumns",
       relkind = 'p' OR relkind = 'r' AND relpersistence = 'p' AS "isLogged",
       relreplident = 'f' OR identity.indkey IS NOT NULL AS "hasIdentity", relreplident = 'f' AS "hasFullIdentity",
       ARRAY(SELECT attgenerated FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND attgenerated <> ''
         AND NOT attisdropped AND (relreplident = 'f' OR attnum = ANY (identity.indkey))) AS "generatedInIdentity",
       pg_has_role(relowner, 'USAGE') AS "isOwned", row_security_active(c.oid) AS "hasPolicies",
       has_schema_privilege(n.oid, 'USAGE') AND has_any_column_privilege(c.oid, 'SELECT') AS "isReadable"
     FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
       LEFT JOIN pg_inherits i ON relispartition AND inhrelid = c.oid
       LEFT JOIN pg_index identity ON indrelid = c.oid AND indimmediate AND indisvalid
         AND CASE relreplident WHEN 'd' THEN indisprimary WHEN 'i' THEN indisreplident END
     WHERE (relkind IN ('r', 'p') OR relkind = 'f' AND relispartition) AND relpersistence <> 't'
       AND nspname NOT IN ('pg_catalog', 'information_schema')
     ORDER BY nspname, relname`
  )

/** Finds the partitions and the parents of tables. */
export class Families {
  readonly #byOid: ReadonlyMap<number, Table>
  readonly #children: ReadonlyMap<number | null, readonly Table[]>

  constructor(tables: readonly Table[]) {
    this.#byOid = new Map(tables.map((table) => [table.oid, table]))
    this.#children = groupBy(tables, ({ parent }) => parent)
  }

  get(oid: number): Table | undefined {
    return this.#byOid.get(oid)
  }

  ancestorsOf({ parent }: Table): Table[] {
    const table = parent === null ? undefined : this.#byOid.get(parent)
    return table ? [table, ...this.ancestorsOf(table)] : []
  }

  /** Returns the table and all its partitions, each before its own partitions. */
  treeOf(table: Table): Table[] {
    return [table, ...(this.#children.get(table.oid) ?? []).flatMap((child) => this.treeOf(child))]
  }

  /** Returns the tables that hold the table's rows. */
  leavesOf(table: Table): Table[] {
    return this.treeOf(table).filter(({ isPartitioned }) => !isPartitioned)
  }
}
