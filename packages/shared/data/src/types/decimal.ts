import { parseDecimal, scaledInteger } from '../json/decimal-number.ts'
import { bufferOf } from './access.ts'
import { logicalTypes } from './names.ts'
import { type Decimal, RecordError, type Schema } from './schema.ts'

/**
 * PostgreSQL's longest numbers have this many digits. The limit prevents a short input such as `1e999999999` from
 * exhausting memory.
 */
const DIGITS_MAX = 147_455
/** Buffer reads integers of up to this many bytes without a BigInt. */
const SMALL_BYTES_MAX = 6

/** The schema parameter that holds the precision of a decimal. */
export const PRECISION = 'connect.decimal.precision'

export const scaleOf = (schema: Schema): number => Number(schema.parameters?.['scale'] ?? 0)

export interface DecimalType {
  readonly precision: number
  readonly scale: number
}

/** Most readers of Parquet and most databases support this many digits. */
export const PRECISION_MAX = 38

export const decimalSchema = ({ precision, scale }: DecimalType, optional: boolean): Schema => ({
  type: 'bytes',
  optional,
  name: logicalTypes.decimal,
  parameters: { scale: String(scale), [PRECISION]: String(precision) }
})

/** The prefix of the parameters that Debezium adds with `datatype.propagate.source.type`. */
const SOURCE_COLUMN = '__debezium.source.column.'

/** Returns the schema of a string that holds a decimal. Without `type`, each value has its own scale. */
export const textDecimalSchema = (type: DecimalType | undefined, optional: boolean): Schema => ({
  type: 'string',
  optional,
  parameters: {
    [`${SOURCE_COLUMN}type`]: 'NUMERIC',
    ...(type && { [`${SOURCE_COLUMN}length`]: String(type.precision), [`${SOURCE_COLUMN}scale`]: String(type.scale) })
  }
})

export const isTextDecimal = ({ type, parameters }: Schema): boolean =>
  type === 'string' && /^(?:NUMERIC|DECIMAL)$/i.test(parameters?.[`${SOURCE_COLUMN}type`] ?? '')

/** Returns undefined unless the schema is that of a decimal string with a fixed scale. */
export function textDecimalOf(schema: Schema): DecimalType | undefined {
  const precision = Number(schema.parameters?.[`${SOURCE_COLUMN}length`])
  const scale = Number(schema.parameters?.[`${SOURCE_COLUMN}scale`])
  if (!isTextDecimal(schema) || !Number.isInteger(precision) || !Number.isInteger(scale)) return undefined
  // PostgreSQL allows a declared precision of up to 1,000 digits. If no precision is declared, its JDBC driver reports
  // 0 or a number above that limit.
  return precision >= 1 && precision <= 1000 ? { precision: Math.max(precision, scale), scale } : undefined
}

/** Reads a big-endian integer in two's complement. */
export function unscaledOf(bytes: Uint8Array): bigint {
  if (bytes.length === 0) throw new RecordError('A decimal must have at least one byte.')
  const buffer = bufferOf(bytes)
  if (bytes.length <= SMALL_BYTES_MAX) return BigInt(buffer.readIntBE(0, bytes.length))
  return BigInt.asIntN(8 * bytes.length, BigInt(`0x${buffer.toString('hex')}`))
}

/** Returns the shortest big-endian two's complement, as Java's `BigInteger.toByteArray` does. */
export function unscaledBytes(unscaled: bigint): Buffer {
  const magnitude = (unscaled < 0n ? ~unscaled : unscaled).toString(16)
  const length = (magnitude.length + (magnitude[0]! >= '8' ? 2 : 1)) >> 1
  const hex = unscaled < 0n ? BigInt.asUintN(8 * length, unscaled).toString(16) : magnitude
  return Buffer.from(hex.padStart(2 * length, '0'), 'hex')
}

/** Returns undefined if the bytes are empty, or if the number would be too long to print. */
export const decimalIn = (bytes: Uint8Array, scale: number): Decimal | undefined =>
  bytes.length > 0 && bytes.length <= DIGITS_MAX / 2 && Number.isInteger(scale) && Math.abs(scale) <= DIGITS_MAX
    ? { unscaled: unscaledOf(bytes), scale }
    : undefined

/** Prints a JSON number that shows the scale, such as `1.50` or `15e2`. */
export function printDecimal({ unscaled, scale }: Decimal): string {
  if (scale <= 0) return scale === 0 ? String(unscaled) : `${unscaled}e${-scale}`
  const digits = String(unscaled < 0n ? -unscaled : unscaled).padStart(scale + 1, '0')
  return `${unscaled < 0n ? '-' : ''}${digits.slice(0, -scale)}.${digits.slice(-scale)}`
}

/** Returns the decimal with the scale in which it is written, or undefined if the text is not a number. */
export function decimalOfText(text: string): Decimal | undefined {
  const number = parseDecimal(text)
  if (number === undefined || Math.abs(number.scale) > DIGITS_MAX) return undefined
  const unscaled = scaledInteger(number, number.scale, DIGITS_MAX)
  return unscaled === undefined ? undefined : { unscaled, scale: number.scale }
}

/** Returns undefined if a digit would be lost, or if the result has more than `precision` digits. */
export function rescaled(decimal: Decimal, scale = decimal.scale, precision?: number): Decimal | undefined {
  let { unscaled } = decimal
  if (scale > decimal.scale) unscaled *= powerOfTen(scale - decimal.scale)
  else if (scale < decimal.scale) {
    const divisor = powerOfTen(decimal.scale - scale)
    if (unscaled % divisor !== 0n) return undefined
    unscaled /= divisor
  }
  const fits = precision === undefined || (unscaled < 0n ? -unscaled : unscaled) < powerOfTen(precision)
  return fits ? { unscaled, scale } : undefined
}

const smallPowers = Array.from({ length: 39 }, (_, exponent) => 10n ** BigInt(exponent))
const powerOfTen = (exponent: number): bigint =>
  smallPowers[exponent] ?? 10n ** BigInt(Math.min(exponent, 3 * DIGITS_MAX))

/** Returns undefined if the text is not a number, or if it has significant digits beyond `scale`. */
export function decimalBytes(text: string, scale: number): Buffer | undefined {
  const number = parseDecimal(text)
  const unscaled = number && scaledInteger(number, scale, DIGITS_MAX)
  return unscaled === undefined ? undefined : unscaledBytes(unscaled)
}
