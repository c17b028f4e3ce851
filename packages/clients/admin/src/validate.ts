import { isObject } from '@gregor/base'
import { InvalidInputError } from '@gregor/client'
import { oneOf, type Schema } from './schema.ts'

export interface Leniency {
  /** Accepts numbers that arrive as strings, as they do in queries, forms and command lines. */
  readonly allowsQuotedNumbers?: boolean
  /** Drops unknown fields instead of rejecting them. */
  readonly ignoresUnknown?: boolean
}

/** Strings in Kafka requests have a 16-bit length. */
const STRING_BYTES_MAX = 32_767

/**
 * Returns `value`, typed according to `schema`, or throws an InvalidInputError that names the invalid field. A null in
 * an optional field is treated as absent. `path` is the name of `value` in error messages. It is empty for the
 * top-level input.
 */
export function validate<Value>(schema: Schema<Value>, value: unknown, leniency: Leniency = {}, path = ''): Value {
  const invalid = (expected = expectation(schema)): InvalidInputError =>
    new InvalidInputError(`${path === '' ? 'The input' : `"${path}"`} must be ${expected}.`)
  const { anyOf, items, minItems = 0, maxLength = STRING_BYTES_MAX } = schema
  const valueFor = (target: Schema) => (leniency.allowsQuotedNumbers === true ? unquoted(target, value) : value)
  const given = valueFor(schema)
  if (anyOf !== undefined) {
    const choices = anyOf.filter((each) => fits(each, valueFor(each)))
    if (choices.length === 0) throw invalid()
    return validate(chosen(choices, value, path), value, leniency, path) as Value
  }
  if (!fits(schema, given)) throw invalid()
  if (typeof given === 'string' && Buffer.byteLength(given) > maxLength)
    throw invalid(`at most ${maxLength} bytes long`)
  if (items !== undefined && Array.isArray(given)) {
    if (given.length < minItems)
      throw invalid(`a list of at least ${minItems === 1 ? 'one item' : `${minItems} items`}`)
    return given.map((item, index) => validate(items, item, leniency, `${path}[${index}]`)) as Value
  }
  return (schema.type === 'object' ? validFields(schema, given as object, leniency, path) : given) as Value
}

function validFields(schema: Schema, object: object, leniency: Leniency, path: string): object {
  const { properties = {}, required = [], additionalProperties } = schema
  const pathOf = (key: string): string => (path === '' ? key : `${path}.${key}`)
  const fields = Object.entries(object).flatMap(([key, value]: [string, unknown]) => {
    const isDeclared = Object.hasOwn(properties, key)
    const field = isDeclared ? properties[key] : additionalProperties
    if (field === undefined) {
      if (leniency.ignoresUnknown === true) return []
      const known = Object.keys(properties).join(', ') || 'none'
      throw new InvalidInputError(`"${pathOf(key)}" is not a known field. Known fields: ${known}.`)
    }
    if (!isDeclared) validate({ type: 'string' }, key, {}, `${path} (key)`)
    const isAbsent = value === undefined || (value === null && isDeclared && !required.includes(key))
    return isAbsent ? [] : [[key, validate(field, value, leniency, pathOf(key))] as const]
  })
  const missing = required.find((name) => !fields.some(([key]) => key === name))
  if (missing !== undefined) throw new InvalidInputError(`"${pathOf(missing)}" is missing.`)
  return Object.fromEntries(fields)
}

/** In an input, the `kind` field selects the member of a union. */
function chosen(choices: readonly Schema[], value: unknown, path: string): Schema {
  if (choices.length === 1 || choices[0]!.type !== 'object') return choices[0]!
  const kindsOf = ({ properties }: Schema): readonly string[] => properties?.['kind']?.enum ?? []
  const kind = validate(oneOf(choices.flatMap(kindsOf)), (value as { kind?: unknown }).kind, {}, `${path}.kind`)
  return choices.find((choice) => kindsOf(choice).includes(kind))!
}

/** Checks the value itself, but not its items or fields. */
export function fits(schema: Schema, value: unknown): boolean {
  const { minimum = -Number.MAX_SAFE_INTEGER, maximum = Number.MAX_SAFE_INTEGER, minLength = 0 } = schema
  switch (schema.type) {
    case 'string':
      return typeof value === 'string' && value.length >= minLength && (schema.enum?.includes(value) ?? true)
    case 'integer':
      return Number.isInteger(value) && Number(value) >= minimum && Number(value) <= maximum
    case 'number':
      return Number.isFinite(value)
    case 'boolean':
      return typeof value === 'boolean'
    case 'array':
      return Array.isArray(value)
    case 'object':
      return isObject(value)
    case 'null':
      return value === null
    default:
      return schema.anyOf?.some((choice) => fits(choice, value)) ?? true
  }
}

function unquoted({ type }: Schema, value: unknown): unknown {
  if (typeof value !== 'string') return value
  return (type === 'integer' || type === 'number') && /^[-+]?\d+(?:\.\d+)?$/.test(value) ? Number(value) : value
}

const typeNames = { number: 'a number', boolean: 'true or false', array: 'a list', object: 'an object', null: 'null' }

/** Describes the valid values, such as "a whole number from 1 to 10". */
export function expectation(schema: Schema): string {
  const { minimum, maximum } = schema
  switch (schema.type) {
    case 'string':
      if (schema.enum !== undefined) return `${schema.enum.length > 1 ? 'one of ' : ''}${schema.enum.join(', ')}`
      return schema.minLength === undefined ? 'a string' : 'a non-empty string'
    case 'integer':
      if (minimum === undefined) return `a whole number${maximum === undefined ? '' : ` of at most ${maximum}`}`
      return `a whole number ${maximum === undefined ? `of at least ${minimum}` : `from ${minimum} to ${maximum}`}`
    case undefined:
      return [...new Set(schema.anyOf?.map(expectation))].join(' or ') || 'any value'
    default:
      return typeNames[schema.type]
  }
}
