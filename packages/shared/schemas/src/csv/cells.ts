import { err, ok, type Result } from '@gregor/base'
import type { FieldOutline, ValueKind } from '../value-outline.ts'
import type { NumberReader } from './numbers.ts'
import { CsvProblem } from './problem.ts'
import { timeJson } from './times.ts'

export type CellType = Pick<FieldOutline, 'kinds' | 'isOptional'>

/** Without a schema, every cell stays text. Guessing would turn the postal code 01234 into the number 1234. */
export const textType: CellType = { kinds: ['string'], isOptional: false }

export const isNumberType = ({ kinds }: CellType): boolean =>
  !kinds.includes('string') && (kinds.includes('number') || kinds.includes('integer'))

/**
 * Returns the JSON of a cell, or undefined if the field is to be omitted. Error messages are worded to complete the
 * sentence "The cell …".
 */
export function cellJson(
  cell: string,
  { kinds, isOptional }: CellType,
  numbers: NumberReader
): Result<string | undefined, string> {
  const allowsText = kinds.length === 0 || kinds.includes('string')
  if (cell === '') {
    if (kinds.includes('null')) return ok('null')
    if (isOptional) return ok(undefined)
    return allowsText ? ok('""') : err('is empty, but the schema requires a value')
  }
  let problem: string | undefined
  for (const kind of kinds) {
    if (kind === 'null' || kind === 'string') continue
    const json = typedJson(cell, kind, numbers)
    // If the type also allows text, keep the cell as text when conversion would change its spelling, as with 007.
    if (json.ok && (!allowsText || json.value === cell)) return json
    if (!json.ok) problem ??= json.error
  }
  return allowsText ? ok(JSON.stringify(cell)) : err(problem ?? 'must be empty')
}

function typedJson(
  cell: string,
  kind: Exclude<ValueKind, 'null' | 'string'>,
  numbers: NumberReader
): Result<string, string> {
  if (kind === 'structure') return isJson(cell) ? ok(cell) : err('is not a JSON object or array')
  const text = cell.trim()
  if (kind === 'boolean') {
    if (/^(?:true|yes|1)$/i.test(text)) return ok('true')
    return /^(?:false|no|0)$/i.test(text) ? ok('false') : err('is not true or false')
  }
  if (kind !== 'number' && kind !== 'integer') return timeJson(text, kind)
  const number = numbers.read(text)
  if (!number.ok || kind === 'number') return number
  if (/e/i.test(number.value))
    return err('has an exponent, so the spreadsheet may have dropped digits; format the column as a whole number')
  const whole = number.value.replace(/\.0+$/, '')
  return whole.includes('.') ? err('is not a whole number') : ok(whole)
}

function isJson(text: string): boolean {
  try {
    return typeof JSON.parse(text) === 'object'
  } catch {
    return false
  }
}

/** `reason` is an error returned by `cellJson`. */
export function cellProblem(line: number, title: string, cell: string, reason: string): CsvProblem {
  const shown = cell === '' ? 'the cell' : JSON.stringify(cell.slice(0, 60))
  return new CsvProblem(`line ${line}, column ${JSON.stringify(title)}: ${shown} ${reason}`)
}
