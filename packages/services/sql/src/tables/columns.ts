import type { ValueType } from '@gregor/schemas/engine'
import { type Member, scalar, type SqlType, typeText } from '../engine/types.ts'
import { type Encoding, type FieldMapping, metadataColumns, type TableDefinition } from './table.ts'

export const DECIMAL_DIGITS_MAX = 38
/** A value that is nested more deeply is read as JSON. */
export const DEPTH_MAX = 16
/** The name of the only column if the values are not objects. */
const VALUE_COLUMN = 'value'

const scalarTypes = {
  boolean: 'BOOLEAN',
  int32: 'INTEGER',
  int64: 'BIGINT',
  uint64: 'UBIGINT',
  int128: 'HUGEINT',
  float: 'FLOAT',
  double: 'DOUBLE',
  string: 'VARCHAR',
  bytes: 'BLOB',
  date: 'DATE',
  time: 'TIME',
  timestamp: 'TIMESTAMP',
  any: 'JSON'
}

export type EncodedType = ValueType & { readonly encoding?: Encoding }

export type ValueColumns = Pick<TableDefinition, 'columns' | 'fields' | 'wholeValue'>

export const textColumns: ValueColumns = { columns: [{ name: VALUE_COLUMN, type: 'VARCHAR' }], wholeValue: 'text' }

export function columnsOf(value: ValueType): ValueColumns {
  const fields: FieldMapping[] = []
  const isObject = value.kind === 'record' && value.fields.length > 0
  const type = sqlTypeOf(value, isObject ? [] : [VALUE_COLUMN], fields)
  const members = type.kind === 'struct' ? type.members : [{ name: VALUE_COLUMN, type }]
  return {
    columns: members.map(({ name, type }) => ({ name, type: typeText(type) })),
    ...(isObject ? {} : { wholeValue: 'json' }),
    ...(fields.length > 0 ? { fields } : {})
  }
}

function sqlTypeOf(value: ValueType, path: readonly string[], mappings: FieldMapping[]): SqlType {
  switch (value.kind) {
    case 'decimal':
      // Fall back to JSON above the maximum DECIMAL precision, because no numeric type can hold that many digits
      // exactly.
      return scalar(value.precision <= DECIMAL_DIGITS_MAX ? `DECIMAL(${value.precision},${value.scale})` : 'JSON')
    case 'list':
      return { kind: 'list', element: sqlTypeOf(value.element, path, mappings) }
    case 'map':
      return { kind: 'map', key: scalar('VARCHAR'), value: sqlTypeOf(value.element, path, mappings) }
    case 'record': {
      const members = withUniqueNames(value.fields, path.length === 0).map(({ item: field, name }): Member => {
        const names = [field.name, ...(field.aliases ?? [])]
        const fallback =
          field.default === undefined || field.default === 'null' ? undefined : { default: field.default }
        const encoding = encodingOf(field.type)
        if (name !== field.name || names.length > 1 || fallback || encoding)
          mappings.push({ path: [...path, name], names, ...fallback, ...(encoding && { encoding }) })
        return { name, type: sqlTypeOf(field.type, [...path, name], mappings) }
      })
      return members.length > 0 ? { kind: 'struct', members } : scalar('JSON')
    }
    default:
      return scalar(scalarTypes[value.kind])
  }
}

const encodingOf = (type: EncodedType): Encoding | undefined =>
  type.kind === 'list' || type.kind === 'map' ? encodingOf(type.element) : type.encoding

/** SQL names ignore case. A field whose name is already taken gets a suffix such as `_1`. */
export function withUniqueNames<Item extends { readonly name: string }>(
  items: readonly Item[],
  areColumns: boolean
): { readonly item: Item; readonly name: string }[] {
  const taken = new Set(areColumns ? metadataColumns.map(({ name }) => name) : [])
  const original = new Set(items.map(({ name }) => name.toLowerCase()))
  return items.map((item) => {
    const base = item.name.replaceAll(/[\p{Control}\p{Surrogate}]/gu, '_') || '_'
    const isFree = (name: string): boolean =>
      !taken.has(name.toLowerCase()) && (name === item.name || !original.has(name.toLowerCase()))
    let name = base
    for (let suffix = 1; !isFree(name); suffix++) name = `${base}_${suffix}`
    taken.add(name.toLowerCase())
    return { item, name }
  })
}
