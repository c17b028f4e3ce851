import {
  excerpt,
  integerOf,
  isJsonArray,
  isJsonObject,
  isSameJson,
  type Json,
  JsonNumber,
  type JsonObject,
  NOT_FINITE,
  parseDecimal
} from '@gregor/data'
import { firstRepeated } from '../lists.ts'
import { fullName, scopeOf } from '../names.ts'
import { invalid, refusing, schemaJson } from '../refusal.ts'
import type { SchemaSource } from '../types.ts'
import {
  type AvroSchema,
  type AvroType,
  elementKeys,
  type Field,
  type Named,
  type NamedType,
  nameOf,
  primitives,
  type RecordType
} from './model.ts'
import { printAvro } from './print.ts'
import { validateTypes } from './validate.ts'

const NAMED_KEYS = ['name', 'doc', 'aliases']

export function parseAvro({ text, references }: SchemaSource, strict: boolean): AvroSchema {
  const imported = new Map<string, NamedType>()
  for (const reference of references) {
    const parser = new Parser(imported)
    refusing('schema', `In reference ${reference.name}`, () => parser.schema(reference.text))
    for (const [name, type] of parser.defined) imported.set(name, type)
  }
  const parser = new Parser(imported)
  const root = parser.schema(text)
  const schema = { root, imported: new Set(imported.values()) }
  if (strict) validateTypes(parser.defined.values())
  // The stored text defines each type at its first use, which can nest types more deeply than the original text does.
  if (parser.hasForwardReferences) schemaJson(printAvro(schema, {}))
  return schema
}

class Parser {
  readonly defined = new Map<string, NamedType>()
  hasForwardReferences = false
  readonly #imported: ReadonlyMap<string, NamedType>
  /** The first definition of each name. Since Avro 1.12, a name can be used before its definition. */
  readonly #definitions = new Map<string, { readonly json: JsonObject; readonly namespace: string }>()
  readonly #parsed = new Map<Json, NamedType>()
  readonly #redefined: NamedType[] = []

  constructor(imported: ReadonlyMap<string, NamedType>) {
    this.#imported = imported
  }

  schema(text: string): AvroType {
    const json = schemaJson(text, { hasComments: true })
    this.#findDefinitions(json, '')
    const root = this.#type(json, '')
    const conflict = this.#redefined.find((type) => !isSameType(type, this.defined.get(type.name)!))
    if (conflict === undefined) return root
    return invalid(`The type ${conflict.name} is defined twice, with different contents. Rename one of the types.`)
  }

  #findDefinitions(json: Json | undefined, namespace: string): void {
    if (isJsonArray(json)) for (const branch of json) this.#findDefinitions(branch, namespace)
    if (!isJsonObject(json)) return
    const kind = json.get('type')
    if (kind === 'array' || kind === 'map') this.#findDefinitions(json.get(elementKeys[kind]), namespace)
    if (kind !== 'record' && kind !== 'error' && kind !== 'enum' && kind !== 'fixed') return
    const { name } = named(json, namespace, [])
    if (!this.#definitions.has(name)) this.#definitions.set(name, { json, namespace })
    const fields = kind === 'record' || kind === 'error' ? json.get('fields') : undefined
    for (const field of isJsonArray(fields) ? fields : [])
      if (isJsonObject(field)) this.#findDefinitions(field.get('type'), scopeOf(name))
  }

  #type(json: Json, namespace: string): AvroType {
    if (this.#parsed.has(json)) return this.#parsed.get(json)!
    if (typeof json === 'string') return this.#byName(json, namespace, new Map())
    if (isJsonArray(json)) return union(json.map((branch) => this.#type(branch, namespace)))
    if (!isJsonObject(json)) invalid(`${excerpt(json)} is not a type. Use a name, an object or a union.`)
    const kind = requiredText(json, 'type')
    switch (kind) {
      case 'record':
      case 'error':
        return this.#record(json, namespace)
      case 'enum': {
        const symbols = texts(json, 'symbols') ?? missingKey(json, 'symbols')
        const head = named(json, namespace, ['symbols', 'default'])
        return this.#define(json, { kind, ...head, symbols, default: optionalText(json, 'default') })
      }
      case 'fixed':
        return this.#define(json, { kind, ...named(json, namespace, ['size']), size: sizeOf(json) })
      case 'array':
      case 'map': {
        const key = elementKeys[kind]
        const element = this.#type(json.get(key) ?? missingKey(json, key), namespace)
        return { kind, element, properties: propertiesOf(json, [key]) }
      }
      default:
        return this.#byName(kind, namespace, propertiesOf(json, []))
    }
  }

  #byName(name: string, namespace: string, properties: JsonObject): AvroType {
    const kind = primitives.find((primitive) => primitive === name)
    if (kind !== undefined) return { kind, properties }
    for (const candidate of [qualify(name, namespace), name]) {
      const type = this.defined.get(candidate) ?? this.#imported.get(candidate)
      if (type !== undefined) return type
    }
    const later = this.#definitions.get(qualify(name, namespace))
    if (later === undefined)
      invalid(`The type "${name}" is not defined. Define it in the schema, or add a reference to it.`)
    this.hasForwardReferences = true
    return this.#type(later.json, later.namespace)
  }

  #record(json: JsonObject, namespace: string): NamedType {
    const isError = json.get('type') === 'error'
    const record: RecordType = { kind: 'record', ...named(json, namespace, ['fields']), isError, fields: [] }
    const defined = this.#define(json, record)
    const fields = json.get('fields')
    if (!isJsonArray(fields)) invalid(`The "fields" of the record ${record.name} must be an array.`)
    record.fields = fields.map((field) => this.#field(field, record))
    const twice = firstRepeated(record.fields, ({ name }) => name)
    if (twice !== undefined) invalid(`The record ${record.name} has two fields named ${twice.name}.`)
    return defined
  }

  #field(json: Json, record: RecordType): Field {
    if (!isJsonObject(json)) invalid(`The field ${excerpt(json)} of ${record.name} must be an object.`)
    const name = requiredText(json, 'name')
    const type = this.#type(json.get('type') ?? missingKey(json, 'type'), scopeOf(record.name))
    return {
      name,
      type,
      doc: optionalText(json, 'doc'),
      default: defaultOf(type, json.get('default')),
      order: optionalText(json, 'order')?.toLowerCase() ?? 'ascending',
      aliases: texts(json, 'aliases') ?? [],
      properties: propertiesOf(json, [...NAMED_KEYS, 'default', 'order'])
    }
  }

