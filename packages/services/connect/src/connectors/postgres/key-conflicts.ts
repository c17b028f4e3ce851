import type { Config } from '../../kit/index.ts'
import type { Table } from './catalog.ts'
import { abridged } from './publication.ts'
import { fullName, topicOf } from './settings.ts'

/**
 * Returns a message for each case in which two rows can map to the same topic and key. A sink would keep only one of
 * those rows.
 */
export function keyConflicts(config: Config, tables: readonly Table[]): string[] {
  const deferrable = tables.filter(({ hasDeferrableKey }) => hasDeferrableKey).map(fullName)
  const nullable = tables.filter(({ hasNullableKey }) => hasNullableKey).map(fullName)
  const counts = new Map<string, number>()
  for (const topic of tables.map((table) => topicOf(config, table))) counts.set(topic, (counts.get(topic) ?? 0) + 1)
  const sharing = tables.filter((table) => counts.get(topicOf(config, table))! > 1).map(fullName)
  const conflicts: string[] = []
  if (deferrable.length > 0)
    conflicts.push(
      `The primary key of ${abridged(deferrable)} is DEFERRABLE. If a transaction moves a key from one row to another, sinks and compaction lose a row. Make the key NOT DEFERRABLE.`
    )
  if (nullable.length > 0)
    conflicts.push(
      `The key of ${abridged(nullable)} comes from a unique index that may contain NULL. Rows with NULL there share a key, so sinks and compaction keep only one of them. Add a primary key.`
    )
  if (sharing.length > 0)
    conflicts.push(
      `The tables ${abridged(sharing)} share a topic, because special characters in topic names become "_". Sinks and compaction would mix their rows. Read them with connectors that have different topic prefixes.`
    )
  return conflicts
}
