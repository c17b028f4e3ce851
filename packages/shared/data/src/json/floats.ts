import { type DecimalNumber, isSameDecimal, parseDecimal, scaledInteger } from './decimal-number.ts'

export type FloatKind = 'float' | 'double'

/** The strings that stand for the numbers that JSON cannot write. */
export const NOT_FINITE: readonly unknown[] = ['NaN', 'Infinity', '-Infinity']

const FLOAT_DIGITS_MAX = 9
/** The maximum number of digits that `toExponential` supports. */
const DIGITS_MAX = 100

/** Returns the shortest decimal that maps to the same 32-bit float, such as 0.1 instead of 0.10000000149011612. */
export function shortestFloat(value: number): number {
  for (let digits = 1; digits <= FLOAT_DIGITS_MAX; digits++) {
    const short = Number(value.toPrecision(digits))
    if (Object.is(Math.fround(short), value)) return short
  }
  return value
}

/** NaN and the infinities are printed as strings. Some JSON parsers read `-0` as 0 but preserve `-0.0`. */
export function printFloat(kind: FloatKind, value: number): string {
  if (Object.is(value, -0)) return '-0.0'
  return Number.isFinite(value) ? String(kind === 'float' ? shortestFloat(value) : value) : `"${value}"`
}

const nearest = (kind: FloatKind, text: string): number => (kind === 'float' ? Math.fround(Number(text)) : Number(text))

/**
 * Parses a float or double, or returns undefined if a digit would be lost. For a float, both 0.1 and 0.100000001 are
 * accepted, because each equals the stored value rounded to that many digits. 16777217 and 1e300 are rejected.
 */
export function exactFloat(kind: FloatKind, text: string): number | undefined {
  const stored = nearest(kind, text)
  if (!Number.isFinite(stored)) return undefined
  if (String(stored) === text) return stored
  const typed = parseDecimal(text)
  if (typed === undefined || typed.digits === '') return typed && stored
  if (stored === 0 || typed.digits.length > DIGITS_MAX) return undefined
  const isShortest = [printFloat(kind, stored), String(stored)].some((one) => isSameDecimal(typed, parseDecimal(one)!))
  return isShortest || isRounded(typed, stored) ? stored : undefined
}

/** Programming languages break rounding ties differently, so both neighboring values are accepted. */
function isRounded(typed: DecimalNumber, value: number): boolean {
  const exact = parseDecimal(value.toExponential(DIGITS_MAX))!
  const scale = -Math.min(typed.exponent, exact.exponent)
  const difference = scaledInteger(typed, scale, Infinity)! - scaledInteger(exact, scale, Infinity)!
  return 2n * (difference < 0n ? -difference : difference) <= 10n ** BigInt(typed.exponent + scale)
}

/** Returns a sentence fragment that explains why `exactFloat` rejected a number. */
export function whyNotExact(kind: FloatKind, text: string): string {
  const stored = nearest(kind, text)
  if (!Number.isFinite(stored)) return `is too large for a ${kind}. Send a smaller number, or use a wider type`
  return `would be rounded to ${printFloat(kind, stored)} as a ${kind}. Send the rounded number, or use a wider type`
}
