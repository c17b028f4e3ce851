import { isJsonArray, isJsonObject, type Json, JsonNumber } from '../json/value.ts'
import { RecordError, type Schema } from '../types/schema.ts'
import { type JsonReader, withExactNumbers } from './payload.ts'

const primitives = ['int8', 'int16', 'int32', 'int64', 'float32', 'float64', 'boolean', 'string', 'bytes'] as const

export const envelopeTypeName = (type: Schema['type']): string =>
  type === 'float32' ? 'float' : type === 'float64' ? 'double' : type

function invalid(problem: string): never {
  throw new RecordError(`The schema in the JSON envelope is invalid: ${problem}.`)
}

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
    const primitive = primitives.find((name) => envelopeTypeName(name) === type)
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
