import { parseType, type SqlType, typeText } from '../../engine/types.ts'
import type { ValueColumns } from '../columns.ts'
import type { FieldMapping, TableDefinition } from '../table.ts'
import type { Declaration } from './declaration.ts'

/**
 * Returns the table that a declaration describes. `registered` are the columns of the topic's newest schema, which knows
 * the earlier names, the numbers and the defaults of the fields.
 */
export function declaredTable(
  { columns, envelope, ...options }: Declaration,
  { fields, message }: Partial<ValueColumns> = {}
): Omit<TableDefinition, 'topic' | 'isCompacted'> {
  const row = typeText({ kind: 'struct', members: columns.map(({ name, type }) => ({ name, type: parseType(type) })) })
  const event = { before: row, after: row, source: 'JSON', op: 'VARCHAR', ts_ms: 'BIGINT' }
  const own = envelope ? Object.entries(event).map(([name, type]) => ({ name, type })) : columns
  const type = { kind: 'struct', members: own.map(({ name, type }) => ({ name, type: parseType(type) })) } as const
  return {
    columns: own,
    schemas: 'registry',
    isDeclared: true,
    ...(envelope && { isChangeLog: true }),
    ...(fields && { fields: fields.map((field) => ({ ...field, path: declaredPath(type, field.path, fields) })) }),
    ...(message && { message }),
    ...options
  }
}

/** Spells a path of the schema as the declaration does, unless another field of the schema has that spelling. */
function declaredPath(type: SqlType, path: readonly string[], fields: readonly FieldMapping[]): readonly string[] {
  const [first, ...rest] = path
  if (first === undefined || type.kind === 'scalar') return path
  if (type.kind !== 'struct') return declaredPath(type.kind === 'list' ? type.element : type.value, path, fields)
  const member = type.members.find(({ name }) => name.toLowerCase() === first.toLowerCase())
  const isTaken = fields.some(({ path, names }) => path.length === 1 && path[0] !== first && names[0] === member?.name)
  if (member === undefined || (isTaken && member.name !== first)) return path
  const inner = fields.filter(({ path }) => path[0] === first).map((field) => ({ ...field, path: field.path.slice(1) }))
  return [member.name, ...declaredPath(member.type, rest, inner)]
}
