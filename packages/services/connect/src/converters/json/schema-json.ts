import { isJsonArray, isJsonObject, type Json, JsonNumber, RecordError, type Schema, toPlain } from '@gregor/data'
import type { JsonReader } from './read.ts'
import { type JsonWriter, quote } from './write.ts'

const typeNames: Partial<Record<string, string>> = { float32: 'float', float64: 'double' }
const primitives = ['int8', 'int16', 'int32', 'int64', 'float32', 'float64', 'boolean', 'string', 'bytes'] as const

/** Prints a schema as Kafka's JsonConverter does, with the members in the same order. */
export function printSchema(schema: Schema, writerOf: (schema: Schema) => JsonWriter, field?: string): string {
  const print = (inner: Schema, name?: string): string => printSchema(inner, writerOf, name)
  let json = `{"type":"${typeNames[schema.type] ?? schema.type}"`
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

function invalid(problem: string): never {
  throw new RecordError(`The schema in the JSON envelope is invalid: ${problem}.`)
}

export const withExactNumbers = (json: Json): unknown => toPlain(json, (number) => number)

export function parseSchema(json: Json | undefined, readerOf: (schema: Schema) => JsonReader): Schema {
  if (!isJsonObject(json)) return invalid('a schema must be an object')
  const [name, version, doc, parameters, fallback] = ['name', 'version', 'doc', 'parameters', 'default'].map((key) =>
    json.get(key)
  )
  if (isJsonObject(parameters) && [...parameters.values()].some((value) => typeof value !== 'string'))
    invalid('parameters must be strings')
  const schema: Schema = {
    ...parseType(json, (inner) => parseSchema(inner, readerOf)),
    optional: json.get('optional') === true,
    ...(typeof name === 'string' && { name }),
    ...(version instanceof JsonNumber && { version: Math.trunc(version.value) }),
    ...(typeof doc === 'string' && { doc }),
    ...(isJsonObject(parameters) && { parameters: Object.fromEntries(parameters) as Record<string, string> })
  }
  if (fallback === undefined || fallback === null) return schema
  return { ...schema, default: readerOf(schema)(withExactNumbers(fallback)) }
}

function parseType(json: ReadonlyMap<string, Json>, parse: (json: Json | undefined) => Schema) {
  const type = json.get('type')
  if (type === 'array') return { type, items: parse(json.get('items')) } as const
  if (type === 'map') return { type, keys: parse(json.get('keys')), values: parse(json.get('values')) } as const
  if (type !== 'struct') {
    const primitive = primitives.find((name) => (typeNames[name] ?? name) === type)
    return { type: primitive ?? invalid(typeof type === 'string' ? `unknown type ${type}` : 'a type is missing') }
  }
  const members = json.get('fields')
  const fields = (isJsonArray(members) ? members : invalid('a struct has no fields')).map((member) => {
    const name = isJsonObject(member) ? member.get('field') : undefined
    return { name: typeof name === 'string' ? name : invalid('a field has no name'), schema: parse(member) }
  })
  if (new Set(fields.map(({ name }) => name)).size < fields.length) invalid('two fields have the same name')
  return { type, fields } as const
}