  /**
   * Returns the first type that was defined with this name, because Java's parser allows a definition to be repeated.
   */
  #define(json: JsonObject, type: NamedType): NamedType {
    if (this.defined.has(type.name)) this.#redefined.push(type)
    else this.defined.set(type.name, type)
    this.#parsed.set(json, this.defined.get(type.name)!)
    return this.defined.get(type.name)!
  }
}

/** Java's parser converts a quoted default of a float or double field to a number. */
function defaultOf({ kind }: AvroType, json: Json | undefined): Json | undefined {
  if ((kind !== 'float' && kind !== 'double') || typeof json !== 'string') return json
  const text = json.trim().replaceAll(/^\+|(?<=[\d.])[fd]$/gi, '')
  if (NOT_FINITE.includes(text)) return text
  if (parseDecimal(text) === undefined || !Number.isFinite(Number(text))) return json
  return new JsonNumber(String(Number(text)).replace(/^-?\d+$/, '$&.0'))
}

function union(branches: readonly AvroType[]): AvroType {
  if (branches.some(({ kind }) => kind === 'union')) invalid('A union cannot contain another union. Merge the two.')
  const twice = firstRepeated(branches, nameOf)
  if (twice !== undefined) invalid(`A union contains the type ${nameOf(twice)} twice.`)
  return { kind: 'union', branches }
}

function named(json: JsonObject, namespace: string, ownKeys: readonly string[]): Named {
  const name = qualify(requiredText(json, 'name'), optionalText(json, 'namespace') ?? namespace)
  return {
    name,
    doc: optionalText(json, 'doc'),
    aliases: (texts(json, 'aliases') ?? []).map((alias) => qualify(alias, scopeOf(name))),
    properties: propertiesOf(json, [...NAMED_KEYS, 'namespace', ...ownKeys])
  }
}

const qualify = (name: string, namespace: string): string =>
  name.includes('.') ? name.replace(/^\./, '') : fullName(namespace, name)

const propertiesOf = (json: JsonObject, ownKeys: readonly string[]): JsonObject =>
  new Map([...json].filter(([key]) => key !== 'type' && !ownKeys.includes(key)))

function sizeOf(json: JsonObject): number {
  const size = Number(integerOf(json.get('size')))
  return size >= 0 && size < 2 ** 31 ? size : invalid(`${excerpt(json)} needs a "size" that is a number of bytes.`)
}

function optionalText(json: JsonObject, key: string): string | undefined {
  const value = json.get(key)
  return typeof value === 'string' ? value : undefined
}

const requiredText = (json: JsonObject, key: string): string =>
  optionalText(json, key) ?? invalid(`${excerpt(json)} must have a string value for "${key}".`)

function texts(json: JsonObject, key: string): readonly string[] | undefined {
  const value = json.get(key)
  if (value === undefined || (isJsonArray(value) && value.every((item) => typeof item === 'string'))) return value
  return invalid(`${excerpt(json)} needs "${key}" as an array of strings.`)
}

const missingKey = (json: JsonObject, key: string): never => invalid(`${excerpt(json)} is missing "${key}".`)

/** Compares two definitions as Java's `Schema.equals` does, which ignores `doc` and `aliases`. */
const isSameType = (a: AvroType, b: AvroType): boolean => isSameJson(contentOf(a), contentOf(b))

/** Nested named types are represented by their names, because their own definitions are compared separately. */
function contentOf(type: AvroType): Json {
  const nested = (inner: AvroType): Json => ('name' in inner ? inner.name : contentOf(inner))
  if (type.kind === 'union') return type.branches.map(nested)
  const head = [type.kind, nameOf(type), type.properties]
  if (type.kind === 'enum') return [...head, type.symbols]
  if (type.kind === 'fixed') return [...head, String(type.size)]
  if (type.kind !== 'record') return 'element' in type ? [...head, nested(type.element)] : head
  return [
    ...head,
    type.fields.map((field) => [
      field.name,
      nested(field.type),
      field.default === undefined ? [] : [field.default],
      field.order,
      field.properties
    ])
  ]
}
