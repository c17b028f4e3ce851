import type { Position } from '../position.ts'
import type { Progress, TableEntry } from './entries.ts'
import { keyOrderOf } from './layout.ts'

/**
 * Returns the entries that agree with the stream's offset. If that offset lacks `newestTable`, it is new, or it was
 * written by Gregor 0.3 or by Debezium, which know nothing of the entries. Its own list of unread tables then counts.
 */
export function restoreEntries(stored: readonly TableEntry[], { snapshot, newestTable }: Position): TableEntry[] {
  if (newestTable !== undefined) return [...stored]
  if (snapshot && !snapshot.tables) return []
  const restarted = (entry: TableEntry): TableEntry =>
    entry.read ? { ...entry, read: { stage: 'rows', reason: entry.read.reason, rows: 0 } } : entry
  const entries = new Map(stored.map((entry) => [entry.oid, restarted(entry)]))
  for (const [index, oid] of (snapshot?.tables ?? []).entries()) {
    const key = index === 0 && !entries.has(oid) ? snapshot?.key : undefined
    const resumed = key && {
      isUnmarked: true,
      order: keyOrderOf(Object.keys(key)),
      cursor: { after: Object.values(key) }
    }
    const entry = entries.get(oid) ?? { oid, name: '' }
    const read: Progress = { stage: 'rows', isInitial: true, rows: 0, ...resumed }
    entries.set(oid, entry.stop?.isHeld ? entry : { ...entry, isNew: true, read })
  }
  return [...entries.values()]
}

/** Lists the unread tables in the form in which Gregor 0.3 would go on reading them. */
export function unreadOf(entries: Iterable<TableEntry>): Position['snapshot'] {
  const unread = [...entries].filter(({ read, stop }) => stop ?? read?.stage === 'rows')
  if (unread.length === 0) return undefined
  const { order, cursor } = unread[0]!.read ?? {}
  const names = order?.startsWith('[') && cursor?.after && !cursor.owed ? (JSON.parse(order) as string[]) : undefined
  return {
    tables: unread.map(({ oid }) => oid),
    key: names && Object.fromEntries(names.map((name, index) => [name, cursor!.after![index]!]))
  }
}
