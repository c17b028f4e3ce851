import { compareDecimals } from '../json/decimal-number.ts'
import { NOT_FINITE } from '../json/floats.ts'
import { integerOf, type Json, JsonNumber, toPlain } from '../json/value.ts'
import { perSchema } from '../types/access.ts'
import { decimalBytes, scaleOf } from '../types/decimal.ts'
import { int64Value } from '../types/logical.ts'
import { Mismatch, mismatch, valueForNull } from '../types/mismatch.ts'
import { logicalTypes } from '../types/names.ts'
import type { Schema, StructSchema, Value } from '../types/schema.ts'

/** The input is the result of `JSON.parse`, or the same form with a JsonNumber in place of each number. */
export type JsonReader = (json: unknown) => Value

/** `JSON.parse` may have rounded a number. The caller must parse the text again and keep all digits. */
export class RoundedNumber extends Error {}

export interface ReadOptions {
  readonly replacesNull: boolean
  /** Rejects undeclared properties and numbers that a double would round, instead of ignoring the difference. */
  readonly isLossless?: boolean
  /** If set, every value may be null, and a value that does not fit is reported and read as null. */
  readonly onMismatch?: ((schema: Schema, json: string) => void) | undefined
  /** Reports values that the text does not spell out: an absent field, or the zeros that fill a decimal's scale. */
  readonly onFree?: (values: number) => void
}

const integerBits = { int8: 8, int16: 16, int32: 32, int64: 64 } as const
const BASE64 = /^[A-Za-z0-9+/]*={0,2}$/

/** A long integer is replaced with an object that has this single key. The key's value is the integer's digits. */
const DIGITS = '\0\0long'
const LONG_INTEGER = /([:,[])(-?[1-9]\d{16,})(?=[,}\]])/g

/**
 * Parses like `JSON.parse`, but keeps the digits of long integers, such as the nanoseconds in every change event. If a
 * string contains what looks like such an integer, the result is a SyntaxError.
 */
export const parseWithLongIntegers = (text: string): unknown =>
  JSON.parse(text.replace(LONG_INTEGER, `$1{${JSON.stringify(DIGITS)}:"$2"}`))

export const withExactNumbers = (json: Json): unknown => toPlain(json, (number) => number)

const isObject = (json: unknown): json is Readonly<Record<string, unknown>> =>
  typeof json === 'object' &&
  json !== null &&
  !Array.isArray(json) &&
  !(json instanceof JsonNumber) &&
  !(DIGITS in json)

function exactNumberOf(json: unknown): JsonNumber | undefined {
  if (json instanceof JsonNumber) return json
  const digits = (json as Record<string, unknown>)[DIGITS]
  return typeof digits === 'string' && /^-?\d+$/.test(digits) ? new JsonNumber(digits) : undefined
}

/**
 * Returns a function that provides the reader for a schema. Unlike Kafka's JsonConverter, a reader never truncates a
 * value to make it fit.
 */
export function jsonReaders(options: ReadOptions): (schema: Schema) => JsonReader {
  const { replacesNull, onMismatch } = options
  const readerOf = perSchema((schema): JsonReader => {
    const read = compile(schema, readerOf, options)
    if (onMismatch === undefined)
      return (json) => (json === null || json === undefined ? valueForNull(schema, replacesNull) : read(json))
    return (json) => {
      try {
        return json === null || json === undefined ? null : read(json)
      } catch (error) {
        if (!(error instanceof Mismatch)) throw error
        onMismatch(
          schema,
          JSON.stringify(json, (_, item: unknown) => (item && exactNumberOf(item)?.value) ?? item)
        )
        return null
      }
    }
  })
  return readerOf
}

