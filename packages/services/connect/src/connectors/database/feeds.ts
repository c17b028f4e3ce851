import { RecordError } from '@gregor/data'
import { TableError } from '../../kit/index.ts'
import type { Settings } from './config/settings.ts'
import { type Database, type Table, tableText } from './database.ts'
import type { Evolving } from './evolution/follow-columns.ts'
import type { Facts, Feed } from './facts.ts'
import type { Fills } from './fill/fills.ts'
import { type Change, startsOver } from './rows/changes.ts'
import { hasRows, type TableMemory } from './table-memory.ts'

export interface FeedParts {
  readonly database: Database
  readonly settings: Settings
  readonly facts: Facts | undefined
  readonly fills: Fills | undefined
  readonly connector: string
  readonly topicIds: ReadonlyMap<string, string>
}

/** Records who writes to a table before the first row is written, so that nobody else takes those rows for stale. */
export async function registerFeeds(
  parts: FeedParts,
  table: Table,
  known: TableMemory,
  feeds: readonly Feed[],
  offset: number
): Promise<TableMemory> {
  const { database, settings, facts, connector, topicIds } = parts
  let memory = known
  if (facts !== undefined && memory.all('began').length === 0) {
    const isFilled = !(await database.isAllowed(table, 'SELECT')) || (await hasRows(database, table.name))
    // Another task registers before it writes, so the facts are loaded after the rows were seen.
    memory = await memory.reload()
    const topicId = isFilled ? '' : (topicIds.get(feeds[0]!.topic) ?? '')
    if (memory.all('began').length === 0)
      await memory.add([{ kind: 'began', topicId }, ...(isFilled ? [{ kind: 'earlier' } as const] : [])])
  }
  const before = memory.all('writer')
  await memory.add(feeds.map((feed) => ({ kind: 'writer', topicId: topicIds.get(feed.topic) ?? '', ...feed })))
  const { routing } = settings
  if (memory.all('writer').length > before.length) {
    // Another task may have registered at the same time.
    memory = await memory.reload()
    const { topic } = feeds[0]!
    const texts = await doubtsOf(parts, table, memory, { topic, before, offset })
    await memory.add(texts.map((text) => ({ kind: 'doubt', topic, text })))
  }
  await facts?.put(
    connector,
    feeds.map(({ topic, source }) => ({ kind: 'route', topic, source, routing, table: table.name }))
  )
  return memory
}

/** Returns why the rows of a table with a key may differ from those of a source that has just registered. */
async function doubtsOf(
  { settings, facts, connector }: FeedParts,
  table: Table,
  memory: TableMemory,
  { topic, before, offset }: { topic: string; before: readonly Feed[]; offset: number }
): Promise<string[]> {
  if (settings.insertMode === 'insert' || settings.keyMode === 'kafka' || table.uniqueKeys.length === 0) return []
  const name = tableText(table.name)
  const countOf = (feeds: readonly Feed[]): number => new Set(feeds.map((one) => `${one.topic} ${one.origin}`)).size
  if (memory.isShared(topic)) {
    const text = `Several sources write to ${name}. Rows with equal keys overwrite each other, and rows that a source has deleted may remain if its topic is compacted.`
    const isNews = before.length < 2 || countOf(memory.all('writer')) > countOf(before)
    return isNews && !memory.all('doubt').some((one) => one.text === text) ? [text] : []
  }
  if (offset === 0 || before.length + memory.all('earlier').length + memory.all('fill').length > 0) return []
  const routes = ((await facts?.about(connector, ['route'])) ?? []).filter((one) => one.topic === topic)
  const hasMoved = routes.length > 0 && routes.every(({ routing }) => routing !== settings.routing)
  return hasMoved ? [`The connector wrote earlier records of ${topic} to another table, so ${name} may lack rows.`] : []
}

/** Returns whether a decision about this change needs the current facts. */
export const isDecisive = (change: Change): boolean => change.action === 'truncate' || startsOver(change)

/**
 * Decides about a truncate, or about the first record of a read of a table without a key. `ignore` leaves the removal of
 * rows to the end of the read. `isPreceded` means that the batch has earlier changes to the table.
 */
export async function decide(
  evolving: Evolving,
  change: Change,
  isPreceded: boolean
): Promise<'apply' | 'ignore' | 'defer'> {
  const { database, settings, table, memory } = evolving
  const { read, feed, action } = change
  const { topic } = feed
  const name = tableText(table.name)
  const foreign = memory.foreignRows(feed, database)
  if (action !== 'truncate') {
    if (!isPreceded && !(await hasRows(database, table.name)))
      return memory.remove(memory.all('earlier')).then(() => 'apply')
    if (foreign === undefined) return 'defer'
    if (change.offset === 0 && memory.isShared(topic)) return 'apply'
    throw new TableError(
      `The source table has no key, so its snapshot must replace all rows of ${name}, but ${foreign}`
    )
  }
  if (read === undefined) {
    if (!memory.isShared(topic)) return 'apply'
    throw new RecordError(`The record truncates ${name}, but ${foreign}`)
  }
  const mayEmpty = foreign === undefined || (settings.onTruncate === 'apply' && !memory.isShared(topic))
  // With several partitions, later rows may have arrived already, and earlier rows may be yet to come.
  if (mayEmpty && read.range?.starts.length === 1) return 'apply'
  const keys = memory.all('key', topic)
  const isKeyless =
    settings.keyMode === 'none' || (keys.length === 1 ? keys[0]!.names.length === 0 : table.uniqueKeys.length === 0)
  return isKeyless && foreign === undefined ? 'defer' : 'ignore'
}
