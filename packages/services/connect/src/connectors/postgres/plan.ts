import type { Config, Problem } from '../../kit/index.ts'
import type { Database } from './catalog.ts'
import { type Layout, readLayouts } from './follow/layouts.ts'
import { Members, readMembers } from './follow/members.ts'
import { GENERATED_COLUMNS_VERSION, harmOf, unknowableOf, unloggedOf } from './follow/obstacles.ts'
import { Families, listTables, type Table } from './follow/table-list.ts'
import { Topics } from './follow/topics.ts'
import {
  abridged,
  commentOf,
  commentStart,
  type Publication,
  type PublicationPlan,
  readPublication
} from './publication.ts'
import { fullName, publicationNameOf, tableFilterOf } from './settings.ts'

/** A table that the connector can capture. */
export interface PublishedTable extends Table {
  readonly topic: string
  readonly layout: Layout
  /** The table and its partitions. */
  readonly tree: readonly Table[]
  /** The publication's column list. */
  readonly columns: readonly string[] | null
  /** See `Membership`. Both are undefined until the table is published. */
  readonly membership: string | undefined
  readonly filtered: number | undefined
}

export interface SkippedTable extends Table {
  /** Names the table, the cause and the fix. */
  readonly message: string
  readonly isPublished: boolean
}

export interface TablePlan extends PublicationPlan {
  readonly all: readonly Table[]
  /** The tables that match the filters and can be read, including `additions`. */
  readonly tables: readonly PublishedTable[]
  /** The tables that match the filters and cannot be read. */
  readonly skipped: readonly SkippedTable[]
  /** Messages about the tables whose updates fail because the connector's publication is for all tables. */
  readonly unwritable: readonly string[]
  /** What prevents the connector from starting. */
  readonly problems: readonly Problem[]
}

/** Compares the tables that match the filters with the publication. It changes nothing, and waits for no lock. */
export async function planTables(
  database: Database,
  config: Config,
  topics = new Topics(config.string('topic.prefix'))
): Promise<TablePlan> {
  const version = Number((await database.rows('SHOW server_version_num'))[0]![0])
  const publication = await readPublication(database, config)
  const entries = publication ? await readMembers(database, publication.oid, version) : []
  const all = await listTables(database)
  const families = new Families(all)
  const members = new Members(publication, entries, families)
  const isOurs = !publication || (publication.comment === commentOf(config) && publication.isOwned)
  const server = {
    version,
    publishesStored: version >= GENERATED_COLUMNS_VERSION && (isOurs || publication.hasStoredColumns)
  }
  const isViaRoot = publication?.isViaRoot ?? config.boolean('publish.via.partition.root')
  const chosen = new Set(all.filter(tableFilterOf(config)))
  // The rows of a partitioned table are read either through the parent or through the partitions.
  const isCovered = (table: Table) =>
    !members.of(table) &&
    (isViaRoot ? families.ancestorsOf(table) : families.treeOf(table).slice(1)).some((other) => chosen.has(other))
  const wanted = [...chosen].filter((table) => !isCovered(table))
  const listed = wanted.map((table) => ({ ...table, columnList: members.of(table)?.columnList ?? null }))
  const layouts = await readLayouts(database, config, listed)
  const isStreaming = config.string('snapshot.mode') !== 'initial_only'
  const isFiltered = config.string('publication.autocreate.mode') === 'filtered' && !publication?.hasAllTables
  const isManaged = isStreaming && isFiltered && publication?.isOwned !== false
  const harm = (table: Table) =>
    harmOf(
      table,
      families.leavesOf(table).filter(({ isLogged }) => isLogged),
      server
    )

  const obstacleOf = (table: Table): string | undefined => {
    const inherent = unloggedOf(table, families.leavesOf(table)) ?? (isManaged ? harm(table) : undefined)
    const obstacle = inherent ?? (members.of(table) ? undefined : unpublishedOf(table))
    return obstacle ?? unknowableOf(table, layouts.get(table.oid)!, server)
  }
  const unpublishedOf = (table: Table): string | undefined => {
    if (table.isPartitioned && !isViaRoot)
      return 'is published under the names of its partitions: include the partitions instead, or set publish.via.partition.root'
    if (table.parent !== null && isViaRoot && !isFiltered)
      return 'is published under the name of its parent: choose that table'
    if (!isFiltered) return publication && 'is not in the publication: add it with ALTER PUBLICATION'
    return table.isOwned && isManaged
      ? undefined
      : 'can be published only by the owner of both the table and the publication'
  }
  const obstacles = new Map(wanted.map((table) => [table, isStreaming ? obstacleOf(table) : undefined]))
  const readable = wanted.filter((table) => !obstacles.get(table))
  topics.assign(readable, (table) => members.of(table) !== undefined)
  const tables = readable.map((table): PublishedTable => {
    const [membership, layout] = [isStreaming ? members.of(table) : undefined, layouts.get(table.oid)!]
    const columns = membership?.columnList?.flatMap(
      (at) => layout.columns.find(({ number }) => number === at)?.name ?? []
    )
    return {
      ...table,
      topic: topics.of(table),
      layout,
      tree: families.treeOf(table),
      columns: columns ?? null,
      membership: membership?.version,
      filtered: membership?.filtered
    }
  })
  const skipped = wanted.flatMap((table) =>
    obstacles.get(table)
      ? [
          {
            ...table,
            message: `${fullName(table)} ${obstacles.get(table)}`,
            isPublished: members.of(table) !== undefined
          }
        ]
      : []
  )
  const isForAll = publication?.hasAllTables ?? config.string('publication.autocreate.mode') === 'all_tables'
  const unwritable = (isStreaming && isOurs && isForAll ? all : [])
    .filter((table) => !table.isPartitioned && harm(table))
    .map((table) => `${fullName(table)} ${harm(table)}`)
  const isUnwanted = (table: Table) => (chosen.has(table) ? harm(table) !== undefined : isOurs)
  return {
    server,
    publication,
    all,
    tables,
    additions: isManaged ? tables.filter(({ membership }) => membership === undefined) : [],
    removals: isManaged ? all.filter((table) => members.lists(table) && isUnwanted(table)) : [],
    skipped,
    unwritable,
    problems: isStreaming ? problemsOf(config, publication, isFiltered, { skipped, unwritable }) : []
  }
}

function problemsOf(
  config: Config,
  publication: Publication | undefined,
  isFiltered: boolean,
  { skipped, unwritable }: Pick<TablePlan, 'skipped' | 'unwritable'>
): Problem[] {
  if (publication) {
    const { comment } = publication
    if (!isFiltered || comment === commentOf(config) || !comment?.startsWith(commentStart)) return []
    const message = `The publication belongs to the connector with the slot ${comment.slice(commentStart.length)}. Choose another name.`
    return [{ key: 'publication.name', message }]
  }
  if (config.string('publication.autocreate.mode') === 'disabled') {
    const message = `The publication ${publicationNameOf(config)} does not exist. Create it, or change publication.autocreate.mode.`
    return [{ key: 'publication.name', message }]
  }
  if (isFiltered) return skipped.length > 0 ? [unpublishable(skipped)] : []
  const message = `${abridged(unwritable)}. To publish only the chosen tables, set the mode to filtered.`
  return unwritable.length > 0 ? [{ key: 'publication.autocreate.mode', message }] : []
}

export const unpublishable = (skipped: readonly SkippedTable[]): Problem => ({
  key: 'table.include.list',
  message: `Some tables cannot be published. Fix or exclude them. ${abridged(skipped.map(({ message }) => message))}.`
})
