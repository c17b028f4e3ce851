/** The exact value of a number literal: `digits` times ten to the power of `exponent`. */
export interface DecimalNumber {
  readonly isNegative: boolean
  /** The digits without leading or trailing zeros. Empty for 0. */
  readonly digits: string
  readonly exponent: number
  /** The number of decimal places as written, which is 2 for `1.10` and -3 for `1e3`. */
  readonly scale: number
}

const NUMBER = /^([+-]?)(?=\.?\d)(\d*)(?:\.(\d*))?(?:e([+-]?\d+))?$/i

/** Accepts JSON numbers, as well as forms such as `+1`, `.5` and `007`. */
export function parseDecimal(text: string): DecimalNumber | undefined {
  const [, sign, whole, fraction = '', power = '0'] = NUMBER.exec(text) ?? []
  if (whole === undefined) return undefined
  const all = whole + fraction
  let end = all.length
  while (all[end - 1] === '0') end--
  const digits = all.slice(0, end).replace(/^0+/, '')
  const scale = fraction.length - Number(power)
  return { isNegative: sign === '-', digits, exponent: digits === '' ? 0 : all.length - end - scale, scale }
}

export const isSameDecimal = (a: DecimalNumber, b: DecimalNumber): boolean =>
  a.digits === b.digits && a.exponent === b.exponent && a.isNegative === b.isNegative

/** Multiplies by 10 ** `scale`. Returns undefined if the result is not an integer or exceeds `digitsMax` digits. */
export function scaledInteger(number: DecimalNumber, scale: number, digitsMax: number): bigint | undefined {
  if (number.digits === '') return 0n
  const zeros = number.exponent + scale
  if (!(zeros >= 0 && number.digits.length + zeros <= digitsMax)) return undefined
  return BigInt(`${number.isNegative ? '-' : ''}${number.digits}${'0'.repeat(zeros)}`)
}

const signOf = ({ digits, isNegative }: DecimalNumber): number => (digits === '' ? 0 : isNegative ? -1 : 1)

/** Returns a negative number if `a` is less than `b`, 0 if they are equal, and a positive number otherwise. */
export function compareDecimals(a: DecimalNumber, b: DecimalNumber): number {
  if (signOf(a) !== signOf(b)) return signOf(a) - signOf(b)
  const byMagnitude = a.digits.length + a.exponent - (b.digits.length + b.exponent)
  return signOf(a) * (byMagnitude || Number(a.digits > b.digits) - Number(a.digits < b.digits))
}

/** Returns whether the exact quotient is an integer. The divisor must not be 0. */
export function isMultiple(number: DecimalNumber, divisor: DecimalNumber): boolean {
  if (number.digits === '') return true
  // Cap the number of zeros. The divisor has fewer than four factors of 2 or 5 per digit, so more zeros cannot change
  // the result.
  const zeros = Math.min(number.exponent - divisor.exponent, 4 * divisor.digits.length)
  return zeros >= 0 && BigInt(number.digits + '0'.repeat(zeros)) % BigInt(divisor.digits) === 0n
}
