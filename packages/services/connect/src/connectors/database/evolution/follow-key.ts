import { TableError } from '../../../kit/index.ts'
import { type Table, tableText } from '../database.ts'
import { columnIndex } from '../rows/mapping.ts'
import type { Shape } from '../rows/shapes.ts'
import { foldName } from '../rows/table-names.ts'
import { hasRows } from '../table-memory.ts'
import { Alterations } from './alterations.ts'
import type { Evolving } from './follow-columns.ts'

export const KEY_CHANGE = 'the primary key has changed in the source'

/** Returns the names of the key's columns. */
export function keyOf(
  { settings, table }: Pick<Evolving, 'settings' | 'table'>,
  { fields, keyCount }: Shape
): string[] {
  const names = fields.slice(0, keyCount).map(({ name }) => foldName(name, settings))
  return names.map((name) => table.columns[columnIndex(table.columns, name)]?.name ?? name)
}

export const isSameKey = (a: readonly string[], b: readonly string[]): boolean =>
  a.length === b.length && a.every((name) => b.includes(name))

const isUnique = (table: Table, key: readonly string[]): boolean =>
  table.uniqueKeys.some((names) => isSameKey(names, key))

/** Returns whether the table's primary key, or its lack of one, stems from a key that the topic no longer has. */
export function isKeyOutdated(
  { table, memory }: Evolving,
  topic: string,
  key: readonly string[],
  primaryKey: readonly string[]
): boolean {
  if (isSameKey(primaryKey, key)) return false
  const others = memory.all('key', topic).filter(({ names }) => !isSameKey(names, key))
  return others.some(({ names }) => isSameKey(names, primaryKey) && (names.length > 0 || !isUnique(table, key)))
}

/** Makes sure that rows with this shape's key can be written, unless they must wait for the end of a read. */
export async function followKey(evolving: Evolving, shape: Shape): Promise<'unchanged' | 'altered' | 'deferred'> {
  const { database, settings, table, memory } = evolving
  const { topic } = shape
  const key = keyOf(evolving, shape)
  if (settings.keyMode === 'none') return 'unchanged'
  await memory.add([{ kind: 'key', topic, names: key }])
  if (settings.insertMode !== 'upsert') return 'unchanged'
  const alterations = memory.all('key', topic).length > 1 ? await Alterations.of(database, table.name) : undefined
  if (alterations === undefined || !isKeyOutdated(evolving, topic, key, alterations.primaryKey)) {
    // Without a unique index on the key, MySQL would insert a second row instead of updating the existing one.
    if (key.length === 0 || isUnique(table, key)) return 'unchanged'
    const columns = key.map((name) => database.quote(name)).join(', ')
    throw new TableError(
      `Upserts need a primary key or unique index on ${tableText(table.name)} (${key.join(', ')}). Run: ALTER TABLE ${database.quote(table.name.schema, table.name.table)} ADD UNIQUE (${columns})`
    )
  }
  if (!settings.canEvolve || memory.isShared(topic)) throw alterations.refusal(alterations.rekey(key), KEY_CHANGE)
  // Other partitions may still have records with the old key, and the rows may not have the new key's values yet.
  if (memory.isDurable && memory.isRead(topic) && (await hasRows(database, table.name))) return 'deferred'
  await alterations.run(alterations.rekey(key), KEY_CHANGE, memory)
  return 'altered'
}
