import { logicalTypes, RecordError, type Schema, type Value } from '../kit/index.ts'
import { fieldOf } from './access.ts'
import { decimalText, scaleOf } from './decimal.ts'

/** The name of Debezium's struct for decimals in which each value has its own scale. */
export const variableScaleDecimal = 'io.debezium.data.VariableScaleDecimal'

/** Describes an integer that counts units since 1970-01-01 or, for a time, since midnight. */
export interface Temporal {
  readonly kind: 'date' | 'time' | 'timestamp'
  /** The length of one unit in nanoseconds. */
  readonly nanos: bigint
}

const [MICRO, MILLI, SECOND] = [1000n, 1_000_000n, 1_000_000_000n]
const DAY = 86_400n * SECOND
/** The Gregorian calendar repeats after 400 years. */
const CYCLE_DAYS = 146_097

const temporals = new Map<string | undefined, Temporal>([
  [logicalTypes.date, { kind: 'date', nanos: DAY }],
  [logicalTypes.time, { kind: 'time', nanos: MILLI }],
  [logicalTypes.timestamp, { kind: 'timestamp', nanos: MILLI }],
  ['io.debezium.time.Date', { kind: 'date', nanos: DAY }],
  ['io.debezium.time.Time', { kind: 'time', nanos: MILLI }],
  ['io.debezium.time.MicroTime', { kind: 'time', nanos: MICRO }],
  ['io.debezium.time.NanoTime', { kind: 'time', nanos: 1n }],
  ['io.debezium.time.Timestamp', { kind: 'timestamp', nanos: MILLI }],
  ['io.debezium.time.MicroTimestamp', { kind: 'timestamp', nanos: MICRO }],
  ['io.debezium.time.NanoTimestamp', { kind: 'timestamp', nanos: 1n }]
])

/** Returns undefined for other types, including Debezium's zoned types, whose values are ISO 8601 strings already. */
export const temporalOf = (schema: Schema): Temporal | undefined =>
  schema.type === 'int32' || schema.type === 'int64' ? temporals.get(schema.name) : undefined

/**
 * The schema parameters that mark one of Debezium's timestamp types as an instant. Kafka Connect's own timestamp type
 * has only millisecond precision.
 */
export const inUtc = { 'gregor.time.zone': 'UTC' } as const

/** Debezium uses its own timestamp types for columns without a time zone. */
export const isInstant = ({ name, parameters }: Schema): boolean =>
  name === logicalTypes.timestamp || parameters?.['gregor.time.zone'] === 'UTC'

const padded = (number: number, length = 2): string => String(number).padStart(length, '0')

/** Unlike `Date`, this function covers all years that a database can store. */
function dateText(days: number): string {
  const cycles = Math.floor(days / CYCLE_DAYS)
  const date = new Date((days - cycles * CYCLE_DAYS) * 86_400_000)
  const year = date.getUTCFullYear() + 400 * cycles
  const sign = year < 0 ? '-' : year > 9999 ? '+' : ''
  return `${sign}${padded(Math.abs(year), 4)}-${padded(date.getUTCMonth() + 1)}-${padded(date.getUTCDate())}`
}

/** MySQL's times can be negative or longer than a day. */
function timeText(nanos: bigint): string {
  if (nanos < 0n) return `-${timeText(-nanos)}`
  const seconds = Number(nanos / SECOND)
  const fraction = Number(nanos % SECOND)
  const digits = fraction === 0 ? '' : `.${padded(fraction, 9).replace(/(?:000)+$/, '')}`
  return `${padded(Math.floor(seconds / 3600))}:${padded(Math.floor(seconds / 60) % 60)}:${padded(seconds % 60)}${digits}`
}

/** The day numbers that Debezium writes for PostgreSQL's infinite dates. */
export const infiniteDays = { infinity: 2_146_033_979, '-infinity': -2_147_472_691 } as const
/** Debezium writes infinite timestamps as integers close to the limits of an int64. */
const INFINITE = 9_223_372_036_825_200_000n

/**
 * Returns ISO 8601 text, such as `2024-05-01T12:00:00.123456`, or `infinity` or `-infinity`. A timestamp is in UTC, and
 * ends with `zone`.
 */
export function temporalText({ kind, nanos }: Temporal, amount: number | bigint, zone = ''): string {
  const isInfinite =
    kind === 'date'
      ? amount >= infiniteDays.infinity || amount <= infiniteDays['-infinity']
      : nanos !== 1n && (amount >= INFINITE || amount <= -INFINITE)
  if (isInfinite) return amount > 0 ? 'infinity' : '-infinity'
  if (kind === 'date') return dateText(Number(amount))
  const total = BigInt(amount) * nanos
  if (kind === 'time') return timeText(total)
  const time = ((total % DAY) + DAY) % DAY
  return `${dateText(Number((total - time) / DAY))}T${timeText(time)}${zone}`
}

/** Returns a function that prints a non-null decimal, date, time or timestamp, or undefined for any other type. */
export function logicalText(schema: Schema): ((value: Value) => string) | undefined {
  const temporal = temporalOf(schema)
  const zone = isInstant(schema) ? 'Z' : ''
  if (temporal !== undefined) return (value) => temporalText(temporal, value as number | bigint, zone)
  if (schema.name === logicalTypes.decimal && schema.type === 'bytes') {
    const scale = scaleOf(schema)
    return (value) => decimalText(value as Uint8Array, scale)
  }
  if (schema.name !== variableScaleDecimal || schema.type !== 'struct') return undefined
  return (value) => {
    const bytes = fieldOf(schema, value, 'value')?.value
    if (!(bytes instanceof Uint8Array)) throw new RecordError(`A ${variableScaleDecimal} has no value.`)
    return decimalText(bytes, Number(fieldOf(schema, value, 'scale')?.value))
  }
}
