import {
  debeziumTypes,
  logicalTypes,
  PRECISION,
  RecordError,
  textDecimalSchema,
  unscaledBytes,
  type Value
} from '@gregor/data'
import type { Config } from '../../../kit/index.ts'
import { hasDebeziumSchemas } from '../settings.ts'
import { type ColumnType, type Fidelity, fieldsOf, lossy, named, plain } from './column-type.ts'

const SAFE_DIGITS_MAX = 15
/** The type modifier of `numeric` includes the size of a value's header. */
const HEADER_BYTES = 4
const specialNames: Readonly<Record<string, string>> = {
  NaN: 'NAN',
  Infinity: 'POSITIVE_INFINITY',
  '-Infinity': 'NEGATIVE_INFINITY'
}

export const parseInt64 = (text: string): Value => (text.length <= SAFE_DIGITS_MAX ? Number(text) : BigInt(text))

function unscaled(text: string): bigint {
  if (text in specialNames)
    throw new RecordError(`${text} cannot be written as a decimal. Set decimal.handling.mode to string or double.`)
  return BigInt(text.replace('.', ''))
}

const variableScale: ColumnType = {
  schema: {
    type: 'struct',
    optional: false,
    name: debeziumTypes.variableScaleDecimal,
    version: 1,
    doc: 'Variable scaled decimal',
    fields: fieldsOf({ scale: plain('int32'), value: plain('bytes') })
  },
  parse: (text) => {
    const point = text.indexOf('.')
    let end = text.length
    if (point >= 0) while (text[end - 1] === '0') end--
    return [point < 0 ? 0 : end - point - 1, unscaledBytes(unscaled(text.slice(0, end)))]
  },
  zero: [0, unscaledBytes(0n)]
}

/** The number of digits in the largest `money` value. */
const MONEY_DIGITS = 19

function decimalType(config: Config, scale: number, digits: number | undefined, parameters = {}): ColumnType {
  const mode = config.string('decimal.handling.mode')
  if (mode === 'double') return { schema: plain('float64'), parse: Number, zero: 0 }
  if (mode === 'string') {
    const zero = scale > 0 ? `0.${'0'.repeat(scale)}` : '0'
    const type = digits === undefined ? undefined : { precision: digits, scale }
    const schema = hasDebeziumSchemas(config) ? plain('string') : textDecimalSchema(type, false)
    return { schema, parse: (text) => specialNames[text] ?? text, zero }
  }
  const divisor = 10n ** BigInt(Math.max(0, -scale))
  return {
    schema: { ...named('bytes', logicalTypes.decimal), parameters: { scale: String(scale), ...parameters } },
    // PostgreSQL prints exactly as many decimal places as the column's scale.
    parse: (text) => unscaledBytes(unscaled(text) / divisor),
    zero: unscaledBytes(0n)
  }
}

export function numericType(config: Config, modifier: number): ColumnType {
  if (modifier < 0)
    return config.string('decimal.handling.mode') === 'precise' ? variableScale : decimalType(config, 0, undefined)
  const bits = modifier - HEADER_BYTES
  // The scale is a signed number of 11 bits.
  return decimalType(config, (bits << 21) >> 21, bits >> 16, { [PRECISION]: String(bits >> 16) })
}

/** The symbols and separators depend on the server's `lc_monetary`, so only the digits and the sign are read. */
export function moneyType(config: Config, scale: number): ColumnType {
  const decimal = decimalType(config, scale, MONEY_DIGITS)
  const parse = (text: string) => {
    const digits = text.replaceAll(/\D/g, '').padStart(scale + 1, '0')
    const number = scale === 0 ? digits : `${digits.slice(0, -scale)}.${digits.slice(-scale)}`
    return decimal.parse(/[-(]/.test(text) ? `-${number}` : number)
  }
  return { ...decimal, parse }
}

/** `length` is -1 if there is no limit. */
export function bitsType(length: number, isVarying: boolean, fidelity: Fidelity): ColumnType {
  if (isVarying && fidelity === 'exact') return { schema: plain('string'), parse: (text) => text, zero: '' }
  const type = numberedBits(length)
  if (!isVarying || fidelity === 'lossy') return type
  // A reader pads the number with zeros to the length in the schema.
  const isKept = (text: string) => (length < 0 ? !text.startsWith('0') : text.length === length)
  return { ...type, parse: (text) => (isKept(text) ? type.parse(text) : lossy('the length of this bit string')) }
}

function numberedBits(length: number): ColumnType {
  if (length === 1) return { schema: plain('boolean'), parse: (text) => text === '1', zero: false }
  return {
    schema: {
      ...named('bytes', debeziumTypes.bits),
      parameters: { length: String(length < 0 ? 2 ** 31 - 1 : length) }
    },
    // Debezium writes the bits as a little-endian number without leading zeros.
    parse: (text) => {
      const bits = text.replace(/^0+/, '')
      return Uint8Array.from({ length: Math.ceil(bits.length / 8) }, (_, index) => {
        const end = bits.length - 8 * index
        return Number.parseInt(bits.slice(Math.max(0, end - 8), end), 2)
      })
    },
    zero: new Uint8Array()
  }
}
