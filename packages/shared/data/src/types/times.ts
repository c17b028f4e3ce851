import { debeziumTypes, logicalTypes, TIME_ZONE } from './names.ts'
import type { Schema, Temporal, TimeLogical } from './schema.ts'

const [MICRO, MILLI, HOUR] = [1000n, 1_000_000n, 3_600_000_000_000n]
const DAY = 24n * HOUR
/** The Gregorian calendar repeats after 400 years. */
const CYCLE_DAYS = 146_097

const temporals = new Map<string | undefined, Temporal>([
  [logicalTypes.date, { kind: 'date', nanos: DAY }],
  [logicalTypes.time, { kind: 'time', nanos: MILLI }],
  [logicalTypes.timestamp, { kind: 'timestamp', nanos: MILLI }],
  [debeziumTypes.date, { kind: 'date', nanos: DAY }],
  [debeziumTypes.time, { kind: 'time', nanos: MILLI }],
  [debeziumTypes.microTime, { kind: 'time', nanos: MICRO }],
  [debeziumTypes.nanoTime, { kind: 'time', nanos: 1n }],
  [debeziumTypes.timestamp, { kind: 'timestamp', nanos: MILLI }],
  [debeziumTypes.microTimestamp, { kind: 'timestamp', nanos: MICRO }],
  [debeziumTypes.nanoTimestamp, { kind: 'timestamp', nanos: 1n }]
])

/** Returns undefined for other types, including Debezium's zoned types, whose values are ISO 8601 strings already. */
export const temporalOf = (schema: Schema): Temporal | undefined =>
  schema.type === 'int32' || schema.type === 'int64' ? temporals.get(schema.name) : undefined

/** Debezium uses its own timestamp types for columns without a time zone. */
export const isInstant = ({ name, parameters }: Schema): boolean =>
  name === logicalTypes.timestamp || parameters?.[TIME_ZONE] === 'UTC'

export const unitOf = ({ nanos }: Temporal): 'millis' | 'micros' | 'nanos' =>
  nanos === 1n ? 'nanos' : nanos === MICRO ? 'micros' : 'millis'

/** Returns the name of Avro's logical type. `time-nanos` is not in the specification, so most readers ignore it. */
export const avroTimeName = (time: TimeLogical): string =>
  time.kind === 'date'
    ? 'date'
    : `${time.kind === 'timestamp' && !time.isInstant ? 'local-' : ''}${time.kind}-${unitOf(time)}`

const padded = (number: number, length = 2): string => String(number).padStart(length, '0')
const twoDigits = Array.from({ length: 60 }, (_, number) => padded(number))

/** Consecutive values usually have the same date. */
let lastDate = { days: 0, text: '1970-01-01' }

/** Unlike `Date`, this function covers all years that a database can store. */
function dateText(days: number): string {
  if (days === lastDate.days) return lastDate.text
  const cycles = Math.floor(days / CYCLE_DAYS)
  const date = new Date((days - cycles * CYCLE_DAYS) * 86_400_000)
  const year = date.getUTCFullYear() + 400 * cycles
  const sign = year < 0 ? '-' : year > 9999 ? '+' : ''
  const text = `${sign}${padded(Math.abs(year), 4)}-${twoDigits[date.getUTCMonth() + 1]}-${twoDigits[date.getUTCDate()]}`
  lastDate = { days, text }
  return text
}

/** Returns undefined if the date does not exist. */
export function daysOf(year: number, month: number, day: number): number | undefined {
  const cycles = Math.floor(year / 400)
  const startOf = (index: number): number => Date.UTC(2000 + year - 400 * cycles, index) / 86_400_000
  const days = startOf(month - 1) + day - 1
  const exists = month >= 1 && month <= 12 && day >= 1 && (day <= 28 || days < startOf(month))
  return exists ? days + (cycles - 5) * CYCLE_DAYS : undefined
}

/** Returns ISO 8601 text without a zone and without trailing zeros. MySQL's times can be negative or exceed a day. */
export function isoText(temporal: Temporal, count: number | bigint): string {
  const { kind } = temporal
  if (kind === 'date') return dateText(Number(count))
  if (kind === 'time' && count < 0) return `-${isoText(temporal, -count)}`
  const unit = Number(temporal.nanos)
  const perDay = 86_400e9 / unit
  const rest = typeof count === 'number' ? count % perDay : Number(count % BigInt(perDay))
  const wholeDays = typeof count === 'number' ? (count - rest) / perDay : Number(count / BigInt(perDay))
  const days = rest < 0 ? wholeDays - 1 : wholeDays
  const nanos = (rest < 0 ? rest + perDay : rest) * unit
  const seconds = Math.floor(nanos / 1e9)
  let [fraction, digits] = [nanos - seconds * 1e9, 9]
  for (; digits > 0 && fraction % 10 === 0; digits--) fraction /= 10
  const hours = Math.floor(seconds / 3600)
  const start = kind === 'time' ? padded(24 * days + hours) : `${dateText(days)}T${twoDigits[hours]}`
  const clock = `${start}:${twoDigits[Math.floor(seconds / 60) % 60]}:${twoDigits[seconds % 60]}`
  return digits === 0 ? clock : `${clock}.${padded(fraction, digits)}`
}

