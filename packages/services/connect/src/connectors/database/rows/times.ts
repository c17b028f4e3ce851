import { RecordError, temporalText } from '@gregor/data'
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

/**
 * Converts an integer without a logical type to a date or time. Debezium chooses the unit by the precision of the
 * source column, which is assumed to equal the precision of the target column. Outside a change event, times are in
 * milliseconds, as in Kafka Connect.
 */
export function untypedTemporal(text: string, column: Column, isEnvelope: boolean): string {
  if (!/^-?\d{1,19}$/.test(text)) throw new RecordError('A date or time must be an ISO 8601 string or an integer.')
  const amount = BigInt(text)
  if (column.kind === 'date' && !isEnvelope && amount > DAYS_MAX && amount < 2e9) {
    throw new RecordError('The number does not look like days since 1970. Send a string such as 2026-01-31.')
  }
  if (column.kind === 'date') return temporalText({ kind: 'date', nanos: DAY }, amount)
  const kind = column.kind === 'time' ? 'time' : 'timestamp'
  const magnitude = Math.abs(Number(amount))
  if (!isEnvelope && kind === 'timestamp' && amount !== 0n && (magnitude < 1e11 || magnitude >= 1e14)) {
    throw new RecordError(
      'The number does not look like milliseconds since 1970. Send an ISO 8601 string, or include a schema.'
    )
  }
  const isMicros = isEnvelope && (column.scale ?? FRACTION_DIGITS_MAX) > 3
  // With the wrong unit, a time between 2001 and 2049 would land in January 1970, or far beyond the year 9999.
  const [from, to] = isMicros ? [1e12, 2.5e12] : [1e15, 2.5e15]
  if (kind === 'timestamp' && magnitude >= from && magnitude < to) {
    throw new RecordError(
      'The source column seems to have a different precision from this column. Use the same precision for both, or enable schemas on the source.'
    )
  }
  return temporalText({ kind, nanos: isMicros ? MICRO : MILLI }, amount)
}

/** Before version 15, Postgres reads the number in `3600000000 microseconds` as a 32-bit integer. */
export const intervalText = (micros: bigint): string => temporalText({ kind: 'time', nanos: MICRO }, micros)

/** Adapts ISO 8601 text to a column, and rejects it if the database would drop a part of it without an error. */
export function fitTemporal(given: string, { kind, scale }: Column, engine: Engine): string {
  if (!ISO_START.test(given)) throw new RecordError('A date or time must be an ISO 8601 string or an integer.')
  const hasZone = kind === 'timestamptz'
  const text = hasZone ? given : withoutZone(given)
  if (kind === 'date' && /[T ]\d/.test(text) && !/[T ][0:.]+$/.test(text)) {
    throw new RecordError('The column would lose the time of day.')
  }
  if (kind === 'time' && /^\d+-/.test(text)) throw new RecordError('The column would lose the date.')
  if (
    scale !== undefined &&
    scale < FRACTION_DIGITS_MAX &&
    /[1-9]/.test(/:\d\d\.(\d+)/.exec(text)?.[1]!.slice(scale) ?? '')
  ) {
    throw new RecordError(`The column keeps only ${scale} decimal places of a second.`)
  }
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
