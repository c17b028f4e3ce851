import { excerpt, isJsonArray, isJsonObject, type Json, JsonNumber, type JsonObject } from '@gregor/data'
import { invalid, schemaJson } from '../refusal.ts'
import type { SchemaSource } from '../types.ts'
import { Documents, type Located } from './documents.ts'
import { childKeywords, countKeywords, type JsonSchema, kinds, numberKeywords, type Shape, valueKey } from './model.ts'

/** Validators can resolve the drafts' meta-schemas even if no reference supplies them. */
const META_SCHEMA = /^https?:\/\/json-schema\.org\//

type Form<Value extends Json> = readonly [description: string, test: (json: Json) => json is Value]

const isText = (json: Json): json is string => typeof json === 'string'
const isNumber = (json: Json): json is JsonNumber => json instanceof JsonNumber
const isSchema = (json: Json | undefined): boolean => typeof json === 'boolean' || isJsonObject(json)
const isKind = (json: Json): boolean => kinds.some((kind) => kind === json)
const TEXT: Form<string> = ['a string', isText]
const FLAG: Form<boolean> = ['true or false', (json) => typeof json === 'boolean']
const NUMBER: Form<JsonNumber> = ['a number', isNumber]
const POSITIVE: Form<JsonNumber> = [
  'a number above 0',
  (json): json is JsonNumber => isNumber(json) && json.exact.digits !== '' && !json.exact.isNegative
]
const COUNT: Form<JsonNumber> = [
  'a non-negative integer',
  (json): json is JsonNumber => isNumber(json) && Number.isInteger(json.value) && json.value >= 0
]
const ARRAY: Form<readonly Json[]> = ['an array', isJsonArray]
const OBJECT: Form<JsonObject> = ['an object', isJsonObject]
const NAMES: Form<readonly string[]> = [
  'an array of strings',
  (json): json is string[] => isJsonArray(json) && json.every(isText)
]
const TYPES: Form<string | readonly string[]> = [
  `one or more of ${kinds.join(', ')}`,
  (json): json is string | string[] => (isJsonArray(json) ? json.every(isKind) : isKind(json))
]

export function parseJsonSchema({ text, references }: SchemaSource, strict: boolean): JsonSchema {
  const json = schemaJson(text)
  return { json, root: new Parser(new Documents(json, references), strict).parse(json) }
}

/** If a schema is already stored, any malformed keywords in it are ignored. */
class Parser {
  readonly #documents: Documents
  readonly #strict: boolean
  readonly #shapes = new Map<JsonObject, Shape>()

  constructor(documents: Documents, strict: boolean) {
    this.#documents = documents
    this.#strict = strict
  }

