import type { Column } from '../../engine/database.ts'
import { contains, parseType } from '../../engine/types.ts'

/**
 * A `write` that is not needed does no harm, but a skipped one leaves a wrong row. For a `check` it is the other way
 * around: it must not raise a false alarm.
 */
export type Purpose = 'write' | 'check'

/** The functions whose last digits depend on the order in which they add floating-point numbers. */
const ADDS =
  /\b(?:\w*(?:sum|avg|mean)\w*|product|var_\w+|variance|stddev\w*|sem|corr|covar_\w+|regr_\w+|skewness|kurtosis\w*|entropy)"?\s*\(/i
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[^\s",:[\]{}]+|\S/g
const NUMBER = /^-?\d/

const isNear: Record<Purpose, (a: number, b: number) => boolean> = {
  write: (a, b) => Math.abs(a - b) <= 1e-13 * Math.abs(a),
  // Terms that cancel each other leave an error that is large compared with the sum.
  check: (a, b) => Math.abs(a - b) <= 1e-9 * Math.max(1, Math.abs(a))
}

const withoutLastZeros = (number: string): string =>
  /^-?\d+\.\d+$/.test(number) ? number.replace(/\.?0*$/, '') : number

/** Returns a function that tells whether two JSON objects are the same row of a SELECT's result. */
export function rowMatcher(
  select: string,
  columns: readonly Column[],
  purpose: Purpose
): (wanted: string, actual: string) => boolean {
  const floats = columns.filter(({ type }) => contains(parseType(type), (name) => /^(?:DOUBLE|FLOAT)$/.test(name)))
  const inexact = new Set(ADDS.test(select) ? floats.map(({ name }) => JSON.stringify(name)) : [])
  const isSameNumber = (wanted: string, actual: string, column: string): boolean => {
    if (purpose === 'check' && withoutLastZeros(wanted) === withoutLastZeros(actual)) return true
    const [a, b] = [Number(wanted), Number(actual)]
    // Whole numbers add up exactly in any order.
    const areWhole = Number.isSafeInteger(a) && Number.isSafeInteger(b)
    return inexact.has(column) && !areWhole && isNear[purpose](a, b)
  }
  return (wanted, actual) => {
    if (wanted === actual) return true
    if (purpose === 'write' && inexact.size === 0) return false
    // JSON.parse would round long integers and decimals.
    const [left, right] = [wanted.match(TOKEN) ?? [], actual.match(TOKEN) ?? []]
    let depth = 0
    let column = ''
    const isSameToken = (token: string, index: number): boolean => {
      if (token === '{') depth++
      else if (token === '}') depth--
      else if (token === ':' && depth === 1) column = left[index - 1]!
      const other = right[index]!
      return token === other || (NUMBER.test(token) && NUMBER.test(other) && isSameNumber(token, other, column))
    }
    return left.length === right.length && left.every(isSameToken)
  }
}
