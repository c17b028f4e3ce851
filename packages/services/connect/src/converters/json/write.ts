import {
  bufferOf,
  envelopeTypeName,
  isList,
  isMap,
  isTime,
  JsonNumber,
  logicalOf,
  logicalTypes,
  mismatch,
  Mismatch,
  perSchema,
  scaleOf,
  type Schema,
  type StructSchema,
  type Value,
  valueForNull,
  wrongType
} from '@gregor/data'
import { javaDecimalText, javaFloatText } from '../../values/java-text.ts'
import { logicalText } from '../../values/plain-json.ts'

export type JsonWriter = (value: Value) => string

export interface WriteOptions {
  readonly hasNumericDecimals: boolean
  readonly replacesNull: boolean
  /** Confluent's converter writes the entries of a map as objects with `key` and `value`, instead of as pairs. */
  readonly hasEntryObjects?: boolean
  /** Whether dates and times are ISO 8601 text, instead of numbers that mean nothing without their schema. */
  readonly hasTextTimes?: boolean
}

// oxlint-disable-next-line no-control-regex
const NEEDS_ESCAPE = /["\\\u0000-\u001f\ud800-\udfff]/
// oxlint-disable-next-line no-control-regex
const NEEDS_HEX_ESCAPE = /[\u0000-\u001f\ud800-\udfff]/
const ALL_ESCAPED = new RegExp(NEEDS_ESCAPE, 'g')

function escape(character: string): string {
  const short = JSON.stringify(character).slice(1, -1)
  if (short.length === 2) return short
  return `\\u${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}`
}

/** Unlike `JSON.stringify`, Jackson escapes surrogate pairs and uses uppercase hexadecimal digits. */
function quote(text: string): string {
  if (!NEEDS_ESCAPE.test(text)) return `"${text}"`
  return NEEDS_HEX_ESCAPE.test(text) ? `"${text.replace(ALL_ESCAPED, escape)}"` : JSON.stringify(text)
}

const floatJson = (value: number, bits: 32 | 64): string =>
  Number.isFinite(value) ? javaFloatText(value, bits) : `"${value}"`

export function writeUntyped(value: Value): string {
  if (typeof value === 'string') return quote(value)
  if (typeof value === 'number' && !Number.isSafeInteger(value)) return floatJson(value, 64)
  if (value === null || typeof value !== 'object') return String(value)
  if (value instanceof JsonNumber) return value.text
  if (isList(value)) return `[${value.map(writeUntyped).join(',')}]`
  if (!isMap(value)) return `"${bufferOf(value).toString('base64')}"`
  for (const key of value.keys()) if (typeof key !== 'string') return writePairs(value, writeUntyped, writeUntyped)
  return writeObject(value, writeUntyped)
}

function writeObject(map: ReadonlyMap<Value, Value>, write: JsonWriter): string {
  let json = ''
  for (const [key, item] of map) json += `${json === '' ? '' : ','}${quote((key ?? 'null') as string)}:${write(item)}`
  return `{${json}}`
}

const writePairs = (map: ReadonlyMap<Value, Value>, writeKey: JsonWriter, write: JsonWriter): string =>
  `[${Array.from(map, ([key, item]) => `[${writeKey(key)},${write(item)}]`).join(',')}]`

const writeEntries = (map: ReadonlyMap<Value, Value>, writeKey: JsonWriter, write: JsonWriter): string =>
  `[${Array.from(map, ([key, item]) => `{"key":${writeKey(key)},"value":${write(item)}}`).join(',')}]`

/**
 * Returns a function that provides the writer for a schema. A writer's output is the payload that Kafka's JsonConverter
 * writes.
 */
export function jsonWriters({
  hasNumericDecimals,
  replacesNull,
  hasEntryObjects,
  hasTextTimes
}: WriteOptions): (schema: Schema) => JsonWriter {
  const writerOf = perSchema((schema): JsonWriter => {
    const write = compile(schema)
    return (value) => {
      const present = value ?? valueForNull(schema, replacesNull)
      return present === null ? 'null' : write(present)
    }
  })

  function compile(schema: Schema): JsonWriter {
    const wrong = (): never => wrongType(schema)
    const timeText = hasTextTimes && isTime(logicalOf(schema)) ? logicalText(schema) : undefined
    if (timeText !== undefined) return (value) => `"${timeText(value)}"`
    switch (schema.type) {
      case 'string':
        return (value) => (typeof value === 'string' ? quote(value) : wrong())
      case 'boolean':
        return (value) => (typeof value === 'boolean' ? String(value) : wrong())
      case 'float32':
      case 'float64': {
        const bits = schema.type === 'float32' ? 32 : 64
        return (value) => (typeof value === 'number' ? floatJson(value, bits) : wrong())
      }
      case 'bytes': {
        const scale = scaleOf(schema)
        if (schema.name === logicalTypes.decimal && hasNumericDecimals)
          return (value) => (value instanceof Uint8Array ? javaDecimalText(value, scale) : wrong())
        return (value) => (value instanceof Uint8Array ? writeUntyped(value) : wrong())
      }
      case 'array': {
        const write = writerOf(schema.items)
        return (value) => (isList(value) ? `[${value.map((item) => write(item)).join(',')}]` : wrong())
      }
      case 'map': {
        const [writeKey, write] = [writerOf(schema.keys), writerOf(schema.values)]
        if (hasEntryObjects && (schema.keys.type !== 'string' || schema.keys.optional))
          return (value) => (isMap(value) ? writeEntries(value, writeKey, write) : wrong())
        if (schema.keys.type === 'string') return (value) => (isMap(value) ? writeObject(value, write) : wrong())
        return (value) => (isMap(value) ? writePairs(value, writeKey, write) : wrong())
      }
      case 'struct':
        return structWriter(schema, writerOf)
      default:
        return (value) => (Number.isSafeInteger(value) || typeof value === 'bigint' ? `${value as number}` : wrong())
    }
  }
  return writerOf
}

function structWriter({ fields }: StructSchema, writerOf: (schema: Schema) => JsonWriter): JsonWriter {
  const heads = fields.map(({ name }, index) => `${index === 0 ? '' : ','}${quote(name)}:`)
  const writers = fields.map(({ schema }) => writerOf(schema))
  // Most fields of a change event are the same as in the previous event, so the last text of each field is kept.
  const lastValues: (Value | undefined)[] = fields.map(() => undefined)
  const lastTexts = fields.map(() => '')
  return (value) => {
    if (!isList(value)) return mismatch('is not a struct, which its schema requires')
    let json = '{'
    let index = 0
    try {
      for (; index < heads.length; index++) {
        const item = value[index] ?? null
        if (!Object.is(item, lastValues[index])) {
          lastTexts[index] = heads[index]! + writers[index]!(item)
          lastValues[index] = item !== null && typeof item === 'object' ? undefined : item
        }
        json += lastTexts[index]!
      }
    } catch (error) {
      throw Mismatch.inField(error, fields[index]!.name)
    }
    return `${json}}`
  }
}

/** Prints a schema as Kafka's JsonConverter does, with the members in the same order. */
export function printSchema(schema: Schema, writerOf: (schema: Schema) => JsonWriter, field?: string): string {
  const print = (inner: Schema, name?: string): string => printSchema(inner, writerOf, name)
  let json = `{"type":"${envelopeTypeName(schema.type)}"`
  if (schema.type === 'array') json += `,"items":${print(schema.items)}`
  if (schema.type === 'map') json += `,"keys":${print(schema.keys)},"values":${print(schema.values)}`
  if (schema.type === 'struct')
    json += `,"fields":[${schema.fields.map((one) => print(one.schema, one.name)).join(',')}]`
  json += `,"optional":${schema.optional}`
  if (schema.name !== undefined) json += `,"name":${quote(schema.name)}`
  if (schema.version !== undefined) json += `,"version":${schema.version}`
  if (schema.doc !== undefined) json += `,"doc":${quote(schema.doc)}`
  const parameters = Object.entries(schema.parameters ?? {}).map(([name, value]) => `${quote(name)}:${quote(value)}`)
  if (parameters.length > 0) json += `,"parameters":{${parameters.join(',')}}`
  if (schema.default !== undefined && schema.default !== null) json += `,"default":${writerOf(schema)(schema.default)}`
  return field === undefined ? `${json}}` : `${json},"field":${quote(field)}}`
}
