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
import { type ColumnType, named } from './column-type.ts'

// The parsers expect the session settings DateStyle=ISO, IntervalStyle=iso_8601 and TimeZone=UTC.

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
    if (exact !== BigInt.asIntN(64, exact)) throw new RecordError(`${text} is out of range for a 64-bit timestamp.`)
    return exact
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

export const zonedTimeType: ColumnType = {
  schema: named('string', debeziumTypes.zonedTime),
  parse: (text) => {
    if (text === '24:00:00+00') return '24:00:00Z'
    const [, fraction = '', sign, hours, minutes = 0, seconds = 0] = /(\.\d+)?([+-])(\d+):?(\d+)?:?(\d+)?$/.exec(text)!
    const offset = (sign === '-' ? -1 : 1) * (3600 * Number(hours) + 60 * Number(minutes) + Number(seconds))
    const utc = new Date(1000 * (Math.floor(microsOfDay(text, 0) / 1e6) - offset))
    return `${utc.toISOString().slice(11, 19)}${fraction}Z`
  },
  zero: '00:00:00Z'
}

const intervalForm = /^P(?:(-?\d+)Y)?(?:(-?\d+)M)?(?:(-?\d+)D)?(?:T(?:(-?\d+)H)?(?:(-?\d+)M)?(?:(-?[\d.]+)S)?)?$/

/** Debezium truncates a double, so that 1.001 seconds become 1,000,999 microseconds. `isExact` avoids that. */
export function intervalType(mode: string, isExact: boolean): ColumnType {
  const parse = (text: string): Value => {
    const parts = intervalForm.exec(text)
    if (!parts) throw new RecordError(`The interval ${text} cannot be written as a duration.`)
    const [, years = 0, months = 0, days = 0, hours = 0, minutes = 0, seconds = 0] = parts
    if (mode === 'string') return `P${years}Y${months}M${days}DT${hours}H${minutes}M${seconds}S`
    const allDays = (12 * Number(years) + Number(months)) * MONTH_DAYS + Number(days)
    const wholeSeconds = ((24 * allDays + Number(hours)) * 60 + Number(minutes)) * 60
    const micros = isExact
      ? BigInt(wholeSeconds) * 1_000_000n + BigInt(Math.round(Number(seconds) * 1e6))
      : BigInt(Math.trunc((wholeSeconds + Number(seconds)) * 1e6))
    if (micros !== BigInt.asIntN(64, micros))
      throw new RecordError(
        `The interval ${text} is too long to represent in microseconds. Set interval.handling.mode to string.`
      )
    return int64Value(micros)
  }
  const schema =
    mode === 'string' ? named('string', debeziumTypes.interval) : named('int64', debeziumTypes.microDuration)
  return { schema, parse, zero: parse('PT0S') }
}
