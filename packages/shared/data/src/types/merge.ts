import { decimalSchema, type DecimalType, isTextDecimal, textDecimalSchema } from './decimal.ts'
import { unknownType } from './inference.ts'
import { decimalTypeOf, isGroup, logicalOf } from './logical.ts'
import type { Field, Schema, StructSchema } from './schema.ts'
import { isInstant } from './times.ts'

const integers = ['int8', 'int16', 'int32', 'int64']
const fitInDouble = new Set(['int8', 'int16', 'int32', 'float32', 'float64'])

/**
 * Returns the newer schema, widened so that it also holds all values of the older one. A removed field is kept as an
 * optional field. A field gets the type `conflict` if its old and new types cannot be merged.
 */
export function mergeSchemas(older: Schema, newer: Schema, conflict: Schema): Schema {
  const merge = (a: Schema, b: Schema): Schema => mergeSchemas(a, b, conflict)
  const optional = older.optional || newer.optional
  if (older.name === unknownType.name) return nullable(newer)
  if (newer.name === unknownType.name) return { ...nullable(older), default: null }
  const logicals = [logicalOf(older), logicalOf(newer)]
  const [a, b] = logicals.map(decimalTypeOf)
  const decimal = a && b && widerDecimal(a, b)
  if (logicals.some((logical) => logical?.kind === 'json')) return { ...conflict, optional }
  if (isTextDecimal(older) && isTextDecimal(newer)) return { ...newer, ...textDecimalSchema(decimal, optional) }
  if (isTextDecimal(older) || isTextDecimal(newer)) return { ...conflict, optional }
  if (decimal !== undefined) return decimalSchema(decimal, optional)
  if (isGroup(older) && isGroup(newer)) return { ...newer, optional, fields: mergeFields(older, newer, merge) }
  if (older.type === 'array' && newer.type === 'array')
    return { ...newer, optional, items: merge(older.items, newer.items) }
  if (older.type === 'map' && newer.type === 'map')
    return { ...newer, optional, keys: merge(older.keys, newer.keys), values: merge(older.values, newer.values) }
  const isSameType = older.type === newer.type && older.name === newer.name && isGroup(older) === isGroup(newer)
  if (isSameType && logicals[0]?.kind === logicals[1]?.kind && isInstant(older) === isInstant(newer))
    return { ...newer, optional }
  if (logicals.every((logical) => logical === undefined)) {
    const widths = [integers.indexOf(older.type), integers.indexOf(newer.type)] as const
    if (Math.min(...widths) >= 0) return { ...(widths[0] > widths[1] ? older : newer), optional }
    if (fitInDouble.has(older.type) && fitInDouble.has(newer.type)) return { type: 'float64', optional }
  }
  return { ...(older.type === 'string' && newer.type === 'string' ? { type: 'string' } : conflict), optional }
}

function widerDecimal(a: DecimalType, b: DecimalType): DecimalType {
  const scale = Math.max(a.scale, b.scale)
  return { precision: Math.max(a.precision - a.scale, b.precision - b.scale) + scale, scale }
}

function mergeFields(older: StructSchema, newer: StructSchema, merge: (a: Schema, b: Schema) => Schema): Field[] {
  const remaining = new Map(older.fields.map(({ name, schema }) => [name, schema]))
  const fields = newer.fields.map(({ name, schema }) => {
    const before = remaining.get(name)
    remaining.delete(name)
    return { name, schema: before === undefined ? nullable(schema) : merge(before, schema) }
  })
  // Clear the default of a removed field. Newer records lack the field, and must not be given its default value.
  const removed = Array.from(remaining, ([name, schema]) => ({ name, schema: { ...nullable(schema), default: null } }))
  return [...fields, ...removed]
}

const nullable = (schema: Schema): Schema => ({ ...schema, optional: true })
