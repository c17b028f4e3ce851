import {
  daysOf,
  debeziumTypes,
  infiniteDays,
  infiniteUnits,
  int64Value,
  logicalTypes,
  RecordError,
  type Value
} from '@gregor/data'
import { type ColumnType, type Fidelity, lossy, named, unfit } from './column-type.ts'

// The parsers expect the session settings DateStyle=ISO, IntervalStyle=postgres and TimeZone=UTC.

const DAY_SECONDS = 86_400
const MONTH_DAYS = 365.25 / 12
/** The numbers that Debezium writes for infinite timestamps in microseconds. */
const infiniteMicros = { infinity: 2n ** 63n - 1n, '-infinity': -(2n ** 63n) }

const twoDigits = (text: string, at: number): number => 10 * text.charCodeAt(at) + text.charCodeAt(at + 1) - 11 * 48

function yearOf(text: string): number {
  const year = Number.parseInt(text, 10)
  return text.endsWith('BC') ? 1 - year : year
}

function epochDays(text: string): number {
  const at = text.indexOf('-')
  return daysOf(yearOf(text), twoDigits(text, at + 1), twoDigits(text, at + 4))!
}

function microsOfDay(text: string, at: number): number {
  const seconds = 3600 * twoDigits(text, at) + 60 * twoDigits(text, at + 3) + twoDigits(text, at + 6)
  return 1e6 * seconds + (text[at + 8] === '.' ? Math.round(1e6 * Number.parseFloat(text.slice(at + 8))) : 0)
}

export const dateType = (mode: string): ColumnType => ({
  schema: named('int32', mode === 'connect' ? logicalTypes.date : debeziumTypes.date),
  parse: (text) => (text.endsWith('y') ? infiniteDays[text as keyof typeof infiniteDays] : epochDays(text)),
  zero: 0
})

const hasMillis = (precision: number) => precision >= 0 && precision <= 3

export function timeType(mode: string, precision: number): ColumnType {
  if (mode !== 'connect' && !(mode === 'adaptive' && hasMillis(precision)))
    return { schema: named('int64', debeziumTypes.microTime), parse: (text) => microsOfDay(text, 0), zero: 0 }
  const schema = named('int32', mode === 'connect' ? logicalTypes.time : debeziumTypes.time)
  return { schema, parse: (text) => Math.floor(microsOfDay(text, 0) / 1000), zero: 0 }
}

export function timestampType(mode: string, precision: number): ColumnType {
  const isMillis = mode === 'connect' || (mode !== 'microseconds' && hasMillis(precision))
  const unitUs = isMillis ? 1000 : 1
  const perDay = (1e6 * DAY_SECONDS) / unitUs
  const parse = (text: string): Value => {
    if (text.endsWith('y')) return (isMillis ? infiniteUnits : infiniteMicros)[text as keyof typeof infiniteUnits]
    const [days, time] = [epochDays(text), Math.floor(microsOfDay(text, text.indexOf(' ') + 1) / unitUs)]
    if (Number.isSafeInteger((Math.abs(days) + 1) * perDay)) return days * perDay + time
    const exact = BigInt(days) * BigInt(perDay) + BigInt(time)
    return exact < infiniteUnits.infinity ? exact : unfit('a timestamp after the year 294246')
  }
  const name = isMillis ? debeziumTypes.timestamp : debeziumTypes.microTimestamp
  return { schema: named('int64', mode === 'connect' ? logicalTypes.timestamp : name), parse, zero: 0 }
}

export function zonedTimestampType(precision: number): ColumnType {
  const parse = (text: string) => {
    if (text.endsWith('y')) return text
    const [year, at] = [yearOf(text), text.indexOf('-')]
    const sign = year < 0 ? '-' : year > 9999 ? '+' : ''
    const date = `${sign}${String(Math.abs(year)).padStart(4, '0')}${text.slice(at, at + 6)}`
    const fraction = text.slice(at + 16, text.indexOf('+')).padEnd(precision < 0 ? 6 : precision, '0')
    return `${date}T${text.slice(at + 7, at + 15)}${fraction && '.'}${fraction}Z`
  }
  return { schema: named('string', debeziumTypes.zonedTimestamp), parse, zero: '1970-01-01T00:00:00Z' }
}

export function zonedTimeType(fidelity: Fidelity): ColumnType {
  const parse = (text: string) => {
    if (text.endsWith('+00')) return `${text.slice(0, -'+00'.length)}Z`
    if (fidelity === 'exact') return /[+-]\d\d$/.test(text) ? `${text}:00` : text
    if (fidelity === 'checked') lossy('the offset of a time with a time zone')
    const [, fraction = '', sign, hours, minutes = 0, seconds = 0] = /(\.\d+)?([+-])(\d+):?(\d+)?:?(\d+)?$/.exec(text)!
    const offset = (sign === '-' ? -1 : 1) * (3600 * Number(hours) + 60 * Number(minutes) + Number(seconds))
    const utc = new Date(1000 * (Math.floor(microsOfDay(text, 0) / 1e6) - offset))
    return `${utc.toISOString().slice(11, 19)}${fraction}Z`
  }
  return { schema: named('string', debeziumTypes.zonedTime), parse, zero: '00:00:00Z' }
}

const intervalForm =
  /^(?:([+-]?\d+) years? ?)?(?:([+-]?\d+) mons? ?)?(?:([+-]?\d+) days? ?)?(?:([+-]?)(\d+):(\d\d):([\d.]+))?$/

/** Returns the years, months, days, hours, minutes and seconds, or undefined for an infinite interval. */
function intervalParts(text: string): [number, number, number, number, number, number] | undefined {
  const match = intervalForm.exec(text)
  if (!match) return undefined
  const [, years = 0, months = 0, days = 0, sign = '', hours = 0, minutes = 0, seconds = 0] = match
  const signed = (part: string | number) => Number(`${sign}${part}`)
  return [Number(years), Number(months), Number(days), signed(hours), signed(minutes), signed(seconds)]
}

export const textIntervalType: ColumnType = {
  schema: named('string', debeziumTypes.interval),
  parse: (text) => {
    const parts = intervalParts(text)
    return parts ? `P${parts[0]}Y${parts[1]}M${parts[2]}DT${parts[3]}H${parts[4]}M${parts[5]}S` : text
  },
  zero: 'P0Y0M0DT0H0M0S'
}

/** A month has no fixed length, and neither has a day where the clocks change. */
export function numericIntervalType(approximates: boolean): ColumnType {
  const refuse = (what: string, alternative = ''): never => {
    throw new RecordError(
      `An interval ${what} cannot be written as microseconds. Set interval.handling.mode to string${alternative}.`
    )
  }
  const parse = (text: string): Value => {
    const [years, months, days, hours, minutes, seconds] = intervalParts(text) ?? refuse('without an end')
    if ((years !== 0 || months !== 0 || days !== 0) && !approximates)
      refuse(
        'with days, months or years',
        `, or to numeric to count a day as 24 hours and a month as ${MONTH_DAYS} days`
      )
    const allDays = (12 * years + months) * MONTH_DAYS + days
    const micros = BigInt(((24 * allDays + hours) * 60 + minutes) * 60) * 1_000_000n + BigInt(Math.round(seconds * 1e6))
    return micros === BigInt.asIntN(64, micros) ? int64Value(micros) : refuse('of this length')
  }
  return { schema: named('int64', debeziumTypes.microDuration), parse, zero: 0 }
}
