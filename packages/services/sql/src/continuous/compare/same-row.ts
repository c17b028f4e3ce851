import { itemsOf } from '@gregor/base/format'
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
const STRING = String.raw`"[^"\\]*(?:\\.[^"\\]*)*"`
const TOKEN = new RegExp(String.raw`${STRING}|[^\s",:[\]{}]+|\S`, 'g')
const NUMBER = /^-?\d/

const isNear: Record<Purpose, (a: number, b: number) => boolean> = {
  write: (a, b) => Math.abs(a - b) <= 1e-13 * Math.abs(a),
  // Terms that cancel each other leave an error that is large compared with the sum.
  check: (a, b) => Math.abs(a - b) <= 1e-9 * Math.max(1, Math.abs(a))
}

/** Removes trailing zeros, and the sign of -0. SQL takes -0 for 0, so a group or a maximum may have either. */
const plainNumber = (number: string): string =>
  /^-?\d+\.\d+$/.test(number) ? number.replace(/\.?0*$/, '').replace(/^-0$/, '0') : number

const withoutNulls = (json: string): string =>
  json
    .replaceAll(new RegExp(`${STRING}(:null,?)?`, 'g'), (text, isNull?: string) => (isNull === undefined ? text : ''))
    .replaceAll(new RegExp(`${STRING}|,(?=})`, 'g'), (text) => (text === ',' ? '' : text))

/** Tells whether two JSON objects are the same row. `other` excuses the columns in which it differs from `wanted`. */
export type RowMatcher = (wanted: string, actual: string, other?: string) => boolean

export function rowMatcher(select: string, columns: readonly Column[], purpose: Purpose): RowMatcher {
  const inexact = new Set(ADDS.test(select) ? columns.filter(hasFloats).map(({ name }) => JSON.stringify(name)) : [])
  const isSameNumber = (wanted: string, actual: string, column: string): boolean => {
    if (!NUMBER.test(wanted) || !NUMBER.test(actual)) return false
    if (purpose === 'check' && plainNumber(wanted) === plainNumber(actual)) return true
    const [a, b] = [Number(wanted), Number(actual)]
    // Whole numbers add up exactly in any order.
    const areWhole = Number.isSafeInteger(a) && Number.isSafeInteger(b)
    return inexact.has(column) && !areWhole && isNear[purpose](a, b)
  }
  // JSON.parse would round long integers and decimals.
  const membersOf = (row: string): Map<string, string[]> => {
    // A row that was written before its view got another column lacks that column.
    const members = itemsOf(purpose === 'check' ? withoutNulls(row) : row).map((member) => member.match(TOKEN) ?? [''])
    return new Map(members.map((tokens) => [tokens[0]!, tokens]))
  }
  const isSameMember = (left: readonly string[] = [], right: readonly string[] = []): boolean =>
    left.length === right.length &&
    left.every((token, index) => token === right[index] || isSameNumber(token, right[index]!, left[0]!))
  return (wanted, actual, other = wanted) => {
    if (wanted === actual) return true
    if ((purpose === 'write' && inexact.size === 0) || !actual.startsWith('{') || !actual.endsWith('}')) return false
    const [left, right, others] = [membersOf(wanted), membersOf(actual), membersOf(other)]
    return [...new Set([...left.keys(), ...right.keys()])].every(
      (name) => isSameMember(left.get(name), right.get(name)) || !isSameMember(left.get(name), others.get(name))
    )
  }
}

export const hasFloats = ({ type }: Column): boolean =>
  contains(parseType(type), (name) => name === 'DOUBLE' || name === 'FLOAT')
