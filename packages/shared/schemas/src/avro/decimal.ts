import { err, ok, type Result } from '@gregor/base'
import {
  type Decimal,
  decimalIn,
  type DecimalLogical,
  type DecimalNumber,
  excerpt,
  integerOf,
  type Json,
  JsonNumber,
  parseDecimal,
  printDecimal,
  rescaled,
  scaledInteger,
  unscaledBytes
} from '@gregor/data'
import { attempt } from '../refusal.ts'
import { ByteReader, ByteWriter } from './binary.ts'
import type { AvroType } from './model.ts'

/** The logical types `decimal` and `big-decimal`. */
export interface DecimalType {
  readonly precision: number
  /** Undefined for `big-decimal`, where each value has its own scale. */
  readonly scale: number | undefined
  /** The length in bytes if the type is a `fixed`. */
  readonly size: number | undefined
}

/** Limits how much work it takes to process a single number. PostgreSQL has the same maximum precision. */
export const DIGITS_MAX = 1000
const BYTES_MAX = 512
/** The number of digits that are preserved when a JSON parser uses doubles. */
const DOUBLE_DIGITS = 15

/** Returns undefined if the type is not a decimal. As the spec requires, invalid decimals are treated the same way. */
export function decimalOf(type: AvroType): DecimalType | undefined {
  if (type.kind !== 'bytes' && type.kind !== 'fixed') return undefined
  const { properties } = type
  const size = type.kind === 'fixed' ? type.size : undefined
  const logicalType = properties.get('logicalType')
  if (logicalType === 'big-decimal' && size === undefined) return { precision: DIGITS_MAX, scale: undefined, size }
  if (logicalType !== 'decimal') return undefined
  const precision = Number(integerOf(properties.get('precision')))
  const scale = properties.has('scale') ? Number(integerOf(properties.get('scale'))) : 0
  const isValid = precision > 0 && scale >= 0 && scale <= Math.min(precision, DIGITS_MAX) && (size ?? 0) <= BYTES_MAX
  return isValid ? { precision: Math.min(precision, DIGITS_MAX), scale, size } : undefined
}

/** A `big-decimal` is the bytes of the unscaled number, followed by the scale. */
export const bigDecimal: DecimalLogical = {
  kind: 'decimal',
  read(value) {
    const input = new ByteReader(value as Uint8Array)
    const parts = attempt(() => ({ unscaled: input.bytes(), scale: input.count() }))
    if (!parts.ok || input.left > 0 || Math.abs(parts.value.scale) > DIGITS_MAX) return undefined
    return decimalIn(parts.value.unscaled, parts.value.scale)
  },
  write({ unscaled, scale }) {
    const output = new ByteWriter()
    output.bytes(unscaledBytes(unscaled))
    output.long(scale)
    return output.finish()
  }
}

/**
 * Encodes a JSON value. On failure, returns a sentence fragment that explains what to send instead. Avro's JSON
 * encoding represents the bytes as a string, so a short string such as "1.5" is rejected as ambiguous.
 */
export function decimalBytes(type: DecimalType, json: Json, isStandardJson: boolean): Result<Uint8Array, string> {
  const text = json instanceof JsonNumber ? json.text : typeof json === 'string' ? json : ''
  // Parse a long string as a number, because raw bytes are very unlikely to form that many digits by chance.
  const number = json instanceof JsonNumber || text.length > DOUBLE_DIGITS ? parseDecimal(text) : undefined
  const given = number === undefined && !/[\u0100-\uffff]/.test(text) ? Buffer.from(text, 'latin1') : undefined
  const amount = given && amountOf(type, given)
  const isValid = amount !== undefined && rescaled(amount, amount.scale, type.precision) !== undefined
  if (isValid && !looksTyped(text, isStandardJson)) return ok(given!)
  const bytes = number && bytesOf(type, number)
  if (bytes !== undefined) return ok(bytes)
  if (isValid)
    return err(
      `is ${excerpt(json)}, which would be read as the bytes of the decimal ${printDecimal(amount)}. Send the amount as a JSON number, without quotes`
    )
  return err(`must be ${described(type)}${number ? '' : ', without quotes'}, but is ${excerpt(json)}`)
}

const typedForms = [
  /^ *[+-]?(?=[.,]?\d)[\d.,]+(?:e[+-]?\d+)? *$/i,
  // An amount with a currency or unit.
  /^(?=.*\d[.,]\d)[ -~£]+$/,
  // Base64.
  /^(?:[\w+/]{4})*[\w+/]{2}(?:[\w+/]=|==)$/
]

/** Whether the string is more likely to be a number than raw bytes. */
function looksTyped(text: string, isStandardJson: boolean): boolean {
  // In Avro's JSON encoding, the bytes of a typical amount can look like a number with one or two digits. For example,
  // 0.50 is encoded as "2", and 123.45 is encoded as "09".
  if (isStandardJson ? text.length <= 2 : /^0\d$/.test(text)) return false
  return typedForms.some((form) => form.test(text))
}

function described({ precision, scale, size }: DecimalType): string {
  if (scale === undefined) return `a number of at most ${precision} digits`
  const space = size === undefined ? '' : ` that fits in ${size} bytes`
  return `a number with at most ${precision - scale} digits before the point and ${scale} after it${space}`
}

function amountOf({ scale, size }: DecimalType, bytes: Buffer): Decimal | undefined {
  if (bytes.length > BYTES_MAX || bytes.length !== (size ?? bytes.length)) return undefined
  return scale === undefined ? bigDecimal.read(bytes) : decimalIn(bytes, scale)
}

function bytesOf({ precision, scale, size }: DecimalType, number: DecimalNumber): Uint8Array | undefined {
  const unscaled = scaledInteger(number, scale ?? number.scale, precision)
  if (unscaled === undefined || Math.abs(scale ?? number.scale) > DIGITS_MAX) return undefined
  if (scale === undefined) return bigDecimal.write({ unscaled, scale: number.scale }) as Uint8Array
  const bytes = unscaledBytes(unscaled)
  if (size === undefined) return bytes
  if (bytes.length > size) return undefined
  return Buffer.concat([Buffer.alloc(size - bytes.length, unscaled < 0n ? 0xff : 0), bytes])
}
