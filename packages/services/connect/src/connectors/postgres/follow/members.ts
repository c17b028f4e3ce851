import { type Database, select } from '../catalog.ts'
import type { Publication } from '../publication.ts'
import type { Families, Table } from './table-list.ts'

/** A publication's entry for a table or a schema. A changed row filter or column list makes a new entry. */
export interface Member {
  readonly oid: number
  readonly target: number
  readonly isSchema: boolean
  readonly columnList: readonly number[] | null
  readonly hasRowFilter: boolean
}

/** The view `pg_publication_tables` is avoided, because it waits for locks on the tables. */
export async function readMembers(database: Database, publication: number, version: number): Promise<Member[]> {
  const tables = 'SELECT oid::int8, prrelid::int8 AS target, false AS "isSchema"'
  return select(
    database,
    version < 150_000
      ? `${tables}, NULL AS "columnList", false AS "hasRowFilter" FROM pg_publication_rel WHERE prpubid = $1`
      : `${tables}, prattrs::int2[] AS "columnList", prqual IS NOT NULL AS "hasRowFilter" FROM pg_publication_rel WHERE prpubid = $1
         UNION ALL SELECT oid::int8, pnnspid::int8, true, NULL, false FROM pg_publication_namespace WHERE pnpubid = $1`,
    publication
  )
}

/** How the changes of a table are published under its own name. */
export interface Membership {
  /** Differs from its earlier value if changes may have gone unpublished in between, or other rows are published now. */
  readonly version: string
  readonly columnList: readonly number[] | null
  /** The OID of the entry that has the row filter. */
  readonly filtered: number | undefined
}

export class Members {
  readonly #publication: Publication | undefined
  readonly #families: Families
  readonly #tables: ReadonlyMap<number, Member>
  readonly #schemas: ReadonlyMap<number, Member>

  constructor(publication: Publication | undefined, members: readonly Member[], families: Families) {
    this.#publication = publication
    this.#families = families
    const byTarget = (isSchema: boolean) =>
      new Map(members.filter((member) => member.isSchema === isSchema).map((member) => [member.target, member]))
    this.#tables = byTarget(false)
    this.#schemas = byTarget(true)
  }

  /** The publication names the table itself. */
  lists({ oid }: Table): boolean {
    return this.#tables.has(oid)
  }

  /** Returns undefined if the table's changes are not published, or are published under another table's name. */
  of(table: Table): Membership | undefined {
    if (!this.#publication || !table.isLogged) return undefined
    const { isViaRoot, version, hasAllTables } = this.#publication
    const entriesOf = (one: Table): string[] => {
      const [entry, schema] = [this.#tables.get(one.oid), this.#schemas.get(one.schemaOid)]
      return [hasAllTables && 'all', entry && `${entry.oid}`, schema && `${schema.oid}/${one.schemaVersion}`].filter(
        (text) => typeof text === 'string'
      )
    }
    const ancestors = this.#families.ancestorsOf(table)
    const [own, inherited] = [entriesOf(table), ancestors.flatMap(entriesOf)]
    if (isViaRoot ? inherited.length > 0 : table.isPartitioned) return undefined
    if (own.length + inherited.length === 0) return undefined
    // A partition that is published only through its parent is not published while it is detached.
    const path = own.length > 0 ? own : [...inherited, ...[table, ...ancestors].map((one) => one.parentVersion)]
    const entry = this.#tables.get(table.oid)
    return {
      version: [version, ...path].join(),
      columnList: entry?.columnList ?? null,
      filtered: entry?.hasRowFilter && !this.#schemas.has(table.schemaOid) ? entry.oid : undefined
    }
  }
}