function compile(schema: Schema, readerOf: (schema: Schema) => JsonReader, options: ReadOptions): JsonReader {
  switch (schema.type) {
    case 'string':
      return (json) => (typeof json === 'string' ? json : mismatch('must be a string'))
    case 'boolean':
      return (json) => (typeof json === 'boolean' ? json : mismatch('must be true or false'))
    case 'float32':
      return (json) => Math.fround(readFloat(json))
    case 'float64':
      return options.isLossless ? readExactFloat : readFloat
    case 'bytes':
      return schema.name === logicalTypes.decimal ? decimalReader(scaleOf(schema), options) : readBytes
    case 'array': {
      const read = readerOf(schema.items)
      return (json) => (Array.isArray(json) ? json.map((item) => read(item)) : mismatch('must be an array'))
    }
    case 'map': {
      const [readKey, read] = [readerOf(schema.keys), readerOf(schema.values)]
      return (json) =>
        new Map(entriesOf(json, schema.keys.type === 'string').map(([key, item]) => [readKey(key), read(item)]))
    }
    case 'struct':
      return structReader(schema, readerOf, options)
    default:
      return integerReader(integerBits[schema.type])
  }
}

/** If a map's keys are not strings, Kafka writes its entries as pairs, and Confluent writes them as objects. */
function entriesOf(json: unknown, hasStringKeys: boolean): unknown[][] {
  if (hasStringKeys && isObject(json)) return Object.entries(json)
  if (!Array.isArray(json)) return mismatch(hasStringKeys ? 'must be an object' : 'must be an array of pairs')
  return json.map((entry: unknown) => {
    if (isObject(entry) && 'key' in entry) return [entry['key'], entry['value']]
    return Array.isArray(entry) && entry.length === 2
      ? (entry as unknown[])
      : mismatch('has an entry that is not a pair')
  })
}

function readFloat(json: unknown): number {
  if (typeof json === 'number') return json
  const number = exactNumberOf(json)
  if (number !== undefined) return number.value
  return NOT_FINITE.includes(json) ? Number(json) : mismatch('must be a number')
}

function readExactFloat(json: unknown): number {
  const value = readFloat(json)
  if (!(json instanceof JsonNumber)) return value
  const isExact = Number.isFinite(value) && compareDecimals(json.exact, new JsonNumber(String(value)).exact) === 0
  return isExact ? value : mismatch('has more digits than a double')
}

const readBytes = (json: unknown): Buffer =>
  typeof json === 'string' && json.length % 4 === 0 && BASE64.test(json)
    ? Buffer.from(json, 'base64')
    : mismatch('must be a string in base64')

function decimalReader(scale: number, { onFree }: ReadOptions): JsonReader {
  return (json) => {
    if (typeof json === 'number') throw new RoundedNumber()
    const number = exactNumberOf(json)
    if (number === undefined) return json === '' ? mismatch('is an empty decimal') : readBytes(json)
    const bytes =
      decimalBytes(number.text, scale) ?? mismatch(`has more decimal places than its scale of ${scale} allows`)
    onFree?.(Math.max(0, bytes.length - number.text.length))
    return bytes
  }
}

function integerReader(bits: number): JsonReader {
  const limit = 2 ** (bits - 1)
  const wrong = (): never => mismatch(`must be an integer of at most ${bits} bits`)
  return (json) => {
    if (Number.isSafeInteger(json))
      return (json as number) >= -limit && (json as number) < limit ? (json as number) : wrong()
    if (Number.isInteger(json)) throw new RoundedNumber()
    const exact = integerOf(exactNumberOf(json))
    if (exact === undefined || exact !== BigInt.asIntN(bits, exact)) return wrong()
    return int64Value(exact)
  }
}

function structReader(
  { fields }: StructSchema,
  readerOf: (schema: Schema) => JsonReader,
  { isLossless, onFree }: ReadOptions
): JsonReader {
  const names = fields.map(({ name }) => name)
  const readers = fields.map(({ schema }) => readerOf(schema))
  const declared = new Set(names)
  const hasInheritedName = names.some((name) => name in Object.prototype)
  return (json) => {
    if (!isObject(json)) return mismatch('must be an object')
    if (isLossless && !Object.keys(json).every((name) => declared.has(name))) mismatch('has an undeclared property')
    const values: Value[] = []
    try {
      for (const name of names) {
        const member = hasInheritedName && !Object.hasOwn(json, name) ? undefined : json[name]
        if (member === undefined) onFree?.(1)
        values.push(readers[values.length]!(member))
      }
    } catch (error) {
      throw Mismatch.inField(error, names[values.length]!)
    }
    return values
  }
}
