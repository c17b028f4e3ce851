const FLOAT_DIGITS_MAX = 9

/** The number with the fewest digits that is the same 32-bit float: 0.1 in place of 0.10000000149011612. */
export function shortestFloat(value: number): number {
  for (let digits = 1; digits <= FLOAT_DIGITS_MAX; digits++) {
    const short = Number(value.toPrecision(digits))
    if (Object.is(Math.fround(short), value)) return short
  }
  return value
}
