import { listText } from '@gregor/base/format'
import type { Config, Problem } from '../../kit/index.ts'
import { type Database, listTables, quoted, quotedTable, select, type Table } from './catalog.ts'
import { fullName, publicationNameOf, slotNameOf, tableFilterOf, type TableName } from './settings.ts'

export interface Publication {
  readonly hasAllTables: boolean
  readonly isViaRoot: boolean
  readonly hasAllChanges: boolean
  readonly isOwned: boolean
  readonly comment: string | null
}

/** A table, together with its column list and row filter in the publication. */
export interface PublishedTable extends Table {
  readonly columns?: readonly string[] | null
  readonly rowFilter?: string | null
}

export interface TablePlan {
  readonly publication: Publication | undefined
  readonly all: readonly Table[]
  /** The tables that match the filters and can be read, including `additions`. */
  readonly tables: readonly PublishedTable[]
  readonly additions: readonly Table[]
  readonly removals: readonly Table[]
  /** For each matching table that cannot be read, a message with the reason and the fix. */
  readonly skipped: readonly string[]
  /** What prevents the connector from starting. */
  readonly problems: readonly Problem[]
}

const commentStart = 'Created by Gregor for the slot '
export const commentOf = (config: Config): string => commentStart + slotNameOf(config)

export const abridged = (names: readonly string[]): string => listText(names, 10)

export async function readPublication(database: Database, config: Config): Promise<Publication | undefined> {
  const [publication] = await select<Publication>(
    database,
    `SELECT puballtables AS "hasAllTables", pubviaroot AS "isViaRoot", pg_has_role(pubowner, 'USAGE') AS "isOwned",
       pubinsert AND pubupdate AND pubdelete AS "hasAllChanges", obj_description(oid, 'pg_publication') AS comment
     FROM pg_publication WHERE pubname = $1`,
    publicationNameOf(config)
  )
  return publication
}

async function publishedTables(database: Database, config: Config) {
  // PostgreSQL 15 added the last two columns of this view.
  const rows = await select<{ schemaname: string; tablename: string; attnames?: string[]; rowfilter?: string | null }>(
    database,
    'SELECT * FROM pg_publication_tables WHERE pubname = $1',
    publicationNameOf(config)
  )
  const nameOf = (row: (typeof rows)[number]): TableName => ({ schema: row.schemaname, name: row.tablename })
  return new Map(
    rows.map((row) => [quotedTable(nameOf(row)), { columns: row.attnames ?? null, rowFilter: row.rowfilter ?? null }])
  )
}

const lacksIdentity =
  'has no replica identity, so publishing it would make its updates fail: add a primary key or set REPLICA IDENTITY FULL'

/** Compares the tables that match the filters with the publication. It changes nothing. */
export async function planTables(database: Database, config: Config): Promise<TablePlan> {
  const all = await listTables(database)
  const publication = await readPublication(database, config)
  const isViaRoot = publication?.isViaRoot ?? config.boolean('publish.via.partition.root')
  const isChosen = tableFilterOf(config)
  const chosen = all.filter(isChosen)
  const published = await publishedTables(database, config)
  const isPublished = (table: Table) => published.has(quotedTable(table))
  // The rows of a partitioned table are read either through the parent or through the partitions.
  const isCovered = (table: Table) =>
    !isPublished(table) &&
    (isViaRoot ? table.isPartition : table.isPartitioned) &&
    chosen.some((other) => table.relatives.includes(other.oid))
  const wanted = chosen.filter((table) => !isCovered(table))
  if (config.string('snapshot.mode') === 'initial_only')
    return { publication, all, tables: wanted, additions: [], removals: [], skipped: [], problems: [] }

  const mode = config.string('publication.autocreate.mode')
  const isFiltered = mode === 'filtered' && !publication?.hasAllTables
  const obstacleOf = (table: Table): string | undefined => {
    if (isPublished(table)) return undefined
    if (!table.isLogged) return 'is unlogged'
    if (table.isPartitioned && !isViaRoot)
      return 'is published under the names of its partitions: include the partitions instead, or set publish.via.partition.root'
    if (table.isPartition && isViaRoot && !isFiltered)
      return 'is published under the name of its parent: choose that table'
    if (!isFiltered)
      return publication && !publication.hasAllTables
        ? 'is not in the publication: add it with ALTER PUBLICATION'
        : undefined
    if (!table.hasIdentity) return lacksIdentity
    return table.isOwned && publication?.isOwned !== false
      ? undefined
      : 'can be published only by the owner of both the table and the publication'
  }
  const tables = wanted
    .filter((table) => !obstacleOf(table))
    .map((table) => ({ ...table, ...published.get(quotedTable(table)) }))
  const skipped = wanted.filter(obstacleOf).map((table) => `${fullName(table)} ${obstacleOf(table)}`)
  const isOurs = publication?.comment === commentOf(config)
  const problems: Problem[] = []
  const refuse = (key: string, message: string) => problems.push({ key, message })
  if (!publication && mode === 'disabled')
    refuse(
      'publication.name',
      `The publication ${publicationNameOf(config)} does not exist. Create it, or change publication.autocreate.mode.`
    )
  if (!publication && isFiltered && skipped.length > 0) problems.push(unpublishable(skipped))
  const unsafe = all.filter((table) => table.isLogged && !table.hasIdentity).map(fullName)
  if (!publication && mode === 'all_tables' && unsafe.length > 0)
    refuse(
      'publication.autocreate.mode',
      `${unsafe.length > 1 ? 'Each of ' : ''}${abridged(unsafe)} ${lacksIdentity}. To publish only the chosen tables, set the mode to filtered.`
    )
  if (isFiltered && !isOurs && publication?.comment?.startsWith(commentStart))
    refuse(
      'publication.name',
      `The publication belongs to the connector with the slot ${publication.comment.slice(commentStart.length)}. Choose another name.`
    )
  return {
    publication,
    all,
    tables,
    additions: isFiltered ? tables.filter((table) => !isPublished(table)) : [],
    removals: isFiltered && isOurs ? all.filter((table) => isPublished(table) && !isChosen(table)) : [],
    skipped,
    problems
  }
}

export const unpublishable = (skipped: readonly string[]): Problem => ({
  key: 'table.include.list',
  message: `Some tables cannot be published. Fix or exclude them. ${abridged(skipped)}.`
})

/** Creates the publication or brings it up to date. */
export async function publish(
  database: Database,
  config: Config,
  { publication, additions, removals }: TablePlan
): Promise<void> {
  const name = quoted(publicationNameOf(config))
  const list = (tables: readonly Table[]) => tables.map((table) => `ONLY ${quotedTable(table)}`).join(', ')
  const statements: string[] = []
  if (!publication) {
    const scope = config.string('publication.autocreate.mode') === 'all_tables' ? 'FOR ALL TABLES' : ''
    statements.push(
      `CREATE PUBLICATION ${name} ${scope} WITH (publish_via_partition_root = ${config.boolean('publish.via.partition.root')})`,
      `COMMENT ON PUBLICATION ${name} IS '${commentOf(config)}'`
    )
  }
  if (removals.length > 0) statements.push(`ALTER PUBLICATION ${name} DROP TABLE ${list(removals)}`)
  if (additions.length > 0) statements.push(`ALTER PUBLICATION ${name} ADD TABLE ${list(additions)}`)
  // Statements that are sent together run in one transaction.
  if (statements.length > 0) await database.rows(statements.join('; '))
}
