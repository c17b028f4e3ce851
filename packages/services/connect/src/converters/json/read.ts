import { integerOf, JsonNumber } from '@gregor/schemas'
import { logicalTypes, type Schema, type StructSchema, type Value } from '../../kit/index.ts'
import { decimalBytes, perSchema, scaleOf } from '../../values/index.ts'
import { Mismatch, mismatch, valueForNull } from '../mismatch.ts'

/** The input is the result of `JSON.parse`, or the same form with a JsonNumber in place of each number. */
export type JsonReader = (json: unknown) => Value

/** `JSON.parse` may have rounded a number. The caller must parse the text again and keep all digits. */
export class RoundedNumber extends Error {}

const integerBits = { int8: 8, int16: 16, int32: 32, int64: 64 } as const
const BASE64 = /^[A-Za-z0-9+/]*={0,2}$/

export const isObject = (json: unknown): json is Readonly<Record<string, unknown>> =>
  typeof json === 'object' && json !== null && !Array.isArray(json) && !(json instanceof JsonNumber)

/** Returns the reader of each schema. Unlike Kafka's JsonConverter, a reader never truncates a value to make it fit. */
export function jsonReaders(replacesNull: boolean): (schema: Schema) => JsonReader {
  const readerOf = perSchema((schema): JsonReader => {
    const read = compile(schema, readerOf)
    return (json) => (json === null || json === undefined ? valueForNull(schema, replacesNull) : read(json))
  })
  return readerOf
}

function compile(schema: Schema, readerOf: (schema: Schema) => JsonReader): JsonReader {
  switch (schema.type) {
    case 'string':
      return (json) => (typeof json === 'string' ? json : mismatch('must be a string'))
    case 'boolean':
      return (json) => (typeof json === 'boolean' ? json : mismatch('must be true or false'))
    case 'float32':
      return (json) => Math.fround(readFloat(json))
    case 'float64':
      return readFloat
    case 'bytes':
      return schema.name === logicalTypes.decimal ? decimalReader(scaleOf(schema)) : readBytes
    case 'array': {
      const read = readerOf(schema.items)
      return (json) => (Array.isArray(json) ? json.map((item) => read(item)) : mismatch('must be an array'))
    }
    case 'map': {
      const [readKey, read] = [readerOf(schema.keys), readerOf(schema.values)]
      const entriesOf = schema.keys.type === 'string' ? membersOf : pairsOf
      return (json) => new Map(entriesOf(json).map(([key, item]) => [readKey(key), read(item)]))
    }
    case 'struct':
      return structReader(schema, readerOf)
    default:
      return integerReader(integerBits[schema.type])
  }
}

const membersOf = (json: unknown): unknown[][] =>
  isObject(json) ? Object.entries(json) : mismatch('must be an object')

const pairsOf = (json: unknown): unknown[][] =>
  Array.isArray(json) && json.every((pair) => Array.isArray(pair) && pair.length === 2)
    ? (json as unknown[][])
    : mismatch('must be an array of pairs, because the keys of the map are not strings')

function readFloat(json: unknown): number {
  if (typeof json === 'number') return json
  if (json instanceof JsonNumber) return json.value
  return json === 'NaN' || json === 'Infinity' || json === '-Infinity' ? Number(json) : mismatch('must be a number')
}

const readBytes = (json: unknown): Buffer =>
  typeof json === 'string' && json.length % 4 === 0 && BASE64.test(json)
    ? Buffer.from(json, 'base64')
    : mismatch('must be a string in base64')

function decimalReader(scale: number): JsonReader {
  return (json) => {
    if (typeof json === 'number') throw new RoundedNumber()
    if (!(json instanceof JsonNumber)) return json === '' ? mismatch('is an empty decimal') : readBytes(json)
    return decimalBytes(json.text, scale) ?? mismatch(`has more decimal places than its scale of ${scale} allows`)
  }
}

function integerReader(bits: number): JsonReader {
  const limit = 2 ** (bits - 1)
  const wrong = (): never => mismatch(`must be an integer of at most ${bits} bits`)
  return (json) => {
    if (Number.isSafeInteger(json))
      return (json as number) >= -limit && (json as number) < limit ? (json as number) : wrong()
    if (Number.isInteger(json)) throw new RoundedNumber()
    const exact = json instanceof JsonNumber ? integerOf(json) : undefined
    if (exact === undefined || exact !== BigInt.asIntN(bits, exact)) return wrong()
    return Number.isSafeInteger(Number(exact)) ? Number(exact) : exact
  }
}

function structReader({ fields }: StructSchema, readerOf: (schema: Schema) => JsonReader): JsonReader {
  const names = fields.map(({ name }) => name)
  const readers = fields.map(({ schema }) => readerOf(schema))
  const hasInheritedName = names.some((name) => name in Object.prototype)
  return (json) => {
    if (!isObject(json)) return mismatch('must be an object')
    const values: Value[] = []
    try {
      for (const name of names)
        values.push(readers[values.length]!(hasInheritedName && !Object.hasOwn(json, name) ? null : json[name]))
    } catch (error) {
      throw Mismatch.inField(error, names[values.length]!)
    }
    return values
  }
}
