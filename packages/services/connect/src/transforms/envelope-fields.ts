import { type Field, fieldIndexes, RecordError, type StructSchema, type Value } from '@gregor/data'
import { basicsOf, type Row } from './structs.ts'

/** An entry of `add.fields` or `add.headers`, such as `op` or `source.ts_ms:changed_at`. */
export interface FieldReference {
  readonly struct: string | undefined
  readonly field: string
  readonly newName: string
}

export interface EnvelopeField {
  readonly field: Field
  readonly read: (envelope: Row) => Value
}

export const FIELD_REFERENCE = /^(?:([^.:]+)\.)?([^.:]+)(?::([^:]+))?$/

function structWith(field: string): string | undefined {
  if (['op', 'ts_ms', 'ts_us', 'ts_ns'].includes(field)) return undefined
  return ['id', 'data_collection_order', 'total_order'].includes(field) ? 'transaction' : 'source'
}

export function parseReference(text: string, prefix: string): FieldReference {
  const [, struct, field, name] = FIELD_REFERENCE.exec(text)!
  const newName = prefix + (name ?? (struct === undefined ? field! : `${struct}_${field}`))
  return { struct: struct ?? structWith(field!), field: field!, newName }
}

/** As in Debezium, a field that the envelope does not have is left out. */
export function resolveReference(envelope: StructSchema, { struct, field, newName }: FieldReference): EnvelopeField[] {
  const outer = struct === undefined ? undefined : fieldIndexes(envelope).get(struct)
  const parent = envelope.fields[outer ?? -1]?.schema
  const inner = parent?.type === 'struct' ? fieldIndexes(parent).get(field) : undefined
  const index = inner ?? fieldIndexes(envelope).get(field)
  if (index === undefined) return []
  const { schema } = (inner === undefined ? envelope : (parent as StructSchema)).fields[index]!
  if (schema.type === 'struct' || schema.type === 'array' || schema.type === 'map')
    throw new RecordError(`Cannot add the field ${field}, because it is not a single value.`)
  const read = (row: Row): Value => (inner === undefined ? row : (row[outer!] as Row | null))?.[index] ?? null
  return [{ field: { name: newName, schema: { type: schema.type, optional: true, ...basicsOf(schema) } }, read }]
}
