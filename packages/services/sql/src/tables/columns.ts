import {
  anySchema,
  decimalTypeOf,
  isGroup,
  isTime,
  jsonOf,
  logicalOf,
  mergeSchemas,
  PRECISION_MAX,
  type Schema
} from '@gregor/data'
import type { Column } from '../engine/database.ts'
import { type Member, parseType, scalar, type SqlType, typeText } from '../engine/types.ts'
import { schemaOfColumn } from './column-schema.ts'
import { unitNameOf } from './decode/times.ts'
import { fieldId, type NanoFields } from './nano-fields.ts'
import { type FieldMapping, metadataColumns, type TableDefinition } from './table.ts'

/** A value that is nested more deeply is read as JSON. */
export const DEPTH_MAX = 16
/** A struct that is used in several places is expanded in each, so a short schema can describe a huge tree. */
const STRUCTS_MAX = 10_000
/** The name of the only column if the values are not objects. */
export const VALUE_COLUMN = 'value'

const scalarTypes = {
  boolean: 'BOOLEAN',
  int8: 'INTEGER',
  int16: 'INTEGER',
  int32: 'INTEGER',
  int64: 'BIGINT',
  uint64: 'UBIGINT',
  int128: 'HUGEINT',
  float32: 'FLOAT',
  float64: 'DOUBLE',
  string: 'VARCHAR',
  bytes: 'BLOB',
  date: 'DATE',
  time: 'TIME',
  timestamp: 'TIMESTAMP',
  json: 'JSON'
}

export type ValueColumns = Pick<
  TableDefinition,
  'columns' | 'fields' | 'wholeValue' | 'schemas' | 'message' | 'inferred'
>

export const textColumns: ValueColumns = { columns: [{ name: VALUE_COLUMN, type: 'VARCHAR' }], wholeValue: 'text' }

/** Returns the column definitions for reading a continuous query's result in the form that `jsonObjectOf` prints. */
export function declaredColumns(columns: readonly Column[]): ValueColumns {
  const members = columns.map(({ name, type }) => ({ name, type: parseType(type) }))
  const read = columnsOf([schemaOfColumn({ kind: 'struct', members })])
  const marked = read.columns.map((column, index) =>
    columns[index]?.isTrimmed ? { ...column, isTrimmed: true } : column
  )
  return { ...read, columns: marked }
}

/**
 * Returns columns that hold the values of all these schemas, in the order in which the fields first occur. `nanoFields`
 * names the fields whose text is known to have nanoseconds.
 */
export function columnsOf(
  versions: readonly Schema[],
  schemas?: TableDefinition['schemas'],
  nanoFields?: NanoFields
): ValueColumns {
  const root = versions.map(asTree).reduce((merged, next) => mergeSchemas(next, merged, anySchema))
  const fields: FieldMapping[] = []

  function sqlTypeOf(schema: Schema, path: readonly string[], source: readonly string[]): SqlType {
    const logical = logicalOf(schema)
    if (logical?.kind === 'decimal') {
      const { precision = Infinity, scale = -1 } = decimalTypeOf(logical) ?? {}
      if (precision <= PRECISION_MAX && scale >= 0) return scalar(`DECIMAL(${precision},${scale})`)
      // No numeric type can hold all such numbers exactly.
      return scalar(schemas === 'connect' && schema.type === 'string' && precision === Infinity ? 'DOUBLE' : 'JSON')
    }
    if (isTime(logical) && logical.kind !== 'date') {
      // TIMESTAMP_NS has the range of a 64-bit count. Text and Protobuf's Timestamp can have any year.
      const isCounted = logical.nanos === 1n && (logical.kind === 'time' || schema.type === 'int64')
      const isSampled = schema.type === 'string' && nanoFields?.has(fieldId(source))
      if (isCounted || isSampled) return scalar(`${scalarTypes[logical.kind]}_NS`)
    }
    if (logical !== undefined) return scalar(scalarTypes[logical.kind])
    if (schema.type === 'array') return { kind: 'list', element: sqlTypeOf(schema.items, path, source) }
    if (schema.type === 'map')
      return { kind: 'map', key: scalar('VARCHAR'), value: sqlTypeOf(schema.values, path, source) }
    if (schema.type !== 'struct') return scalar(scalarTypes[schema.type])
    const members = withUniqueNames(schema.fields, path.length === 0).map(({ item: field, name }): Member => {
      const names = [field.name, ...(field.aliases ?? [])]
      const fallback = (field.default ?? 'null') as string
      const encoding = schemas && encodingOf(field.schema)
      const extras = {
        ...(fallback !== 'null' && { default: fallback }),
        ...(field.number !== undefined && { number: field.number }),
        ...(encoding && { encoding })
      }
      if (name !== field.name || names.length > 1 || Object.keys(extras).length > 0)
        fields.push({ path: [...path, name], names, ...extras })
      return { name, type: sqlTypeOf(field.schema, [...path, name], [...source, field.name]) }
    })
    return { kind: 'struct', members }
  }

  const type = sqlTypeOf(root, isGroup(root) ? [] : [VALUE_COLUMN], [])
  const members = type.kind === 'struct' ? type.members : [{ name: VALUE_COLUMN, type }]
  return {
    columns: members.map(({ name, type }) => ({ name, type: typeText(type) })),
    ...(type.kind !== 'struct' && { wholeValue: 'json' }),
    ...(fields.length > 0 && { fields }),
    ...(schemas && { schemas }),
    ...(root.name !== undefined && fields.some(({ number }) => number !== undefined) && { message: root.name })
  }
}

/**
 * Replaces what no column can describe with JSON: unions, empty or recursive structs, and what exceeds the limits. The
 * default of each field is replaced with its JSON text.
 */
function asTree(root: Schema): Schema {
  let structsLeft = STRUCTS_MAX
  function expand(schema: Schema, outer: readonly unknown[]): Schema {
    if (schema.type === 'array') return { ...schema, items: expand(schema.items, outer) }
    if (schema.type === 'map') return { ...schema, values: expand(schema.values, outer) }
    if (schema.type !== 'struct' || logicalOf(schema) !== undefined) return schema
    const { fields, isUnion } = schema
    if (isUnion || fields.length === 0 || outer.includes(fields) || outer.length >= DEPTH_MAX || structsLeft-- <= 0)
      return anySchema
    const expanded = fields.map((field) => ({
      ...field,
      schema: expand(field.schema, [...outer, fields]),
      default: jsonOf(field.schema, field.default ?? null)
    }))
    return { ...schema, fields: expanded }
  }
  return expand(root, [])
}

function encodingOf(schema: Schema): FieldMapping['encoding'] {
  if (schema.type === 'array') return encodingOf(schema.items)
  if (schema.type === 'map') return encodingOf(schema.values)
  const logical = logicalOf(schema)
  if (logical?.kind === 'decimal') return schema.type === 'string' ? 'text' : 'unscaled'
  return isTime(logical) && schema.type.startsWith('int') ? unitNameOf(logical) : undefined
}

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
