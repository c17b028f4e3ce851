import { type TableName, tableText } from '../database.ts'
import type { Facts } from '../facts.ts'
import { TableMemory } from '../table-memory.ts'
import { applyRead } from './apply-read.ts'
import { lastRecordsOf, type Removal, Superseded, TopicCursor } from './read-records.ts'

/** Why rows remain, and who wrote to the tables then. A read is applied again only when the latter has changed. */
export interface Outcome {
  readonly notes: readonly string[]
  readonly writers: string
}

export interface ReadParts extends Omit<Removal, 'table' | 'memory'> {
  readonly facts: Facts
  readonly connector: string
  /** Called before each table is worked on. */
  readonly onTable: (name: string) => void
}

export const noteOf = (table: string, reason: string): string =>
  `Rows that the source does not have may remain in ${table}: ${reason}`

/** Applies a read to the tables that its records went to. */
export async function applyToTables(parts: ReadParts, previous: Outcome | undefined): Promise<Outcome> {
  const { database, facts, read } = parts
  const routed = await tablesOf(parts)
  const removals: Removal[] = []
  for (const name of routed) {
    const table = await database.describe(name)
    if (table !== undefined) removals.push({ ...parts, table, memory: await TableMemory.load(database, facts, name) })
  }
  const writers = JSON.stringify(removals.map(({ memory }) => memory.foreignRows(read, database)))
  if (previous?.writers === writers) return previous
  const notes: string[] = []
  if (routed.length === 0 && read.range.starts.some((start) => start > 0) && (await lastRecordsOf(parts)).length === 0)
    notes.push(
      noteOf(`the table of ${read.topic}`, 'no record of its last snapshot or truncate passed the transforms.')
    )
  for (const removal of removals) {
    const name = tableText(removal.table.name)
    parts.onTable(name)
    // A transform may route by time, and then the tables of earlier times have nothing to do with this read.
    const isUntouched = routed.length > 1 && !(await isInRead(removal))
    const reason = isUntouched
      ? `${read.topic} fills several tables, and its last snapshot has no row for this one.`
      : await applyUnlessSuperseded(removal)
    if (reason !== undefined) notes.push(noteOf(name, reason))
  }
  return { notes, writers }
}

async function tablesOf({ facts, connector, settings, read }: ReadParts): Promise<TableName[]> {
  const all = await facts.about(connector, ['route'])
  const routes = all.filter(({ topic, routing }) => topic === read.topic && routing === settings.routing)
  // A transform may drop a truncate, which is the only record of its read.
  const isUnread = routes.every(({ source }) => source === '')
  return routes.filter(({ source }) => isUnread || source === read.source).map(({ table }) => table)
}

const applyUnlessSuperseded = (removal: Removal): Promise<string | undefined> =>
  applyRead(removal).catch(async (error: unknown) => {
    if (!(error instanceof Superseded)) throw error
    await removal.database.query('ROLLBACK')
    return undefined
  })

async function isInRead(removal: Removal): Promise<boolean> {
  for await (const changes of new TopicCursor(removal).until(await removal.positions()))
    if (changes.some(({ read }) => read?.source === removal.read.source)) return true
  return false
}
