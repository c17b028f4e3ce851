import type { ValueType } from '@gregor/schemas/engine'
import type { Column } from '../engine/database.ts'
import { parseType, type SqlType } from '../engine/types.ts'
import { columnsOf, type ValueColumns } from './columns.ts'

/** Types that are not listed here, such as UUID, INTERVAL and ENUM, are printed as strings. */
const kinds = [
  [/^BOOLEAN$/, 'boolean'],
  [/^(?:U?TINYINT|U?SMALLINT|INTEGER)$/, 'int32'],
  [/^(?:UINTEGER|BIGINT)$/, 'int64'],
  [/^UBIGINT$/, 'uint64'],
  [/^HUGEINT$/, 'int128'],
  [/^FLOAT$/, 'float'],
  [/^DOUBLE$/, 'double'],
  [/^BLOB$/, 'bytes'],
  [/^DATE$/, 'date'],
  [/^TIME$/, 'time'],
  [/^TIMESTAMP/, 'timestamp'],
  [/^(?:JSON|UHUGEINT|BIGNUM|VARIANT|"?NULL"?)$|^UNION\(/, 'any']
] as const

/** Returns the column definitions for reading a continuous query's result in the form that `jsonObjectOf` prints. */
export function declaredColumns(columns: readonly Column[]): ValueColumns {
  const members = columns.map(({ name, type }) => ({ name, type: parseType(type) }))
  return columnsOf(valueTypeOf({ kind: 'struct', members }))
}

function valueTypeOf(type: SqlType): ValueType {
  if (type.kind === 'list') return { kind: 'list', element: valueTypeOf(type.element) }
  if (type.kind === 'map') return { kind: 'map', element: valueTypeOf(type.value) }
  if (type.kind === 'struct') {
    const fields = type.members.map(({ name, type }) => ({ name, type: valueTypeOf(type) }))
    return fields[0]?.name === '' ? { kind: 'any' } : { kind: 'record', fields }
  }
  const [, precision, scale] = /^DECIMAL\((\d+), ?(\d+)\)$/.exec(type.name) ?? []
  if (precision !== undefined) return { kind: 'decimal', precision: Number(precision), scale: Number(scale) }
  return { kind: kinds.find(([pattern]) => pattern.test(type.name))?.[1] ?? 'string' }
}
