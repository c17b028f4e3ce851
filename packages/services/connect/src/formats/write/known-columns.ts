import {
  decimalSchema,
  decimalTypeOf,
  isGroup,
  isTime,
  logicalOf,
  mergeSchemas,
  type Schema,
  unknownType
} from '@gregor/data'
import { storageOf } from './columns.ts'

const text: Schema = { type: 'string', optional: true }
const integerDigits: Partial<Record<Schema['type'], number>> = { int8: 3, int16: 5, int32: 10, int64: 19 }

export const isUnknown = (schema: Schema): boolean => schema.name === unknownType.name

/**
 * Gives a file the columns of the earlier files, in their order and before its own, because a query over many files
 * fails at one that lacks a column. A column that has only nulls gets its earlier type. Returns `schema` itself if
 * nothing changes.
 */
export function padded(schema: Schema, known: Schema | undefined): Schema {
  if (known === undefined) return schema
  if (isUnknown(schema)) return known
  if (schema.type === 'array' && known.type === 'array') {
    const items = padded(schema.items, known.items)
    return items === schema.items ? schema : { ...schema, items }
  }
  if (schema.type === 'map' && known.type === 'map') {
    const values = padded(schema.values, known.values)
    return values === schema.values ? schema : { ...schema, values }
  }
  if (!isGroup(schema) || !isGroup(known)) return schema
  const own = new Map(schema.fields.map((field) => [field.name, field]))
  const fields = known.fields.map((earlier) => {
    const field = own.get(earlier.name)
    own.delete(earlier.name)
    return field === undefined ? earlier : { ...field, schema: padded(field.schema, earlier.schema) }
  })
  fields.push(...own.values())
  const isSame = fields.every((it, at) => it.name === schema.fields[at]?.name && it.schema === schema.fields[at].schema)
  return isSame ? schema : { ...schema, fields }
}

/**
 * Returns the columns to which the values of the earlier files and of this one can be converted without loss. The
 * result is plain data. `onDifference` is called for each column that is stored with another type than before.
 */
export function widened(known: Schema | undefined, schema: Schema, onDifference = (): void => {}): Schema {
  const optional = true
  const inner = (a: Schema | undefined, b: Schema): Schema => widened(a, b, onDifference)
  if (known !== undefined && (isUnknown(known) || isUnknown(schema)) && isUnknown(known) !== isUnknown(schema)) {
    onDifference()
    return isUnknown(known) ? inner(undefined, schema) : known
  }
  if (schema.type === 'array' && (known === undefined || known.type === 'array'))
    return { type: 'array', optional, items: inner(known?.items, schema.items) }
  if (schema.type === 'map' && (known === undefined || known.type === 'map'))
    return { type: 'map', optional, keys: inner(known?.keys, schema.keys), values: inner(known?.values, schema.values) }
  const { name, parameters } = schema
  const head = { optional, ...(name !== undefined && { name }), ...(parameters !== undefined && { parameters }) }
  if (schema.type === 'struct' && (known === undefined || (isGroup(known) && isGroup(schema)))) {
    const fields = new Map(known?.fields.map((field) => [field.name, field.schema]))
    for (const field of schema.fields) fields.set(field.name, inner(fields.get(field.name), field.schema))
    return { type: 'struct', ...head, fields: Array.from(fields, ([key, type]) => ({ name: key, schema: type })) }
  }
  if (known === undefined) return { type: schema.type, ...head } as Schema
  if (storedType(known) === storedType(schema)) return known
  onDifference()
  return inner(undefined, wider(known, schema))
}

function storedType(schema: Schema): string {
  if (isGroup(schema) || schema.type === 'array' || schema.type === 'map') return schema.type
  const { stored } = storageOf(schema)
  const logical = logicalOf(stored)
  if (isTime(logical)) return `${logical.kind} ${logical.nanos} ${logical.isInstant}`
  return logical?.kind === 'decimal' ? JSON.stringify(decimalTypeOf(logical)) : stored.type.replace(/8|16/, '32')
}

function wider(a: Schema, b: Schema): Schema {
  const [first, second] = [a, b].map((schema) => logicalOf(storageOf(schema).stored))
  if (isTime(first) && isTime(second) && first.kind === second.kind && first.isInstant === second.isInstant)
    return first.nanos < second.nanos ? a : b
  if (first?.kind !== 'decimal' && second?.kind !== 'decimal') return mergeSchemas(a, b, text)
  return mergeSchemas(asDecimal(a), asDecimal(b), text)
}

function asDecimal(schema: Schema): Schema {
  const [logical, precision] = [logicalOf(schema), integerDigits[schema.type]]
  const type = logical === undefined && precision !== undefined ? { precision, scale: 0 } : decimalTypeOf(logical)
  return type === undefined ? schema : decimalSchema(type, true)
}
