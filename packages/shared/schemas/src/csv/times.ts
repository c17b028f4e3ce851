import { err, ok, type Result } from '@gregor/base'
import { parseTime } from '@gregor/base/format'
import type { TimeKind } from '../value-outline.ts'

const DAY_MS = 86_400_000
const fractionDigits = { millis: 3, micros: 6, nanos: 9 }
const dateAndTime =
  /^(\d{4})[-/](\d\d?)[-/](\d\d?)(?:[T ](\d\d?)(:\d\d(?::\d\d)?)(?:(?<=:\d\d:\d\d)[.,](\d+))? ?(Z|UTC|[+-][\d:]{2,5})?)?$/i

/** Converts a date or time to the JSON of its field. Only forms that start with the year are unambiguous. */
export function timeJson(cell: string, kind: TimeKind | 'timestamp-text'): Result<string, string> {
  const isTimeOfDay = kind === 'time-millis' || kind === 'time-micros'
  const digits = fractionDigits[kind.split('-').at(-1) as keyof typeof fractionDigits] ?? 9
  // Accept an epoch timestamp only if it has the expected number of digits. A smaller number could be in seconds, or
  // could be a spreadsheet's serial date.
  if (/timestamp-(?!text)/.test(kind) && /^[1-9]\d*$/.test(cell) && [9, 10].includes(cell.length - digits))
    return ok(cell)
  const [, year, month = '', day = '', hour, rest, written = '', zone] =
    dateAndTime.exec(isTimeOfDay ? `1970-01-01 ${cell}` : cell) ?? []
  const clock = hour === undefined ? '' : `T${hour.padStart(2, '0')}${rest}${zone?.replace(/utc/i, 'Z') ?? ''}`
  const ms = year && parseTime(`${year}-${month.padStart(2, '0')}-${day.padStart(2, '0')}${clock}`)
  const fraction = written.replace(/0+$/, '')
  if (isTimeOfDay && (typeof ms !== 'number' || zone !== undefined || ms >= DAY_MS))
    return err('is not a time such as 14:30:00')
  if (kind === 'date') {
    const isDay = typeof ms === 'number' && ms % DAY_MS === 0 && fraction === '' && zone === undefined
    return isDay
      ? ok(String(ms / DAY_MS))
      : err('is not a date in the form 2026-01-31; change the column to that format')
  }
  if (typeof ms !== 'number')
    return err('is not a time in the form 2026-01-31 14:30:00; change the column to that format')
  if (fraction.length > digits) return err(`is more precise than ${kind}`)
  if (kind.startsWith('local-') && zone !== undefined) return err(`has a time zone, but ${kind} has none`)
  if (kind === 'timestamp-text') return ok(`"${new Date(ms).toISOString().slice(0, 19)}${fraction && `.${fraction}`}Z"`)
  return ok(String(BigInt(ms / 1000) * 10n ** BigInt(digits) + BigInt(fraction.padEnd(digits, '0'))))
}
