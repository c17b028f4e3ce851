import { type Member, parseType, typeText } from '../engine/types.ts'
import { withUniqueNames } from './columns.ts'
import type { FieldMapping, TableDefinition } from './table.ts'

/**
 * Returns the table that `latest(topic)` reads. If the values are Debezium change events, its columns are those of the
 * changed row, and a delete event counts as a tombstone.
 */
export function latestOf(table: TableDefinition): TableDefinition {
  const found = table.wholeValue === undefined && table.envelope === undefined ? findRow(table) : undefined
  if (found === undefined) return { ...table, isCompacted: true }
  const { envelope, members } = found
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

/** Kafka Connect's JSON converter may wrap the event in an object with `schema` and `payload`. */
function findRow({ columns }: TableDefinition): { envelope: string[]; members: readonly Member[] } | undefined {
  const outer = columns.map(({ name, type }) => ({ name, type: parseType(type) }))
  const payload = outer.some(({ name }) => name === 'schema') ? membersOf(outer, 'payload') : undefined
  const event = payload ?? outer
  const has = (wanted: string): boolean => event.some(({ name }) => name === wanted)
  const members = has('op') && (has('before') || has('source')) ? membersOf(event, 'after') : undefined
  return members && { envelope: payload ? ['payload', 'after'] : ['after'], members }
}

function membersOf(members: readonly Member[], wanted: string): readonly Member[] | undefined {
  const type = members.find(({ name }) => name === wanted)?.type
  return type?.kind === 'struct' ? type.members : undefined
}