  parse(json: Json): Shape {
    const root = this.#shape({ json, path: '#' })
    // Shapes that are added during the loop are visited too. This avoids recursion, so a long chain of references
    // cannot overflow the stack.
    for (const [keywords, shape] of this.#shapes) this.#fill(shape, keywords)
    return root
  }

  #shape({ json, path }: Located): Shape {
    if (isJsonObject(json)) {
      if (!this.#shapes.has(json)) this.#shapes.set(json, { path })
      return this.#shapes.get(json)!
    }
    if (typeof json !== 'boolean')
      this.#reject(`The schema at ${path} must be an object, true or false, but is ${excerpt(json)}.`)
    return json === false ? { path, kinds: [] } : { path }
  }

  #fill(shape: Shape, json: JsonObject): void {
    shape.hasDefault = json.has('default')
    this.#named(json, 'definitions')
    this.#named(json, '$defs')
    put(shape, 'ref', this.#target(shape, json))
    // Before draft 2019-09, keywords next to `$ref` are ignored.
    if (json.has('$ref') && this.#documents.draftOf(json) < 2019) return
    for (const keyword of childKeywords) put(shape, keyword, this.#child(json, keyword))
    this.#fillValues(shape, json)
    this.#fillLimits(shape, json)
    this.#fillArray(shape, json)
    this.#fillObject(shape, json)
    const parts = this.#list(json, 'allOf') ?? []
    for (const keyword of ['anyOf', 'oneOf'] as const) {
      const branches = this.#list(json, keyword)
      if (branches !== undefined) parts.push({ path: shape.path, choice: { keyword, branches } })
    }
    if (parts.length > 0) shape.allOf = parts
  }

  #target({ path }: Shape, json: JsonObject): Shape | undefined {
    const ref =
      this.#get(json, '$ref', TEXT) ?? this.#get(json, '$dynamicRef', TEXT) ?? this.#get(json, '$recursiveRef', TEXT)
    if (ref === undefined) return undefined
    const target = this.#documents.resolve(ref, json)
    if (target !== undefined) return this.#shape(json.has('$ref') ? target : this.#documents.dynamicTarget(target, ref))
    if (META_SCHEMA.test(ref)) return undefined
    const advice = ref.startsWith('#')
      ? ''
      : ' Remote schemas are not fetched: register that schema and list it in "references".'
    return this.#reject(`The $ref "${ref}" at ${path} cannot be resolved.${advice}`)
  }

  #fillValues(shape: Shape, json: JsonObject): void {
    const type = this.#get(json, 'type', TYPES)
    if (type !== undefined) {
      const names = [type].flat()
      shape.kinds = kinds.filter((kind) => names.includes(kind) || (kind === 'integer' && names.includes('number')))
    }
    const values = json.has('const') ? constantOf(json) : this.#get(json, 'enum', ARRAY)
    if (values !== undefined) shape.values = new Map(values.map((value) => [valueKey(value), value]))
    put(shape, 'pattern', this.#get(json, 'pattern', TEXT))
    const format = json.get('format')
    if (typeof format === 'string') shape.format = { name: format, draft: this.#documents.draftOf(json) }
  }

  #fillLimits(shape: Shape, json: JsonObject): void {
    for (const keyword of countKeywords) put(shape, keyword, this.#get(json, keyword, COUNT))
    for (const keyword of numberKeywords) {
      // In draft 4, these two keywords are boolean modifiers of `minimum` and `maximum`.
      if (keyword.startsWith('exclusive') && typeof json.get(keyword) === 'boolean') continue
      put(shape, keyword, this.#get(json, keyword, keyword === 'multipleOf' ? POSITIVE : NUMBER))
    }
    if (json.get('exclusiveMinimum') === true) put(shape, 'exclusiveMinimum', shape.minimum)
    if (json.get('exclusiveMaximum') === true) put(shape, 'exclusiveMaximum', shape.maximum)
  }

  #fillArray(shape: Shape, json: JsonObject): void {
    const isOldTuple = isJsonArray(json.get('items'))
    put(shape, 'prefixItems', this.#list(json, isOldTuple ? 'items' : 'prefixItems'))
    put(shape, 'items', this.#child(json, isOldTuple ? 'additionalItems' : 'items'))
    if (!isOldTuple && isSchema(json.get('additionalItems')))
      put(shape, 'unusedItems', this.#child(json, 'additionalItems'))
    put(shape, 'uniqueItems', this.#get(json, 'uniqueItems', FLAG))
  }

  #fillObject(shape: Shape, json: JsonObject): void {
    put(shape, 'properties', this.#named(json, 'properties'))
    put(shape, 'patternProperties', this.#named(json, 'patternProperties'))
    put(shape, 'required', this.#get(json, 'required', NAMES))
    const dependents = new Map<string, Shape>()
    for (const keyword of ['dependencies', 'dependentRequired', 'dependentSchemas']) {
      for (const [name, value] of this.#get(json, keyword, OBJECT) ?? []) {
        const path = `${shape.path}/${keyword}/${name}`
        const dependent =
          isJsonArray(value) && value.every(isText) ? { path, required: value } : this.#shape({ json: value, path })
        dependents.set(name, dependents.has(name) ? { path, allOf: [dependents.get(name)!, dependent] } : dependent)
      }
    }
    if (dependents.size > 0) shape.dependentSchemas = dependents
  }

  #child(parent: JsonObject, keyword: string): Shape | undefined {
    const json = parent.get(keyword)
    return json === undefined ? undefined : this.#shape({ json, path: this.#path(parent, keyword) })
  }

  #list(parent: JsonObject, keyword: string): Shape[] | undefined {
    return this.#get(parent, keyword, ARRAY)?.map((json, index) =>
      this.#shape({ json, path: this.#path(parent, `${keyword}/${index}`) })
    )
  }

  #named(parent: JsonObject, keyword: string): Map<string, Shape> | undefined {
    const members = this.#get(parent, keyword, OBJECT)
    return (
      members &&
      new Map(
        [...members].map(([name, json]) => [
          name,
          this.#shape({ json, path: this.#path(parent, `${keyword}/${name}`) })
        ])
      )
    )
  }

  #get<Value extends Json>(parent: JsonObject, keyword: string, [description, test]: Form<Value>): Value | undefined {
    const json = parent.get(keyword)
    if (json === undefined || test(json)) return json
    return this.#reject(`The keyword ${this.#path(parent, keyword)} must be ${description}, but is ${excerpt(json)}.`)
  }

  #path(parent: JsonObject, steps: string): string {
    return `${this.#shapes.get(parent)!.path}/${steps}`
  }

  #reject(message: string): undefined {
    return this.#strict ? invalid(message) : undefined
  }
}

/** A value must match both `const` and `enum`. */
function constantOf(json: JsonObject): Json[] {
  const [constant, listed] = [json.get('const') as Json, json.get('enum')]
  return !isJsonArray(listed) || listed.some((value) => valueKey(value) === valueKey(constant)) ? [constant] : []
}

function put<Key extends keyof Shape>(shape: Shape, key: Key, value: Shape[Key] | undefined): void {
  if (value !== undefined) shape[key] = value
}
