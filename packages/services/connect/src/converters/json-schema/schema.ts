import {
  debeziumTypes,
  isJsonArray,
  isJsonObject,
  type Json,
  JsonNumber,
  type JsonObject,
  type JsonReader,
  NOT_FINITE,
  RecordError,
  type Schema,
  withExactNumbers
} from '@gregor/data'
import { expansionLimit, NoConnectSchema } from '../registry/format.ts'

const numberTypes = ['int8', 'int16', 'int32', 'int64', 'float32', 'float64', 'bytes'] as const

function inexpressible(): never {
  throw new NoConnectSchema()
}

const listOf = (json: Json | undefined): readonly Json[] =>
  isJsonArray(json) ? json : json === undefined ? [] : [json]
const objectOf = (json: Json | undefined): JsonObject => (isJsonObject(json) ? json : inexpressible())

function indexOf(json: Json): number {
  const index = objectOf(json).get('connect.index')
  return index instanceof JsonNumber ? index.value : Number.MAX_SAFE_INTEGER
}

/** The schemas of SQL query output allow strings for non-finite numbers, and the float reader accepts those strings. */
function isNotFinite(branch: JsonObject): boolean {
  const values = listOf(branch.get('enum'))
  return values.length === NOT_FINITE.length && values.every((value) => NOT_FINITE.includes(value))
}

/** Maps a JSON Schema in which each value has one type, apart from null. */
export class JsonSchemaMapper {
  readonly #root: Json
  readonly #isNative: boolean
  readonly #readerOf: (schema: Schema) => JsonReader
  readonly #limited = expansionLimit()

  constructor(root: Json, isNative: boolean, readerOf: (schema: Schema) => JsonReader) {
    this.#root = root
    this.#isNative = isNative
    this.#readerOf = readerOf
  }

  map(json: Json | undefined, isOptional = false): Schema {
    return this.#limited(() => this.#map(objectOf(json), isOptional))
  }

  #map(json: JsonObject, isOptional: boolean): Schema {
    const reference = json.get('$ref')
    if (typeof reference === 'string') return this.map(this.#resolve(reference), isOptional)
    const choice = json.has('type') ? undefined : (json.get('oneOf') ?? json.get('anyOf'))
    if (choice !== undefined) {
      const branches = listOf(choice).map(objectOf)
      const [only, other] = branches.filter((branch) => branch.get('type') !== 'null' && !isNotFinite(branch))
      const isNullable = branches.some((branch) => branch.get('type') === 'null')
      return other === undefined ? this.map(only, isOptional || isNullable) : inexpressible()
    }
    const values = listOf(json.get('enum') ?? json.get('const'))
    const types = json.has('type')
      ? listOf(json.get('type'))
      : values.map((value) => (value === null ? 'null' : typeof value))
    const [type, second] = new Set(types.filter((one) => one !== 'null'))
    if (second !== undefined) inexpressible()
    const [title, version, parameters] = ['title', 'connect.version', 'connect.parameters'].map((key) => json.get(key))
    const isInstant = this.#isNative && type === 'string' && json.get('format') === 'date-time'
    const name = isInstant ? debeziumTypes.zonedTimestamp : title
    const schema = {
      ...this.#typeOf(type, json),
      optional: isOptional || types.includes('null'),
      ...(typeof name === 'string' && { name }),
      ...(version instanceof JsonNumber && { version: version.value }),
      ...(isJsonObject(parameters) && {
        parameters: Object.fromEntries([...parameters].filter(([, value]) => typeof value === 'string'))
      })
    } as Schema
    return this.#withDefault(schema, json.get('default') ?? null)
  }

  #typeOf(type: Json | undefined, json: JsonObject) {
    const connectType = json.get('connect.type')
    if (type === 'boolean') return { type }
    if (type === 'string') return { type: connectType === 'bytes' ? 'bytes' : 'string' }
    if (type === 'integer' || type === 'number')
      return { type: numberTypes.find((one) => one === connectType) ?? (type === 'integer' ? 'int64' : 'float64') }
    if (type === 'array') {
      const items = json.get('items')
      if (connectType !== 'map') return { type, items: this.map(items) }
      const entry = objectOf(objectOf(items).get('properties'))
      return { type: 'map', keys: this.map(entry.get('key')), values: this.map(entry.get('value')) }
    }
    if (type !== 'object') return inexpressible()
    if (!json.has('properties'))
      return {
        type: 'map',
        keys: { type: 'string', optional: false },
        values: this.map(json.get('additionalProperties'))
      }
    const required = listOf(json.get('required'))
    const properties = [...objectOf(json.get('properties'))].sort(([, a], [, b]) => indexOf(a) - indexOf(b))
    // A converter marks an optional field with a `oneOf` that includes null, and lists no field as required.
    const fields = properties.map(([name, property]) => ({
      name,
      schema: this.map(property, !required.includes(name) && !objectOf(property).has('connect.index'))
    }))
    return { type: 'struct', fields }
  }

  #withDefault(schema: Schema, json: Json): Schema {
    try {
      return json === null ? schema : { ...schema, default: this.#readerOf(schema)(withExactNumbers(json)) }
    } catch (error) {
      // JSON Schema does not require a default to be valid.
      if (error instanceof RecordError) return schema
      throw error
    }
  }

  #resolve(reference: string): Json | undefined {
    const [start, ...steps] = reference.split('/')
    if (start !== '#') inexpressible()
    return steps.reduce<Json | undefined>((json, step) => objectOf(json).get(step), this.#root)
  }
}
