import { infinityOf, RecordError, temporalText } from '@gregor/data'
import type { Engine } from '../config/jdbc-url.ts'
import type { Column } from '../database.ts'

const [MICRO, MILLI, DAY] = [1000n, 1_000_000n, 86_400_000_000_000n]
/** Both databases store at most microseconds. */
const FRACTION_DIGITS_MAX = 6
/** The days from 1970 to the end of the year 9999. */
const DAYS_MAX = 2_932_896n
/**
 * Only ISO 8601 is allowed. The databases would also accept text such as `now`, or `01/02/03`, whose meaning depends on
 * their settings.
 */
const ISO_START = /^(?:[+-]?\d{4,}[-/]\d\d?[-/]\d|\d{8}(?:T|$)|-?\d+:\d\d|-?infinity$)/
/** Matches a time that is followed by an offset or by the name of a zone. AM, PM and BC are not zones. */
const ANY_ZONE = /(?::\d\d|T\d{4,6})(?:\.\d+)? ?(?:[+-]\d|(?![AP]M$|BC$)[A-Z]{2})/i
const UTC = /(?:Z| ?UTC| ?GMT)$/
const ZONED = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d(?::\d\d)?)(\.\d+)? ?([+-]\d\d)(?::?(\d\d))?$/

/** In milliseconds, this is the year 2286. In microseconds, it is April 1970. */
const MILLIS_MAX = 1e13
/** Many applications store a time on December 31, 9999 to mean "never". */
const LAST_DAY_MS = 253_402_214_400_000
const DAY_MS = 86_400_000

/**
 * Converts an integer without a logical type to a date or time. Debezium chooses the unit by the precision of the
 * source column, which should equal the precision of the target column. Outside a change event, times are in
 * milliseconds, as in Kafka Connect. A number that looks like a time in another unit is rejected.
 */
export function untypedTemporal(text: string, column: Column, isEnvelope: boolean): string {
  if (!/^-?\d{1,19}$/.test(text)) throw new RecordError('A date or time must be an ISO 8601 string or an integer.')
  const amount = BigInt(text)
  if (column.kind === 'date' && !isEnvelope && amount > DAYS_MAX && amount < 2e9) {
    throw new RecordError('The number does not look like days since 1970. Send a string such as 2026-01-31.')
  }
  if (column.kind === 'date') return temporalText({ kind: 'date', nanos: DAY }, amount)
  const kind = column.kind === 'time' ? 'time' : 'timestamp'
  const isMicros = isEnvelope && (column.scale ?? FRACTION_DIGITS_MAX) > 3
  const temporal = { kind, nanos: isMicros ? MICRO : MILLI } as const
  const magnitude = Math.abs(Number(amount))
  if (amount === 0n || (isEnvelope && infinityOf(temporal, amount))) return temporalText(temporal, amount)
  const isLastDay = magnitude >= LAST_DAY_MS && magnitude < LAST_DAY_MS + DAY_MS
  const looksLikeMillis = kind === 'time' ? magnitude <= DAY_MS : magnitude < MILLIS_MAX || isLastDay
  if (!isEnvelope && (!looksLikeMillis || magnitude < (kind === 'time' ? DAY_MS / 1000 : 1e11))) {
    throw new RecordError(
      `The number does not look like milliseconds since ${kind === 'time' ? 'midnight' : '1970'}. Send an ISO 8601 string, or include a schema.`
    )
  }
  const looksLikeNanos = magnitude > (kind === 'time' ? 1000 * DAY_MS : 1000 * (LAST_DAY_MS + DAY_MS))
  if (looksLikeMillis === isMicros || looksLikeNanos) {
    throw new RecordError(
      'The unit of the number is uncertain, because the source column may have a different precision from this column. Enable schemas on the source.'
    )
  }
  return temporalText(temporal, amount)
}

const ISO_DURATION = /^P0Y0M(-?\d+)DT(-?\d+)H(-?\d+)M(-?[\d.]+)S$/

/** Converts Debezium's text form of an interval for a column that holds microseconds. */
export function intervalMicros(text: string): string {
  const [, days, hours, minutes, seconds] = ISO_DURATION.exec(text) ?? []
  if (days === undefined)
    throw new RecordError(
      'The column holds microseconds, which cannot express this interval. Change it to a text type.'
    )
  const wholeMinutes = (24n * BigInt(days) + BigInt(hours!)) * 60n + BigInt(minutes!)
  return String(wholeMinutes * 60_000_000n + BigInt(Math.round(1e6 * Number(seconds))))
}

/** Before version 15, Postgres reads the number in `3600000000 microseconds` as a 32-bit integer. */
export const intervalText = (micros: bigint): string => temporalText({ kind: 'time', nanos: MICRO }, micros)

export const tooPrecise = (digits = FRACTION_DIGITS_MAX): RecordError =>
  new RecordError(
    `The column keeps only ${digits} decimal places of a second. Round the value before the sink, or use a column of ${digits < FRACTION_DIGITS_MAX ? 'a higher precision' : 'a text type'}.`
  )

/** Adapts ISO 8601 text to a column, and rejects it if the database would drop a part of it without an error. */
export function fitTemporal(given: string, { kind, scale }: Column, engine: Engine): string {
  if (!ISO_START.test(given)) throw new RecordError('A date or time must be an ISO 8601 string or an integer.')
  const hasZone = kind === 'timestamptz'
  const text = hasZone ? given : withoutZone(given)
  if (kind === 'date' && /[T ]\d/.test(text) && !/[T ][0:.]+$/.test(text)) {
    throw new RecordError('The column would lose the time of day.')
  }
  if (kind === 'time' && /^\d+-/.test(text)) throw new RecordError('The column would lose the date.')
  const digits = scale ?? FRACTION_DIGITS_MAX
  if (/[1-9]/.test(/(?::\d\d|T\d{6})\.(\d+)/.exec(text)?.[1]!.slice(digits) ?? '')) throw tooPrecise(digits)
  if (engine === 'mysql' || kind === 'time' || !/^(?:[+-]\d|0000)/.test(text)) return text
  // ISO 8601 has a year 0, which Postgres calls 1 BC.
  return text.replace(/^([+-]?\d+)(.*)$/, (_, year: string, rest: string) =>
    Number(year) > 0 ? `${Number(year)}${rest}` : `${String(1 - Number(year)).padStart(4, '0')}${rest} BC`
  )
}

/**
 * Converts to UTC. For a column without a time zone, Postgres would ignore the value's UTC offset, and MariaDB would
 * reject it.
 */
function withoutZone(text: string): string {
  if (UTC.test(text)) return text.replace(UTC, '')
  if (!ANY_ZONE.test(text)) return text
  const [, date, time, fraction = '', hours, minutes = '00'] = ZONED.exec(text) ?? []
  const millis = Date.parse(`${date}T${time}${hours}:${minutes}`)
  // Date.parse turns February 30 into a day in March.
  if (date === undefined || Number.isNaN(millis) || !new Date(date).toISOString().startsWith(date)) {
    throw new RecordError('The column has no time zone, and the value cannot be converted to UTC.')
  }
  return new Date(millis).toISOString().slice(0, -'.000Z'.length) + fraction
}
