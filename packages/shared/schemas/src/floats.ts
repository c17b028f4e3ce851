import { type DecimalNumber, isSameDecimal, parseDecimal, scaledInteger } from './json/decimal-number.ts'

export type FloatKind = 'float' | 'double'

const FLOAT_DIGITS_MAX = 9
/** `toExponential` gives no more. */
const DIGITS_MAX = 100

/** The number with the fewest digits that is the same 32-bit float: 0.1 in place of 0.10000000149011612. */
export function shortestFloat(value: number): number {
  for (let digits = 1; digits <= FLOAT_DIGITS_MAX; digits++) {
    const short = Number(value.toPrecision(digits))
    if (Object.is(Math.fround(short), value)) return short
  }
  return value
}

/** JSON lacks NaN and the infinities, so they are strings. Some parsers take `-0` for the integer 0, but not `-0.0`. */
export function printFloat(kind: FloatKind, value: number): string {
  if (Object.is(value, -0)) return '-0.0'
  return Number.isFinite(value) ? String(kind === 'float' ? shortestFloat(value) : value) : `"${value}"`
}

const nearest = (kind: FloatKind, text: string): number => (kind === 'float' ? Math.fround(Number(text)) : Number(text))

/**
 * The float or double for a number text, or undefined if a digit of the text would be lost. A float keeps 0.1 and
 * 0.100000001, because both are the stored value rounded to their length. It does not keep 16777217 or 1e300.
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

/** Languages round ties differently, so both neighbours count. */
function isRounded(typed: DecimalNumber, value: number): boolean {
  const exact = parseDecimal(value.toExponential(DIGITS_MAX))!
  const scale = -Math.min(typed.exponent, exact.exponent)
  const difference = scaledInteger(typed, scale, Infinity)! - scaledInteger(exact, scale, Infinity)!
  return 2n * (difference < 0n ? -difference : difference) <= 10n ** BigInt(typed.exponent + scale)
}

/** Completes a sentence about a number that `exactFloat` has refused. */
export function whyNotExact(kind: FloatKind, text: string): string {
  const stored = nearest(kind, text)
  if (!Number.isFinite(stored)) return `is too large for a ${kind}. Send a smaller number, or use a wider type`
  return `would be rounded to ${printFloat(kind, stored)} as a ${kind}. Send that number, or use a wider type`
}