/** The day numbers that Debezium writes for PostgreSQL's infinite dates. */
export const infiniteDays = { infinity: 2_146_033_979, '-infinity': -2_147_472_691 } as const
/** Debezium writes infinite timestamps as integers close to the limits of an int64. */
export const infiniteUnits = { infinity: 9_223_372_036_825_200_000n, '-infinity': -9_223_372_036_832_400_000n } as const

type Infinite = keyof typeof infiniteDays

/** Returns the count that stands for infinity. In nanoseconds, that count is an ordinary time in the year 2262. */
export const infiniteCount = ({ kind, nanos }: Temporal, name: Infinite): number | bigint | undefined =>
  kind === 'date' ? infiniteDays[name] : kind === 'timestamp' && nanos !== 1n ? infiniteUnits[name] : undefined

/** Other programs write other numbers near the limits of the integer type for infinity. */
export function infinityOf(temporal: Temporal, count: number | bigint): Infinite | undefined {
  const limit = typeof count === 'number' && temporal.kind !== 'date' ? undefined : infiniteCount(temporal, 'infinity')
  if (limit === undefined) return undefined
  return count >= limit ? 'infinity' : -count >= limit ? '-infinity' : undefined
}

/**
 * Returns the text for files and databases, such as `2024-05-01T12:00:00.120` or `infinity`. A timestamp is in UTC, and
 * ends with `zone`.
 */
export function temporalText(temporal: Temporal, count: number | bigint, zone = ''): string {
  const infinite = infinityOf(temporal, count)
  if (infinite !== undefined) return infinite
  const text = isoText(temporal, count)
  const digits = text.length - 1 - (text.includes('.') ? text.indexOf('.') : text.length - 1)
  return `${text}${'0'.repeat((9 - digits) % 3)}${temporal.kind === 'timestamp' ? zone : ''}`
}

const DATE = String.raw`([+-]\d{4,9}|\d{4})-(\d\d)-(\d\d)`
const AFTER_HOURS = String.raw`:([0-5]\d)(?::([0-5]\d)(?:\.(\d{1,9})0*)?)?`
const ZONE = String.raw`(?:Z|([+-])([01]\d|2[0-3])(?::?([0-5]\d))?)?`
const forms = {
  date: new RegExp(`^${DATE}$`),
  time: new RegExp(String.raw`^(-?)(\d{2,13})${AFTER_HOURS}$`),
  timestamp: new RegExp(String.raw`^${DATE}[T ]([01]\d|2[0-3])${AFTER_HOURS}${ZONE}$`, 'i')
}

/**
 * Reads ISO 8601 text or `infinity` as a count of units. Returns undefined for other text, and if the unit is too coarse
 * for it. A timestamp without an offset is in UTC.
 */
export function parseTemporal(temporal: Temporal, text: string): bigint | undefined {
  const { kind, nanos: unit } = temporal
  const infinite = text === 'infinity' || text === '-infinity' ? infiniteCount(temporal, text) : undefined
  if (infinite !== undefined) return BigInt(infinite)
  const parts = forms[kind].exec(text)
  const days = parts && (kind === 'time' ? 0 : daysOf(Number(parts[1]), Number(parts[2]), Number(parts[3])))
  if (parts === null || typeof days !== 'number') return undefined
  if (kind === 'date') return BigInt(days)
  const [hours, minutes, seconds = 0, fraction = '', sign, zoneHours = 0, zoneMinutes = 0] = parts.slice(
    kind === 'time' ? 2 : 4
  )
  const offset = (sign === '-' ? -1 : 1) * (60 * Number(zoneHours) + Number(zoneMinutes))
  const rest =
    (60 * (Number(minutes) - offset) + Number(seconds)) * 1e9 + Number(fraction) * 10 ** (9 - fraction.length)
  const nanos = BigInt(24 * days + Number(hours)) * HOUR + BigInt(rest)
  return nanos % unit === 0n ? (parts[1] === '-' ? -nanos : nanos) / unit : undefined
}
