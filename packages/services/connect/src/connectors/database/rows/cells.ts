import { tryParseJson } from '@gregor/base'
import {
  bufferOf,
  debeziumTypes,
  fieldOf,
  isList,
  isMap,
  JsonNumber,
  parseDecimal,
  parseJson,
  RecordError,
  scaledInteger,
  type Schema,
  shortestFloat,
  temporalOf,
  type Value
} from '@gregor/data'
import { logicalText, plainJson } from '../../../values/plain-json.ts'
import { postgresTypeOf } from '../../../values/postgres-type.ts'
import type { Engine } from '../config/jdbc-url.ts'
import type { Column } from '../database.ts'
import { checkMysqlNumbers } from './json-numbers.ts'
import { fitTemporal, intervalMicros, intervalText, tooPrecise, untypedTemporal } from './times.ts'

/** Converts a value that is not null to the text that the database reads, or throws a RecordError. */
export type Encoder = (value: Value) => string

export interface Conversion {
  readonly engine: Engine
  readonly schema: Schema | null
  readonly column: Column
  /** The value is part of a Debezium change event, whose conventions apply even without a schema. */
  readonly isEnvelope: boolean
}

const INTEGER_DIGITS_MAX = 20
const FLOAT_MAX = 2 ** 128 - 2 ** 104
const BASE64 = /^[A-Za-z\d+/]*={0,2}$/

const isNumber = (value: Value): boolean =>
  typeof value === 'number' || typeof value === 'bigint' || value instanceof JsonNumber
const quoted = (text: string): string => `"${text.replaceAll(/["\\]/g, '\\$&')}"`

export function encoderOf(conversion: Conversion): Encoder {
  const { engine, schema, column, isEnvelope } = conversion
  const text = textEncoder(schema, engine)
  if (column.isArray) return arrayEncoder(conversion, text)
  const isTemporal = schema !== null && temporalOf(schema) !== undefined
  const source = postgresTypeOf(schema)
  if (source === 'varbit' && engine === 'mysql' && column.kind !== 'text') {
    return () => {
      throw new RecordError('The column cannot keep the length of a bit string. Change it to a text type.')
    }
  }
  switch (column.kind) {
    case 'integer':
    case 'decimal':
    case 'float':
      if (schema?.name === debeziumTypes.interval) return (value) => intervalMicros(value as string)
      return numberEncoder(conversion, isTemporal ? textEncoder(null, engine) : text)
    case 'date':
    case 'time':
    case 'timestamp':
    case 'timestamptz':
      return (value) => {
        const iso = !isTemporal && isNumber(value) ? untypedTemporal(text(value), column, isEnvelope) : text(value)
        return fitTemporal(iso, column, engine)
      }
    case 'interval':
      return (value) => (isNumber(value) ? durationOf(conversion, text(value)) : text(value))
    case 'bytes':
      return (value) => bytesOf(schema, value, text).toString('hex')
    case 'bits':
      return (value) => bitsOf(conversion, value, text)
    case 'json':
      return (value) => {
        // Debezium sends a JSON column as a string. Any other string is written as a JSON string value.
        const isDocument =
          typeof value === 'string' && !source?.endsWith('[]') && (isEnvelope || isJsonText(schema, value))
        const json = isDocument ? text(value) : plainJson(schema, value)
        return engine === 'mysql' ? checkMysqlNumbers(json) : json
      }
    case 'hstore':
      return (value) => hstoreOf(value, text)
    case 'point': {
      const coordinate = textEncoder(null, engine)
      return (value) => {
        const [x, y] = ['x', 'y'].map((name) => fieldOf(schema, value, name)?.value)
        return x === undefined || y === undefined ? text(value) : `(${coordinate(x)},${coordinate(y)})`
      }
    }
    case 'text':
      if (source === 'hstore' && engine === 'postgres') return (value) => hstoreOf(value, text)
      // MariaDB's JSON type is text that must be valid JSON.
      return source?.endsWith('[]') && engine === 'mysql' ? (value) => plainJson(schema, value) : text
    case 'boolean':
      return text
  }
}

function durationOf({ schema, isEnvelope }: Conversion, number: string): string {
  if (schema?.name === debeziumTypes.nanoDuration) {
    if (BigInt(number) % 1000n !== 0n) throw tooPrecise()
    return intervalText(BigInt(number) / 1000n)
  }
  const isMicros = schema?.name === debeziumTypes.microDuration || (schema === null && isEnvelope) || number === '0'
  if (isMicros && /^-?\d+$/.test(number)) return intervalText(BigInt(number))
  throw new RecordError('The number has no unit. Send an interval as an ISO 8601 string, such as PT90S.')
}

