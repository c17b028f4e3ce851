import { isSameDecimal, parseDecimal, PRECISION_MAX } from '@gregor/data'

/** A double holds every number with this many significant digits. */
export const DOUBLE_DIGITS = 15
/** The integer digits of a BIGINT. An inferred DECIMAL has as many, so that it holds every earlier value. */
const BIGINT_DIGITS = 19
/** A number that a double holds is taken as a measurement, not an amount, if it has more places than this. */
export const AMOUNT_PLACES_MAX = 9

/** JSON has no literals for these numbers, so Gregor's codecs print them as strings. */
export const nonFiniteNames = ['NaN', 'Infinity', '-Infinity']

/** What the numbers of a field need. Each member is a maximum or a count. */
export interface NumberProfile {
  /** The digits before and after the point. An integer that is written like `1.0` or `1e3` has one place. */
  readonly whole: number
  readonly places: number
  /** The size of the integers: 64 or 128. */
  readonly bits: number
  /** The numbers that look like results of floating-point arithmetic. */
  readonly floats: number
  /** The numbers that a double would print with other digits, and how many of them it would change in value. */
  readonly long: number
  readonly rounded: number
  /** The digits of the numbers that a double would change. */
  readonly roundedWhole: number
  readonly roundedPlaces: number
}

const none = { whole: 0, places: 0, bits: 64, floats: 0, long: 0, rounded: 0, roundedWhole: 0, roundedPlaces: 0 }

/** C's `%.17g` prints the double 0.1 as 0.10000000000000001. Such a number is `padded`. */
export function asDouble(text: string): 'same' | 'padded' | 'rounded' {
  const value = Number(text)
  if (String(value) === text) return 'same'
  if (!Number.isFinite(value)) return 'rounded'
  const written = parseDecimal(text)!
  if (written.digits === '' || isSameDecimal(written, parseDecimal(String(value))!)) return 'same'
  const { length } = written.digits
  const isPadded = length <= 100 && isSameDecimal(written, parseDecimal(value.toPrecision(length))!)
  return isPadded && /[.e]/i.test(text) ? 'padded' : 'rounded'
}

/** Returns undefined if no numeric type can hold the number. */
export function numberProfileOf(text: string, weight: number): NumberProfile | undefined {
  if (nonFiniteNames.includes(text)) return { ...none, floats: weight }
  const isInteger = !/[.e]/i.test(text)
  if (isInteger && text.length <= DOUBLE_DIGITS) return { ...none, whole: text.length }
  const { digits, exponent } = parseDecimal(text)!
  const whole = Math.max(digits.length + exponent, 0)
  const fits = (bits: number) => isInteger && whole <= 39 && BigInt.asIntN(bits, BigInt(text)) === BigInt(text)
  const places = fits(128) ? 0 : Math.max(-exponent, 1)
  const form = asDouble(text)
  if (form === 'rounded' && places > 0 && whole + places > PRECISION_MAX) return undefined
  const isFloat =
    form !== 'rounded' && places > AMOUNT_PLACES_MAX && (digits.length >= DOUBLE_DIGITS || /e/i.test(text))
  return {
    ...none,
    whole,
    places,
    ...(places === 0 && !fits(64) && { bits: 128 }),
    ...(isFloat && { floats: weight }),
    ...(form !== 'same' && { long: weight }),
    ...(form === 'rounded' && { rounded: weight, roundedWhole: whole, roundedPlaces: places })
  }
}

export const mergedNumbers = (a: NumberProfile, b: NumberProfile): NumberProfile => ({
  whole: Math.max(a.whole, b.whole),
  places: Math.max(a.places, b.places),
  bits: Math.max(a.bits, b.bits),
  floats: a.floats + b.floats,
  long: a.long + b.long,
  rounded: a.rounded + b.rounded,
  roundedWhole: Math.max(a.roundedWhole, b.roundedWhole),
  roundedPlaces: Math.max(a.roundedPlaces, b.roundedPlaces)
})

/** Which type fractions get if both DECIMAL and DOUBLE keep their digits. */
export type Fractions = 'DECIMAL' | 'DOUBLE'

/**
 * Returns the type for `count` numbers. By default, amounts are DECIMAL, so that their sums are exact, and measurements
 * are DOUBLE, whose products do not overflow. If no type holds all the numbers, the rarer ones make bad records.
 */
export function numberTypeOf(numbers: NumberProfile, count: number, preferred?: Fractions): string {
  const { whole, places, bits, floats, long, rounded, roundedWhole, roundedPlaces } = numbers
  if (places === 0) return bits === 64 ? 'BIGINT' : 'HUGEINT'
  if (preferred === 'DOUBLE' ? rounded === 0 : preferred === undefined && long === 0 && floats * 3 > count)
    return 'DOUBLE'
  if (whole + places <= PRECISION_MAX) return decimalOf(whole, places)
  if (rounded <= floats || roundedWhole + roundedPlaces > PRECISION_MAX) return 'DOUBLE'
  return decimalOf(roundedWhole, Math.min(places, PRECISION_MAX - Math.max(roundedWhole, BIGINT_DIGITS)), roundedPlaces)
}

/** The scale is even if there is room, so that a price of 9.5 does not have to widen again for 9.95. */
function decimalOf(whole: number, ...places: number[]): string {
  const needed = Math.max(...places)
  const scale = Math.min(needed + (needed % 2), PRECISION_MAX - whole)
  return `DECIMAL(${whole > BIGINT_DIGITS ? PRECISION_MAX : Math.min(BIGINT_DIGITS + scale, PRECISION_MAX)},${scale})`
}

/** Whether a DECIMAL can be an inferred one, or the result of arithmetic with one. */
export const isWideDecimal = (type: string): boolean => Number(/^DECIMAL\((\d+)/.exec(type)?.[1]) >= BIGINT_DIGITS
