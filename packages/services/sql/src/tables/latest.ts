import { type Member, parseType, typeText } from '../engine/types.ts'
import { withUniqueNames } from './columns.ts'
import { type FieldMapping, mappingOf, type TableDefinition } from './table.ts'

/** Returns the table that a query reads by `topic`, `latest(topic)` or `history(topic)`. */
export const tableAs = (table: TableDefinition, mode: 'latest' | 'history' | undefined): TableDefinition =>
  mode === 'latest' || (mode === undefined && table.isChangeLog === true) ? latestOf(table) : table

/**
 * Returns the table that `latest(topic)` reads. If the values are Debezium change events, its columns are those of the
 * changed row, and a delete event counts as a tombstone.
 */
export function latestOf(table: TableDefinition): TableDefinition {
  const found = table.wholeValue === undefined && table.envelope === undefined ? findRow(table) : undefined
  if (found === undefined) return { ...table, isCompacted: true }
  const { envelope, members } = found
  if (members === undefined)
    return {
      ...table,
      isCompacted: true,
      columns: [{ name: 'after', type: 'JSON' }],
      wholeValue: 'json',
      envelope,
      fields: [{ path: ['after'], names: ['after'], guess: 'no-value' }]
    }
  const inner = (table.fields ?? [])
    .filter(({ path }) => path.length > envelope.length && envelope.every((name, index) => path[index] === name))
    .map((field) => ({ ...field, path: field.path.slice(envelope.length) }))
  // A member's name may collide with the name of a metadata column.
  const named = withUniqueNames(members, true)
  const fields = named.flatMap(({ item, name }): FieldMapping[] => {
    const own = inner
      .filter(({ path }) => path[0] === item.name)
      .map((field) => ({ ...field, path: field.path.with(0, name) }))
    const needsMapping = name !== item.name && !own.some(({ path }) => path.length === 1)
    return needsMapping ? [{ path: [name], names: [item.name] }, ...own] : own
  })
  const columns = named.map(({ item, name }) => ({ name, type: typeText(item.type) }))
  return { ...table, isCompacted: true, columns, envelope, fields }
}

interface Row {
  readonly envelope: readonly string[]
  /** Undefined if no event has shown a row yet. */
  readonly members: readonly Member[] | undefined
}

/** Kafka Connect's JSON converter may wrap the event in an object with `schema` and `payload`. */
function findRow(table: TableDefinition): Row | undefined {
  const outer = table.columns.map(({ name, type }) => ({ name, type: parseType(type) }))
  const payload = outer.some(({ name }) => name === 'schema') ? membersOf(outer, 'payload') : undefined
  const event = payload ?? outer
  const has = (wanted: string): boolean => event.some(({ name }) => name === wanted)
  if (!has('op') || !(has('before') || has('source'))) return undefined
  const envelope = payload ? ['payload', 'after'] : ['after']
  const members = membersOf(event, 'after')
  // Retention or compaction may have left only delete events.
  return members || mappingOf(table, envelope)?.guess === 'no-value' ? { envelope, members } : undefined
}

function membersOf(members: readonly Member[], wanted: string): readonly Member[] | undefined {
  const type = members.find(({ name }) => name === wanted)?.type
  return type?.kind === 'struct' ? type.members : undefined
}
