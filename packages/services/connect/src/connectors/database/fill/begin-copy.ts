import type { GroupOffset, SinkContext, SourceTable } from '../../../kit/index.ts'
import type { Settings } from '../config/settings.ts'
import type { Database, TableName } from '../database.ts'
import type { FactOf, Facts } from '../facts.ts'
import type { StoredOffsets } from '../offsets.ts'
import { hasRows, TableMemory } from '../table-memory.ts'

export interface FillParts {
  readonly context: SinkContext
  readonly settings: Settings
  readonly database: Database
  readonly facts: Facts
  readonly offsets: StoredOffsets
}

/** A source table, and what the task knows about its topic. */
export interface Copy extends SourceTable {
  readonly name: TableName
  readonly topicId: string
  /** The group's offsets for this task's partitions of the topic. */
  readonly committed: readonly GroupOffset[]
  /** The tables that the connector has written the topic to, under this config or an earlier one. */
  readonly routes: readonly FactOf<'route'>[]
  /** The topic has no other source table, so reading it again repeats no changes in other copies. */
  readonly isSole: boolean
}

/**
 * Finds out whether a copy begins here, because its table is new to the topic or has lost its rows. Then the sink goes
 * back to the topic's first record, and notes a gap if that is not enough.
 */
export async function beginCopy(parts: FillParts, copy: Copy): Promise<{ memory: TableMemory; isLost?: boolean }> {
  const { context, settings, database, facts, offsets } = parts
  const { name, topic, topicId, source, committed } = copy
  // Another sink creates a table before it registers as its writer, so this order never takes a new table for dropped.
  const memory = await TableMemory.load(database, facts, name)
  const exists = (await database.describe(name)) !== undefined
  if (copy.isSole) await markLeft(parts, copy, memory)
  const isWritten = memory.topics.size > 0
  if (!exists && isWritten && !(settings.canCreate && (await database.canCreate(name)))) {
    // It may come back with its rows, or be created empty.
    await memory.add([{ kind: 'away', topic }])
    return { memory }
  }
  const away = memory.all('away', topic).filter(({ leftBy = context.name }) => leftBy === context.name)
  const isLost = isWritten && (!exists || (away.length > 0 && !(await hasRows(database, name))))
  const isLeft = !isLost && away.some(({ leftBy }) => leftBy !== undefined)
  const fill = { kind: 'fill', topic, source, hadTable: exists } as const
  const hasFill = memory.all('fill', topic).some((one) => one.source === source)
  const writers = memory.all('writer', topic)
  const isKnown = !isLost && !isLeft && (hasFill || writers.length > 0)
  // Nothing shows which records an earlier topic with this name still had when it was deleted.
  const isOrphan = isKnown && copy.hasOldRows && writers.length > 0 && writers.every((one) => one.topicId !== topicId)
  if (isOrphan) await memory.add([{ ...fill, gap: { topicId, starts: [0] } }])
  if (isOrphan || (isKnown && committed.length > 0)) return memory.remove(away).then(() => ({ memory }))

  const { starts, ends } = await context.history.bounds(topic)
  const hasPassed = (await offsets.positionsOf({ topicId })).some((offset) => offset > 0)
  const isChosen =
    committed.some(({ isExternal, partition, offset }) => isExternal && (exists || offset > starts[partition]!)) ||
    (committed.length === 0 &&
      !hasPassed &&
      context.config.optional('consumer.override.auto.offset.reset') === 'latest')
  const gapFrom = (from: readonly number[]): FactOf<'fill'> =>
    copy.hasOldRows && from.some((offset) => offset > 0) ? { ...fill, gap: { topicId, starts: from } } : fill
  if (isKnown) {
    // The connector is new or was reset. The topic may have lost records since a sink last wrote them.
    const furthest = await offsets.furthestOf(topicId)
    if (!isChosen && !hasPassed && starts.some((start, partition) => start > (furthest.get(partition) ?? 0)))
      await memory.add([gapFrom(starts)])
    return memory.remove(away).then(() => ({ memory }))
  }
  const isGiven = isChosen || (exists && !isLost && !isLeft && (await wasFilledBefore(parts, copy, memory, hasPassed)))
  // Old changes could be written twice to a table that has some of them.
  const goesBack = !isGiven && !isLeft && copy.isSole
  const isFromStart = goesBack || !(isLeft || hasPassed || committed.some(({ offset }) => offset > 0))
  await database.query('BEGIN')
  try {
    if (goesBack) await offsets.rewind(topic, topicId, starts)
    await (isLost ? memory.clear() : memory.remove(away))
    await memory.add([isGiven ? fill : gapFrom(isFromStart ? starts : ends)])
    await database.commit()
  } catch (error) {
    await database.query('ROLLBACK')
    throw error
  }
  return { memory, isLost }
}

/** The user or a program that kept no facts has filled the table, and nothing says that it is incomplete. */
async function wasFilledBefore(
  { database, facts }: FillParts,
  { name, topic, source, routes }: Copy,
  known: TableMemory,
  hasPassed: boolean
): Promise<boolean> {
  const isFilled = await hasRows(database, name)
  const memory = await known.reload()
  if (memory.all('began').length > 0) return memory.all('earlier').length > 0
  // Only 0.3.0 has stored offsets without facts, and its copy may rightly be empty.
  return isFilled || (hasPassed && routes.length === 0 && !(await facts.hasFill(topic, source)))
}

/** The tables of an earlier config miss changes from now on, which matters if the connector returns to them. */
async function markLeft({ context, settings, database }: FillParts, copy: Copy, memory: TableMemory): Promise<void> {
  for (const { table } of copy.routes.filter(({ routing }) => routing !== settings.routing)) {
    const other = await memory.of(database, table)
    if (other.subject !== memory.subject) await other.add([{ kind: 'away', topic: copy.topic, leftBy: context.name }])
  }
}
