import { entryOf } from '@gregor/base'
import { TableError } from '../../../kit/index.ts'
import { Alterations } from '../evolution/alterations.ts'
import { clearedColumns, encodingsOf, fieldsOf, settleColumns } from '../evolution/follow-columns.ts'
import { isKeyOutdated, isSameKey, KEY_CHANGE, keyOf } from '../evolution/follow-key.ts'
import type { FactOf } from '../facts.ts'
import { noteRows } from '../fill/identity.ts'
import { deleteAll, guardedAmong, referencesTo } from '../references.ts'
import { type Change, isWrite, startsOver } from '../rows/changes.ts'
import { Mapping } from '../rows/mapping.ts'
import { TableChanges } from '../rows/merge.ts'
import type { Shape } from '../rows/shapes.ts'
import { noCounts, runStep } from '../steps.ts'
import { confirmSole, type Removal, Superseded, TopicCursor } from './read-records.ts'

/**
 * Writes the records that the tasks have skipped since a read began, in one transaction, and lets the tasks continue.
 * `key` is the key of the read's rows. Without one, no row can be told from its older version, so all are replaced.
 */
export async function rewrite(removal: Removal, key: readonly string[]): Promise<void> {
  const { database, memory, read, turns } = removal
  await prepareTable(removal, key)
  const cursor = new TopicCursor(removal)
  const fields = new Map<string, FactOf<'column'>>()
  let hasBegun = false
  const writeUntil = async (ends: readonly number[]): Promise<void> => {
    // The tasks have added the columns of all records that they have passed.
    const current = { ...removal, table: (await database.describe(removal.table.name)) ?? removal.table }
    const alterations = await Alterations.of(database, current.table.name)
    const mappings = new WeakMap<Shape, Mapping>()
    const mappingOf = ({ shape }: Change): Mapping =>
      entryOf(mappings, shape, () => {
        if (!isSameKey(keyOf(current, shape), key)) throw new Superseded()
        for (const field of fieldsOf(current, shape)) fields.set(JSON.stringify(field), field)
        const cleared = clearedColumns(current, shape, alterations)
        return new Mapping(removal.settings, current.table, shape, { cleared, encodings: encodingsOf(current, shape) })
      })
    for await (const changes of cursor.until(ends)) {
      const merged = new TableChanges(current.table, removal.settings.insertMode)
      for (const change of changes) {
        if (key.length === 0 && startsOver(change) && !isFirstOf(removal, change, hasBegun)) throw new Superseded()
        hasBegun ||= change.read !== undefined
        if (change.action !== 'truncate') merged.add(change, mappingOf(change))
      }
      for (const step of merged.steps()) await runStep(database, step, removal.settings, noCounts())
    }
  }
  await writeUntil(await removal.positions())
  await writeUntil(await removal.positions())
  await turns.alone(async () => {
    await writeUntil(await removal.fence())
    await memory.remove(memory.all('deferred', read.topic))
    await noteRows(database, removal.table.name, memory)
    turns.version++
    await database.commit()
  })
  if (key.length === 0) await settleColumns(removal, [...fields.values()], turns)
}

/** A truncate is the only record of its read, and records of other partitions may come before it. */
const isFirstOf = ({ read }: Removal, change: Change, hasBegun: boolean): boolean =>
  change.action === 'truncate' ? String(change.read?.range?.starts) === String(read.range.starts) : !hasBegun

/** Begins the transaction, with a table that has the key and no rows that are in the way. */
async function prepareTable(removal: Removal, key: readonly string[]): Promise<void> {
  const { database, memory, read, table } = removal
  const alterations = await Alterations.of(database, table.name)
  const rekey = (): Promise<void> => alterations.run(alterations.rekey(key), KEY_CHANGE, memory)
  const isOutdated = isKeyOutdated(removal, read.topic, key, alterations.primaryKey)
  // Rows that have the new key stay, together with the values of columns that the user has added.
  const failure = isOutdated && key.length > 0 ? await rekey().catch(unlessBrief) : undefined
  await database.query('BEGIN')
  if (key.length > 0 && failure === undefined) return
  const foreign = memory.foreignRows(read, database)
  if (foreign !== undefined) throw new TableError(`all its rows must be replaced, but ${foreign}`)
  await deleteAll(database, table, await guardedAmong(database, await referencesTo(database, table.name), memory))
  await confirmSole(removal)
  if (!isOutdated) return
  await noteRows(database, table.name, memory)
  await rekey()
  // MySQL commits before it alters a table.
  if (database.engine === 'mysql') await database.query('BEGIN')
}

function unlessBrief(error: unknown): TableError {
  if (error instanceof TableError && !error.isBrief) return error
  throw error
}

/** Returns the key of the rows since the read began, or undefined if there are none. */
export async function keyOfRead(removal: Removal): Promise<string[] | undefined> {
  let key: string[] | undefined
  for await (const changes of new TopicCursor(removal).until((await removal.history.bounds(removal.read.topic)).ends)) {
    for (const shape of new Set(changes.filter(isWrite).map((change) => change.shape))) {
      key ??= keyOf(removal, shape)
      if (!isSameKey(key, keyOf(removal, shape))) throw new Superseded()
    }
  }
  return key
}