function isJsonText(schema: Schema | null, text: string): boolean {
  if (schema?.name === debeziumTypes.json) return true
  return /^\s*[[{]/.test(text) && tryParseJson(text) !== undefined
}

/**
 * The maximum float value is printed in full, because its shortest decimal form is slightly larger and MySQL rejects
 * that form.
 */
const floatText = (float: number): string =>
  Object.is(float, -0) ? '-0' : String(Math.abs(float) === FLOAT_MAX ? float : shortestFloat(float))

function textEncoder(schema: Schema | null, engine: Engine): Encoder {
  const logical = schema === null ? undefined : logicalText(schema)
  if (logical !== undefined) return logical
  if (schema?.type === 'float32') return (value) => floatText(Math.fround(value as number))
  const invalid = engine === 'postgres' ? /[\0\p{Surrogate}]/u : /\p{Surrogate}/u
  return (value) => {
    if (typeof value === 'string') {
      if (!invalid.test(value)) return value
      const isNul = engine === 'postgres' && value.includes('\0')
      throw new RecordError(isNul ? 'Postgres cannot store a NUL character.' : 'The text is not valid Unicode.')
    }
    if (typeof value !== 'object') return Object.is(value, -0) ? '-0' : String(value)
    if (value instanceof JsonNumber) return value.text
    return value instanceof Uint8Array ? bufferOf(value).toString('base64') : plainJson(schema, value)
  }
}

/**
 * Validates numbers, because both databases silently round extra decimal places, and MySQL treats non-numeric text as 0
 * in comparisons.
 */
function numberEncoder({ engine, column }: Conversion, text: Encoder): Encoder {
  const scale = column.kind === 'integer' ? 0 : column.scale
  const fraction = scale === undefined ? '(?:\\.\\d+)?' : scale > 0 ? `(?:\\.\\d{1,${scale}})?` : ''
  const usual = new RegExp(`^-?(?:0|[1-9]\\d*)${fraction}$`)
  return (value) => {
    if (typeof value === 'boolean' && column.kind === 'integer') return value ? '1' : '0'
    const given = text(value)
    if (usual.test(given)) return given
    const number = parseDecimal(given)
    if (number === undefined) {
      if (engine === 'postgres' && /^(?:NaN|[+-]?Inf(?:inity)?)$/i.test(given)) return given
      // These are the names that Debezium uses when it writes decimals as strings.
      const [, sign] = /^(POSITIVE|NEGATIVE)_INFINITY$/.exec(given) ?? []
      if (engine === 'postgres' && sign !== undefined) return sign === 'POSITIVE' ? 'Infinity' : '-Infinity'
      throw new RecordError('The value is not a number that the column can store.')
    }
    if (scale !== undefined && -number.exponent > scale) {
      throw new RecordError(`The column keeps only ${scale} decimal places, so digits would be lost.`)
    }
    if (column.kind !== 'integer') return given
    const integer = scaledInteger(number, 0, INTEGER_DIGITS_MAX)
    if (integer === undefined) throw new RecordError('The number is out of range.')
    return String(integer)
  }
}

function bytesOf(schema: Schema | null, value: Value, text: Encoder): Buffer {
  if (value instanceof Uint8Array) return bufferOf(value)
  if (schema !== null) return Buffer.from(typeof value === 'string' ? value : text(value))
  if (typeof value === 'string' && value.length % 4 === 0 && BASE64.test(value)) return Buffer.from(value, 'base64')
  throw new RecordError('Without a schema, bytes must be a base64 string.')
}

/** Debezium writes a bit string as a little-endian integer, and a single bit as a boolean. */
function bitsOf({ schema, column, isEnvelope }: Conversion, value: Value, text: Encoder): string {
  if (typeof value === 'boolean') return value ? '1' : '0'
  if (value instanceof Uint8Array || (schema === null && isEnvelope)) {
    const hex = Buffer.from(bytesOf(schema, value, text).toReversed()).toString('hex')
    const length = column.scale ?? (postgresTypeOf(schema) === 'bit' ? Number(schema!.parameters?.['length']) : 0)
    return (hex === '' ? '' : BigInt(`0x${hex}`).toString(2)).padStart(length, '0')
  }
  if (typeof value === 'string' && /^[01]*$/.test(value)) return value
  throw new RecordError('A bit string must consist of 0 and 1.')
}

/** Returns the text as Postgres prints it, so that it also suits a text column. */
function hstoreOf(value: Value, text: Encoder): string {
  const parsed = typeof value === 'string' ? parseJson(value) : undefined
  const entries = parsed?.ok ? parsed.value : value
  if (!isMap(entries)) throw new RecordError('The value is not a map.')
  const part = (item: Value): string => (item === null ? 'NULL' : quoted(text(item)))
  return Array.from(entries, ([key, item]) => `${part(key)}=>${part(item)}`).join(', ')
}

function arrayEncoder(conversion: Conversion, text: Encoder): Encoder {
  const { column } = conversion
  let { schema } = conversion
  while (schema?.type === 'array') schema = schema.items
  const item = encoderOf({ ...conversion, schema, column: { ...column, isArray: false } })
  const prefix = column.kind === 'bytes' ? '\\x' : ''
  const element = (value: Value): string => {
    if (value === null) return 'NULL'
    const isNested = isList(value) && schema?.type !== 'struct' && column.kind !== 'json'
    return isNested ? list(value) : quoted(prefix + item(value))
  }
  const list = (values: readonly Value[]): string => `{${values.map(element).join(',')}}`
  return (value) => (isList(value) ? list(value) : text(value))
}
