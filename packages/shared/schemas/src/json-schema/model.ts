import { isJsonArray, isJsonObject, type Json, JsonNumber } from '@gregor/data'

/** Each value has exactly one kind, so `number` excludes integers. */
export const kinds = ['null', 'boolean', 'integer', 'number', 'string', 'array', 'object'] as const
export type Kind = (typeof kinds)[number]

export const countKeywords = [
  'minLength',
  'maxLength',
  'minItems',
  'maxItems',
  'minProperties',
  'maxProperties',
  'minContains',
  'maxContains'
] as const
export const numberKeywords = ['minimum', 'maximum', 'exclusiveMinimum', 'exclusiveMaximum', 'multipleOf'] as const
export type LimitKeyword = (typeof countKeywords)[number] | (typeof numberKeywords)[number]

/** The keywords that contain a single schema and have the same meaning in all drafts. */
export const childKeywords = [
  'additionalProperties',
  'propertyNames',
  'unevaluatedProperties',
  'unevaluatedItems',
  'contains',
  'not',
  'if',
  'then',
  'else'
] as const
type ChildKeyword = (typeof childKeywords)[number]

/** A schema or subschema, normalized to draft 2020-12. Because of references, shapes form a graph. */
export interface Shape extends Partial<Record<LimitKeyword, JsonNumber>>, Partial<Record<ChildKeyword, Shape>> {
  /** The location in the schema, such as `#/properties/id`. */
  readonly path: string
  kinds?: readonly Kind[]
  /** The values allowed by `enum` and `const`, keyed by `valueKey`. */
  values?: ReadonlyMap<string, Json>
  hasDefault?: boolean
  pattern?: string
  /** The JSON Schema draft determines whether values are checked against the format. */
  format?: { readonly name: string; readonly draft: number }
  prefixItems?: readonly Shape[]
  items?: Shape
  /** An `additionalItems` schema that has no effect on values, because `items` is not a list. */
  unusedItems?: Shape
  uniqueItems?: boolean
  properties?: ReadonlyMap<string, Shape>
  patternProperties?: ReadonlyMap<string, Shape>
  required?: readonly string[]
  dependentSchemas?: ReadonlyMap<string, Shape>
  ref?: Shape
  allOf?: readonly Shape[]
  /** A shape with `choice` has no other keywords. It is added to the `allOf` of the shape that declares the choice. */
  choice?: { readonly keyword: 'anyOf' | 'oneOf'; readonly branches: readonly Shape[] }
}

export interface JsonSchema {
  readonly json: Json
  readonly root: Shape
}

export function kindOf(json: Json): Kind {
  if (json === null) return 'null'
  if (json instanceof JsonNumber) return !/[.e]/i.test(json.text) || json.exact.exponent >= 0 ? 'integer' : 'number'
  if (typeof json === 'object') return isJsonObject(json) ? 'object' : 'array'
  return typeof json === 'string' ? 'string' : 'boolean'
}

/** Returns a key that is the same for equal values, such as `1` and `1.0`. */
export function valueKey(json: Json): string {
  if (json instanceof JsonNumber) {
    const { isNegative, digits, exponent } = json.exact
    return digits === '' ? '0' : `${isNegative ? '-' : ''}${digits}e${exponent}`
  }
  if (isJsonArray(json)) return `[${json.map(valueKey).join()}]`
  if (!isJsonObject(json)) return JSON.stringify(json)
  const members = Array.from(json, ([name, value]) => `${JSON.stringify(name)}:${valueKey(value)}`)
  return `{${members.sort().join()}}`
}

export const typeNames = (kinds: readonly Kind[]): Kind[] =>
  kinds.filter((kind) => kind !== 'integer' || !kinds.includes('number'))
