import { err, ok, type Result } from '@gregor/base'
import { malformed, type TextProblem } from '../text/problem.ts'
import type { TimeLogical } from '../types/schema.ts'
import { parseTemporal } from '../types/times.ts'

export type DateOrder = 'dmy' | 'mdy'

export interface DateNotation {
  readonly separator: string
  readonly dateOrder: DateOrder | undefined
}

const yearLast = /^(\d\d?)([./-])(\d\d?)\2(\d{4})\b,?(.*)$/
const dateAndTime =
  /^(?:(\d{4})[-/](\d\d?)[-/](\d\d?)(?:$|[T ]))?(?:(\d\d?)(:\d\d(?::\d\d(?:[.,]\d+)?)?) ?(Z|UTC|[+-][\d:]{2,5})?)?$/i
const examples = {
  date: 'date in the form 2026-01-31',
  time: 'time in the form 14:30:00',
  timestamp: 'time in the form 2026-01-31 14:30:00'
}
const DAY_NANOS = 86_400_000_000_000n

/** Reads a date or time as a count of the type's units. Only a date that starts with the year is unambiguous. */
export function timeOf(cell: string, type: TimeLogical, notation: DateNotation): Result<bigint, TextProblem> {
  const { kind } = type
  // A smaller number could be in seconds, or could be a spreadsheet's serial date.
  if (kind === 'timestamp' && /^[1-9]\d*$/.test(cell) && [18, 19].includes(cell.length + String(type.nanos).length - 1))
    return ok(BigInt(cell))
  const [, first, mark, second, lastYear, rest] = (kind !== 'time' && yearLast.exec(cell)) || []
  if (lastYear !== undefined) {
    // The regions that write dates with dots and separate cells with semicolons all put the day first.
    const order = notation.dateOrder ?? (mark === '.' && notation.separator === ';' ? 'dmy' : undefined)
    if (order === undefined) return err({ reason: 'date-order', message: 'is not a date that starts with the year' })
    cell = order === 'dmy' ? `${lastYear}-${second}-${first}${rest}` : `${lastYear}-${first}-${second}${rest}`
  }
  const [, year, month = '1', day = '1', hour = '0', afterHour = ':00', zone] = dateAndTime.exec(cell) ?? []
  const clock = `${hour.padStart(2, '0')}${afterHour.replace(',', '.')}${zone?.replace(/utc/i, 'Z') ?? ''}`
  const hasForm = kind === 'time' ? year === undefined && dateAndTime.test(cell) : year !== undefined
  const iso = `${year ?? 1970}-${month.padStart(2, '0')}-${day.padStart(2, '0')}T${clock}`
  const nanos = hasForm ? parseTemporal({ kind: 'timestamp', nanos: 1n }, iso) : undefined
  if (nanos === undefined || (kind === 'date' && nanos % DAY_NANOS !== 0n))
    return err(malformed(`is not a ${examples[kind]}; change the column to that format`))
  if (zone !== undefined && (kind !== 'timestamp' || !type.isInstant))
    return err(malformed('has a time zone, but its type has none'))
  return nanos % type.nanos === 0n ? ok(nanos / type.nanos) : err(malformed('is more precise than its type'))
}
