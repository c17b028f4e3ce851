import { excerpt } from '../json/print.ts'
import { integerOf, isJsonArray, isJsonObject, type Json, type JsonObject } from '../json/value.ts'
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
import { validateTypes } from './validate.ts'

const NAMED_KEYS = ['name', 'doc', 'aliases']

export function parseAvro({ text, references }: SchemaSource, strict: boolean): AvroSchema {
  const imported = new Map<string, NamedType>()
  for (const reference of references) {
    const parser = new Parser(imported)
    refusing('schema', `In reference ${reference.name}`, () => parser.type(schemaJson(reference.text), ''))
    for (const [name, type] of parser.defined) imported.set(name, type)
  }
  const parser = new Parser(imported)
  const root = parser.type(schemaJson(text), '')
  if (strict) validateTypes(parser.defined.values())
  return { root, imported: new Set(imported.values()) }
}

class Parser {
  readonly defined = new Map<string, NamedType>()
  readonly #imported: ReadonlyMap<string, NamedType>

  constructor(imported: ReadonlyMap<string, NamedType>) {
    this.#imported = imported
  }

  type(json: Json, namespace: string): AvroType {
    if (typeof json === 'string') return this.#byName(json, namespace, new Map())
    if (isJsonArray(json)) return union(json.map((branch) => this.type(branch, namespace)))
    if (!isJsonObject(json)) invalid(`${excerpt(json)} is not a type. Use a name, an object or a union.`)
    const kind = requiredText(json, 'type')
    switch (kind) {
      case 'record':
      case 'error':
        return this.#record(json, namespace)
      case 'enum': {
        const symbols = texts(json, 'symbols') ?? missingKey(json, 'symbols')
        const head = named(json, namespace, ['symbols', 'default'])
        return this.#define({ kind, ...head, symbols, default: optionalText(json, 'default') })
      }
      case 'fixed':
        return this.#define({ kind, ...named(json, namespace, ['size']), size: sizeOf(json) })
      case 'array':
      case 'map': {
        const key = elementKeys[kind]
        const element = this.type(json.get(key) ?? missingKey(json, key), namespace)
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
    return invalid(`The type "${name}" is not defined. Define it before its first use, or add a reference to it.`)
  }

  #record(json: JsonObject, namespace: string): RecordType {
    const isError = json.get('type') === 'error'
    const record: RecordType = { kind: 'record', ...named(json, namespace, ['fields']), isError, fields: [] }
    this.#define(record)
    const fields = json.get('fields')
    if (!isJsonArray(fields)) invalid(`The "fields" of the record ${record.name} must be an array.`)
    record.fields = fields.map((field) => this.#field(field, record))
    const twice = firstRepeated(record.fields, ({ name }) => name)
    if (twice !== undefined) invalid(`The record ${record.name} has two fields named ${twice.name}.`)
    return record
  }

  #field(json: Json, record: RecordType): Field {
    if (!isJsonObject(json)) invalid(`The field ${excerpt(json)} of ${record.name} must be an object.`)
    return {
      name: requiredText(json, 'name'),
      type: this.type(json.get('type') ?? missingKey(json, 'type'), scopeOf(record.name)),
      doc: optionalText(json, 'doc'),
      default: json.get('default'),
      order: optionalText(json, 'order')?.toLowerCase() ?? 'ascending',
      aliases: texts(json, 'aliases') ?? [],
      properties: propertiesOf(json, [...NAMED_KEYS, 'default', 'order'])
    }
  }

  #define(type: NamedType): NamedType {
    if (this.defined.has(type.name))
      invalid(`The type ${type.name} is defined twice. Refer to it by name the second time.`)
    this.defined.set(type.name, type)
    return type
  }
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
