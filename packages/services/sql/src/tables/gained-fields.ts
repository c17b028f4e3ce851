/** Extends columns that come from schemas by the fields of other schemas that the topic's records turn out to have. */
import type { Schema } from '@gregor/data'
import { type Member, type SqlType, typeText } from '../engine/types.ts'
import { columnsOf, withUniqueNames } from './columns.ts'
import { rowTypeOf } from './decode/row-resolver.ts'
import { changesIn, widerType, withFieldType } from './schema-changes.ts'
import { type FieldMapping, mappingOf, type Reads, type TableDefinition } from './table.ts'

type Path = readonly string[]

export interface Gain {
  /** Says which of the new fields are needed. */
  readonly isWanted: Reads
  /** Whether the schema came after those of the table. Only then do its defaults apply to the other records. */
  readonly isNewer: boolean
}

const startsWith = (path: Path, start: Path): boolean => start.every((name, at) => path[at] === name)

/** Returns the same table if the schema has no wanted field that the table lacks. New fields come last. */
export function withFieldsOf(table: TableDefinition, writer: Schema, { isWanted, isNewer }: Gain): TableDefinition {
  const other = { topic: table.topic, isCompacted: false, fields: [], ...columnsOf([writer], table.schemas) }
  const [ours, theirs] = [rowTypeOf(table), rowTypeOf(other)]
  if (other.wholeValue !== table.wholeValue) return table
  const fields = [...(table.fields ?? [])]
  const gained: Path[] = []

  /** Follows the rules by which records are resolved. */
  function isSameField(ownPath: Path, otherPath: Path): boolean {
    const [own, written] = [mappingOf(table, ownPath), mappingOf(other, otherPath)]
    const isNumbered = own?.number !== undefined && (own.message ?? table.message) === writer.name
    if (isNumbered && own.number === written?.number) return true
    const names = own?.names ?? ownPath.slice(-1)
    return (written?.names ?? otherPath.slice(-1)).some((name) => names.includes(name))
  }

  function adopt(from: Path, to: Path): void {
    gained.push(to)
    const mappings = other.fields.filter(({ path }) => startsWith(path, from))
    if (from.at(-1) !== to.at(-1) && mappingOf(other, from) === undefined)
      mappings.push({ path: from, names: from.slice(-1) })
    for (const { path, default: json, ...mapping } of mappings)
      fields.push({
        ...mapping,
        path: [...to, ...path.slice(from.length)],
        ...(isNewer && json !== undefined && { default: json }),
        ...(mapping.number !== undefined && { message: other.message })
      } satisfies FieldMapping)
  }

  function extended(own: SqlType, written: SqlType, ownPath: Path, otherPath: Path): SqlType {
    if (own.kind === 'list' && written.kind === 'list')
      return { ...own, element: extended(own.element, written.element, ownPath, otherPath) }
    if (own.kind === 'map' && written.kind === 'map')
      return { ...own, value: extended(own.value, written.value, ownPath, otherPath) }
    if (own.kind !== 'struct' || written.kind !== 'struct') return own
    const members: Member[] = [...own.members]
    for (const member of written.members) {
      const from = [...otherPath, member.name]
      const at = own.members.findIndex(({ name }) => isSameField([...ownPath, name], from))
      const { name } = members[at] ?? withUniqueNames([...members, member], ownPath.length === 0).at(-1)!
      const to = [...ownPath, name]
      if (at >= 0) members[at] = { name, type: extended(members[at]!.type, member.type, to, from) }
      else if (isWanted(to)) {
        members.push({ name, type: member.type })
        adopt(from, to)
      }
    }
    return { ...own, members }
  }

  const row = extended(ours.type, theirs.type, ours.path, theirs.path)
  if (gained.length === 0) return table
  const members = row.kind === 'struct' && !table.wholeValue ? row.members : [{ name: ours.path[0]!, type: row }]
  const known = table.knownSchemas
  return {
    ...table,
    columns: members.map(({ name, type }) => ({ name, type: typeText(type) })),
    fields,
    // Other producers may go on writing without these fields.
    ...(known && { knownSchemas: { ...known, lacking: [...known.lacking, ...gained] } })
  }
}

/** Returns the table with room for the larger numbers and finer times of a schema. */
export const withTypesOf = (table: TableDefinition, writer: Schema): TableDefinition =>
  changesIn(writer, table).reduce((wider, { path, columnType, writtenType }) => {
    const type = writtenType && widerType(columnType, writtenType)
    return type && type !== columnType ? withFieldType(wider, path, type) : wider
  }, table)

/** Whether a table has gained a field that has a value even in the records that lack it. */
export function gainsDefault(before: TableDefinition, after: TableDefinition): boolean {
  const isGained = (path: Path, { knownSchemas }: TableDefinition): boolean =>
    knownSchemas?.lacking.some((lacking) => lacking.length === path.length && startsWith(path, lacking)) === true
  return (after.fields ?? []).some(
    ({ path, default: json }) => json !== undefined && isGained(path, after) && mappingOf(before, path) === undefined
  )
}
