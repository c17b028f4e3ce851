import { fieldOf, isMap, perSchema, type Schema, type StructSchema, type TypedValue, type Value } from '@gregor/data'
import type { Row } from './structs.ts'

const envelopeFields = new Set(['before', 'after', 'source', 'transaction', 'op', 'ts_ms', 'ts_us', 'ts_ns'])
const ROW_PREFIX = /^(?:before|after)\./

export const isChangeEvent = ({ schema, value }: TypedValue): boolean =>
  ['op', 'source', 'after'].every((name) => fieldOf(schema, value, name) !== undefined)

/** In a change event, every name that is not one of the envelope's own refers to a column. */
export const isColumn = (name: string): boolean => !envelopeFields.has(name.replace(/^(source|transaction)\..*/, '$1'))

/** `after.email` names the column in both rows, because the old row would reveal what is hidden in the new one. */
export const columnOf = (name: string): string => name.replace(ROW_PREFIX, '')

const isRow = (name: Value): boolean => name === 'before' || name === 'after'

const nullsOf = (schema: Schema): Value => (schema.type === 'struct' ? schema.fields.map(() => null) : null)

/** Returns a function that applies `change` to the old and the new row of a change event. */
export function onRows(change: (row: TypedValue) => TypedValue): (event: TypedValue) => TypedValue {
  const changed = (schema: Schema | null, value: Value): Value => value && change({ schema, value }).value
  const schemaOf = perSchema((envelope: StructSchema): Schema => ({
    ...envelope,
    fields: envelope.fields.map(({ name, schema }) => ({
      name,
      schema: isRow(name)
        ? { ...change({ schema, value: nullsOf(schema) }).schema!, optional: schema.optional }
        : schema
    }))
  }))
  return ({ schema, value }) => {
    if (isMap(value))
      return {
        schema,
        value: new Map(Array.from(value, ([name, item]) => [name, isRow(name) ? changed(null, item) : item]))
      }
    const { fields } = schema as StructSchema
    return {
      schema: schemaOf(schema as StructSchema),
      value: (value as Row).map((item, at) => (isRow(fields[at]!.name) ? changed(fields[at]!.schema, item) : item))
    }
  }
}
