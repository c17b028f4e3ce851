import {
  avroTimeName,
  isGroup,
  isTime,
  logicalOf,
  type Schema,
  type StructSchema,
  unitOf,
  unscaledBytes,
  type Value
} from '@gregor/data'
import type { ByteWriter as AvroWriter } from './binary.ts'

interface AvroType {
  /** The type as it appears in a schema. */
  readonly json: unknown
  readonly write: (output: AvroWriter, value: Value) => void
}

/**
 * Returns the schema with which a value without nested columns is stored, and the conversion to it. A decimal becomes its
 * unscaled bigint, and a time its count of units.
 */
type StorageOf = (schema: Schema) => { readonly stored: Schema; readonly convert: (value: Value) => Value }

const primitiveNames = ['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string']

/**
 * `taken` holds the names of the record types that the schema already defines. Avro allows one definition for each
 * name.
 */
export function avroTypeOf(schema: Schema, storageOf: StorageOf, taken = new Set(primitiveNames)): AvroType {
  const present = presentTypeOf(schema, storageOf, taken)
  if (!schema.optional) return present
  return {
    json: ['null', present.json],
    write(output, value) {
      output.long(value === null ? 0 : 1)
      if (value !== null) present.write(output, value)
    }
  }
}

function presentTypeOf(schema: Schema, storageOf: StorageOf, taken: Set<string>): AvroType {
  if (isGroup(schema)) return recordOf(schema, storageOf, taken)
  if (schema.type === 'array') {
    const item = avroTypeOf(schema.items, storageOf, taken)
    return { json: { type: 'array', items: item.json }, write: (output, it) => writeAll(output, item, it as Value[]) }
  }
  if (schema.type !== 'map') return scalarTypeOf(schema, storageOf)
  const fields = [
    { name: 'key', schema: { ...schema.keys, optional: false } },
    { name: 'value', schema: schema.values }
  ]
  const entry = recordOf({ type: 'struct', optional: false, name: 'MapEntry', fields }, storageOf, taken)
  // Avro maps only allow string keys. For other key types, use an array of entries, which has the same encoding.
  const isMap = entry.json.fields[0]!.type === 'string'
  return {
    json: isMap ? { type: 'map', values: entry.json.fields[1]!.type } : { type: 'array', items: entry.json },
    write: (output, value) => writeAll(output, entry, [...(value as Map<Value, Value>)])
  }
}

function writeAll(output: AvroWriter, { write }: AvroType, items: readonly Value[]): void {
  if (items.length > 0) output.long(items.length)
  for (const item of items) write(output, item)
  output.long(0)
}

function recordOf(
  schema: StructSchema,
  storageOf: StorageOf,
  taken: Set<string>
): AvroType & { json: { fields: { type: unknown }[] } } {
  // A name without a namespace would inherit the namespace of the enclosing record, and could then be a duplicate.
  const parts = (schema.name ?? 'Record').split('.').map(validName)
  const last = parts.pop()!
  const name = unique([...parts, primitiveNames.includes(last) ? `${last}_` : last].join('.'), taken)
  const types = schema.fields.map((field) => avroTypeOf(field.schema, storageOf, taken))
  const fieldNames = new Set(schema.fields.map((field) => field.name))
  const fields = schema.fields.map((field, at) => ({
    name: validName(field.name) === field.name ? field.name : unique(validName(field.name), fieldNames),
    type: types[at]!.json,
    ...(field.schema.optional && { default: null })
  }))
  const json = { type: 'record', name, ...(parts.length === 0 && { namespace: '' }), fields }
  return { json, write: (output, value) => types.forEach(({ write }, at) => write(output, (value as Value[])[at]!)) }
}

const validName = (name: string): string => name.replaceAll(/\W/gu, '_').replace(/^(?![A-Za-z_])/, '_')

function unique(wanted: string, taken: Set<string>): string {
  let name = wanted
  for (let count = 2; taken.has(name); count++) name = `${wanted}_${count}`
  taken.add(name)
  return name
}

function scalarTypeOf(schema: Schema, storageOf: StorageOf): AvroType {
  const { stored, convert } = storageOf(schema)
  const logical = logicalOf(stored)
  const integer: AvroType['write'] = (output, value) => output.long(convert(value) as number)
  if (logical?.kind === 'decimal')
    return {
      json: { type: 'bytes', logicalType: 'decimal', precision: logical.precision, scale: logical.scale },
      write: (output, value) => output.bytes(unscaledBytes(convert(value) as bigint))
    }
  if (isTime(logical)) {
    const type = logical.kind !== 'timestamp' && unitOf(logical) === 'millis' ? 'int' : 'long'
    return { json: { type, logicalType: avroTimeName(logical) }, write: integer }
  }
  switch (stored.type) {
    case 'boolean':
      return { json: 'boolean', write: (output, value) => output.fixed(Uint8Array.of(Number(value))) }
    case 'int8':
    case 'int16':
    case 'int32':
      return { json: 'int', write: integer }
    case 'int64':
      return { json: 'long', write: integer }
    case 'float32':
      return { json: 'float', write: (output, value) => output.float(value as number) }
    case 'float64':
      return { json: 'double', write: (output, value) => output.double(value as number) }
    case 'string':
      return { json: 'string', write: (output, value) => output.bytes(Buffer.from(convert(value) as string)) }
    default:
      return { json: 'bytes', write: (output, value) => output.bytes(value as Uint8Array) }
  }
}
