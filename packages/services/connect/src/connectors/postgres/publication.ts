import { listText } from '@gregor/base/format'
import type { Config } from '../../kit/index.ts'
import { type Database, isRefusal, quoted, quotedTable, select } from './catalog.ts'
import type { Table } from './follow/table-list.ts'
import { takesSnapshots } from './position.ts'
import { publicationNameOf, slotNameOf } from './settings.ts'

/** The application's DDL waits behind a statement that waits for a lock. Its reads and writes do not. */
const LOCK_TIMEOUT_MS = 50
const STORED_COLUMNS = 'publish_generated_columns = stored'

export interface Publication {
  readonly oid: number
  readonly name: string
  /** Changes with each change of the options, even one that is undone. */
  readonly version: string
  readonly hasAllTables: boolean
  readonly isViaRoot: boolean
  readonly omitted: readonly ('insert' | 'update' | 'delete')[]
  readonly hasStoredColumns: boolean
  readonly isOwned: boolean
  readonly comment: string | null
}

export interface Server {
  readonly version: number
  /** The publication has stored generated columns, or will have once the connector has prepared it. */
  readonly publishesStored: boolean
}

/** The publication as it is, and how it must change. */
export interface PublicationPlan {
  readonly server: Server
  readonly publication: Publication | undefined
  readonly additions: readonly Table[]
  readonly removals: readonly Table[]
}

/** For each major version, the first release that has the fix. */
const CACHE_FIXES = [130_021, 140_018, 150_013, 160_009, 170_005]

/**
 * If a transaction is writing to a table while the table is added to a publication, such a server goes on treating the
 * table as unpublished, for as long as the replication connection lasts.
 */
export const hasStaleCaches = ({ version }: Pick<Server, 'version'>): boolean =>
  CACHE_FIXES.some((fixed) => version < fixed && version >= fixed - (fixed % 10_000))

export const commentStart = 'Created by Gregor for the slot '
export const commentOf = (config: Config): string => commentStart + slotNameOf(config)

export const abridged = (names: readonly string[]): string => listText(names, 10)

export async function readPublication(database: Database, config: Config): Promise<Publication | undefined> {
  const [publication] = await select<Publication>(
    database,
    `SELECT oid::int8, pubname AS name, xmin::text AS version, puballtables AS "hasAllTables", pubviaroot AS "isViaRoot",
       array_remove(ARRAY[CASE WHEN NOT pubinsert THEN 'insert' END, CASE WHEN NOT pubupdate THEN 'update' END,
         CASE WHEN NOT pubdelete THEN 'delete' END], NULL) AS omitted,
       to_json(p) ->> 'pubgencols' IS NOT DISTINCT FROM 's' AS "hasStoredColumns",
       pg_has_role(pubowner, 'USAGE') AS "isOwned", obj_description(oid, 'pg_publication') AS comment
     FROM pg_publication p WHERE pubname = $1`,
    publicationNameOf(config)
  )
  return publication
}

/** Creates the publication or brings it up to date. A table that is locked is left for a later call. */
export async function publish(database: Database, config: Config, plan: PublicationPlan): Promise<void> {
  const { publication, server } = plan
  const name = quoted(publicationNameOf(config))
  if (!publication) {
    const scope = config.string('publication.autocreate.mode') === 'all_tables' ? 'FOR ALL TABLES' : ''
    const options = [`publish_via_partition_root = ${config.boolean('publish.via.partition.root')}`]
    if (server.publishesStored) options.push(STORED_COLUMNS)
    // Statements that are sent together run in one transaction.
    await database.rows(
      `CREATE PUBLICATION ${name} ${scope} WITH (${options.join(', ')}); COMMENT ON PUBLICATION ${name} IS '${commentOf(config)}'`
    )
  }
  await publishStoredColumns(database, plan)
  await changeTables(database, config, plan)
}

/** Updates a publication that the connector has created without the option, or on an older server. */
export async function publishStoredColumns(
  database: Database,
  { publication, server }: PublicationPlan
): Promise<void> {
  if (publication && server.publishesStored && !publication.hasStoredColumns)
    await database.rows(`ALTER PUBLICATION ${quoted(publication.name)} SET (${STORED_COLUMNS})`)
}

/**
 * Removes and adds the plan's tables, and returns the server's reason for each one that it refused. The first table
 * that is locked gets `patienceMs`.
 */
export async function changeTables(
  database: Database,
  config: Config,
  { server, removals, additions }: Omit<PublicationPlan, 'publication'>,
  patienceMs = LOCK_TIMEOUT_MS
): Promise<Map<number, string>> {
  const attempt = async (verb: string, tables: readonly Table[], timeoutMs: number): Promise<string | undefined> => {
    const list = tables.map((table) => `ONLY ${quotedTable(table)}`).join(', ')
    // Without snapshots, no read may follow that would repair a stale cache, so the table must have no writers.
    const isGuarded = verb === 'ADD' && hasStaleCaches(server) && !takesSnapshots(config)
    const lock = isGuarded ? `LOCK ${tables.map(quotedTable).join(', ')} IN SHARE MODE; ` : ''
    try {
      await database.rows(
        `SET LOCAL lock_timeout = ${timeoutMs}; ${lock}ALTER PUBLICATION ${quoted(publicationNameOf(config))} ${verb} TABLE ${list}`
      )
      return undefined
    } catch (error) {
      if (!isRefusal(error)) throw error
      return (error as Error).message
    }
  }
  const refused = new Map<number, string>()
  for (const [verb, tables] of Object.entries({ DROP: removals, ADD: additions })) {
    if (tables.length === 0 || !(await attempt(verb, tables, LOCK_TIMEOUT_MS))) continue
    for (const table of tables) {
      const refusal = await attempt(verb, [table], refused.size === 0 ? patienceMs : LOCK_TIMEOUT_MS)
      if (refusal) refused.set(table.oid, refusal)
    }
  }
  return refused
}
