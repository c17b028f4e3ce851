import {
  type DecimalType,
  type Field,
  isInstant,
  isTextDecimal,
  type Schema,
  type StructSchema,
  textDecimalOf,
  textDecimalSchema,
  unscaledBytes,
  unscaledOf,
  type Value
} from '@gregor/data'
import { decimalOf, decimalSchema, leafOf, textOf } from './leaves.ts'

const integers = ['int8', 'int16', 'int32', 'int64']
const fitInDouble = new Set(['int8', 'int16', 'int32', 'float32', 'float64'])

/**
 * Returns the newer schema, widened so that it also holds all values of the older one. A removed field is kept as an
 * optional field. A field becomes a string if its old and new types cannot be merged.
 */
export function mergeSchemas(older: Schema, newer: Schema): Schema {
  const optional = older.optional || newer.optional
  const [a, b] = [decimalOf(older), decimalOf(newer)]
  if (a !== undefined && b !== undefined) return decimalSchema(widerDecimal(a, b), optional)
  if (isTextDecimal(older) && isTextDecimal(newer)) {
    const [c, d] = [textDecimalOf(older), textDecimalOf(newer)]
    return { ...newer, ...textDecimalSchema(c && d && widerDecimal(c, d), optional) }
  }
  if (isTextDecimal(older) || isTextDecimal(newer)) return { type: 'string', optional }
  if (isGroup(older) && isGroup(newer)) return { ...newer, optional, fields: mergeFields(older, newer) }
  if (older.type === 'array' && newer.type === 'array') {
    return { ...newer, optional, items: mergeSchemas(older.items, newer.items) }
  }
  if (older.type === 'map' && newer.type === 'map') {
    const values = mergeSchemas(older.values, newer.values)
    return { ...newer, optional, keys: mergeSchemas(older.keys, newer.keys), values }
  }
  if (
    older.type === newer.type &&
    older.name === newer.name &&
    isInstant(older) === isInstant(newer) &&
    isGroup(older) === isGroup(newer)
  ) {
    return { ...newer, optional }
  }
  if (isPlain(older) && isPlain(newer)) {
    const widths = [integers.indexOf(older.type), integers.indexOf(newer.type)] as const
    if (Math.min(...widths) >= 0) return { ...(widths[0] > widths[1] ? older : newer), optional }
    if (fitInDouble.has(older.type) && fitInDouble.has(newer.type)) return { type: 'float64', optional }
  }
  return { type: 'string', optional }
}

function widerDecimal(a: DecimalType, b: DecimalType): DecimalType {
  const scale = Math.max(a.scale, b.scale)
  return { precision: Math.max(a.precision - a.scale, b.precision - b.scale) + scale, scale }
}

export const isGroup = (schema: Schema): schema is StructSchema => schema.type === 'struct' && !leafOf(schema)
const isPlain = (schema: Schema): boolean => leafOf(schema)?.type === schema.type

function mergeFields(older: StructSchema, newer: StructSchema): Field[] {
  const remaining = new Map(older.fields.map(({ name, schema }) => [name, schema]))
  const fields = newer.fields.map(({ name, schema }) => {
    const before = remaining.get(name)
    remaining.delete(name)
    return { name, schema: before === undefined ? nullable(schema) : mergeSchemas(before, schema) }
  })
  // Clear the default of a removed field. Newer records lack the field, and must not be given its default value.
  const removed = Array.from(remaining, ([name, schema]) => ({ name, schema: { ...nullable(schema), default: null } }))
  return [...fields, ...removed]
}

const nullable = (schema: Schema): Schema => ({ ...schema, optional: true })

type Projection = (value: Value) => Value

export const orNull =
  (convert: Projection): Projection =>
  (value) =>
    value === null ? null : convert(value)

/**
 * Returns a function that converts values from the schema `from` to the schema `to`. `to` must be the result of merging
 * `from` with other schemas.
 */
export function projection(from: Schema, to: Schema): Projection {
  if (from === to) return (value) => value
  if (isGroup(from) && isGroup(to)) {
    const indexes = new Map(from.fields.map(({ name }, index) => [name, index]))
    const fields = to.fields.map(({ name, schema }): ((struct: readonly Value[]) => Value) => {
      const index = indexes.get(name)
      if (index === undefined) {
        const absent = defaultOf(schema)
        return () => absent
      }
      const project = projection(from.fields[index]!.schema, schema)
      return (struct) => project(struct[index] ?? null)
    })
    return orNull((value) => fields.map((field) => field(value as Value[])))
  }
  if (from.type === 'array' && to.type === 'array') {
    const item = projection(from.items, to.items)
    return orNull((value) => (value as Value[]).map(item))
  }
  if (from.type === 'map' && to.type === 'map') {
    const [key, item] = [projection(from.keys, to.keys), projection(from.values, to.values)]
    return orNull((value) => new Map([...(value as Map<Value, Value>)].map(([k, v]) => [key(k), item(v)])))
  }
  if (to.type === 'string') return orNull(textOf(from))
  const addedScale = (decimalOf(to)?.scale ?? 0) - (decimalOf(from)?.scale ?? 0)
  if (addedScale === 0) return (value) => value
  return orNull((value) => unscaledBytes(unscaledOf(value as Uint8Array) * 10n ** BigInt(addedScale)))
}

/** Ignores a default that the column cannot store. A nested default may not match the field's merged schema. */
function defaultOf(schema: Schema): Value {
  const leaf = leafOf(schema)
  if (leaf === undefined || schema.default === undefined || schema.default === null) return null
  try {
    leaf.convert?.(schema.default)
    return schema.default
  } catch {
    return null
  }
}
