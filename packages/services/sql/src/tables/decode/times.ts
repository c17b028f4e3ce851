import { countedTime, daysOf, infinityOf, type TimeLogical } from '@gregor/data'

// These parsers work on bytes, because creating a string for each timestamp would double the cost of a typical record.

const [DASH, COLON, PLUS, DOT, SPACE] = [0x2d, 0x3a, 0x2b, 0x2e, 0x20]
const DATE_BYTES = 10
const DAY_MICROS = 86_400_000_000
/** DuckDB and PostgreSQL allow this TIME, so the output of a query can contain it. */
const END_OF_DAY = Buffer.from('24:00:00')

/** Returns NaN unless there are two digits that form a number of at most `max`. */
function twoDigits(bytes: Uint8Array, at: number, max = 99): number {
  const tens = bytes[at]! - 0x30
  const ones = bytes[at + 1]! - 0x30
  return tens >= 0 && ones >= 0 && ones <= 9 && tens * 10 + ones <= max ? tens * 10 + ones : NaN
}

/** Consecutive records usually have the same date. */
let lastDate = { digits: NaN, days: NaN }

/** Converts text like `2026-01-31` to days since 1970. Returns NaN for other text. */
export function parseDate(bytes: Uint8Array, start: number, end: number): number {
  if (end - start !== DATE_BYTES || bytes[start + 4] !== DASH || bytes[start + 7] !== DASH) return NaN
  const year = twoDigits(bytes, start) * 100 + twoDigits(bytes, start + 2)
  const month = twoDigits(bytes, start + 5)
  const day = twoDigits(bytes, start + 8)
  const digits = year * 10_000 + month * 100 + day
  if (digits !== lastDate.digits) lastDate = { digits, days: daysOf(year, month, day) ?? NaN }
  return lastDate.days
}

/**
 * Returns the microseconds since midnight UTC, or NaN. If the text has a UTC offset, the result may be negative or
 * exceed one day.
 */
function parseTime(bytes: Uint8Array, start: number, end: number): number {
  if (end - start < 5 || bytes[start + 2] !== COLON) return NaN
  let micros = (twoDigits(bytes, start, 23) * 60 + twoDigits(bytes, start + 3, 59)) * 60e6
  let at = start + 5
  if (at + 3 <= end && bytes[at] === COLON) {
    micros += twoDigits(bytes, at + 1, 59) * 1e6
    at += 3
    if (at < end && bytes[at] === DOT) {
      const first = ++at
      for (let unit = 100_000; at < end && bytes[at]! >= 0x30 && bytes[at]! <= 0x39; at++, unit = (unit / 10) | 0)
        micros += (bytes[at]! - 0x30) * unit
      if (at === first) return NaN
    }
  }
  return micros - offsetMinutes(bytes, at, end) * 60e6
}

/** Parses a TIME and returns the microseconds since midnight UTC, or NaN. */
export function parseTimeOfDay(bytes: Uint8Array, start: number, end: number): number {
  const micros = (parseTime(bytes, start, end) + DAY_MICROS) % DAY_MICROS
  return Number.isNaN(micros) && END_OF_DAY.equals(bytes.subarray(start, end)) ? DAY_MICROS : micros
}

/** Parses a UTC offset, which may be empty or have the form `Z`, `+02`, `+0200` or `+02:00`. */
function offsetMinutes(bytes: Uint8Array, start: number, end: number): number {
  const length = end - start
  if (length === 0 || (length === 1 && (bytes[start]! | 0x20) === 0x7a)) return 0
  const sign = bytes[start] === PLUS ? 1 : bytes[start] === DASH ? -1 : NaN
  const hasMinutes = length === 5 || (length === 6 && bytes[start + 3] === COLON)
  const minutes = hasMinutes ? twoDigits(bytes, end - 2, 59) : length === 3 ? 0 : NaN
  return sign * (twoDigits(bytes, start + 1, 23) * 60 + minutes)
}

/**
 * Converts an ISO 8601 timestamp to microseconds since 1970, or returns NaN. Without a UTC offset, the time is taken as
 * UTC. The result is a bigint only if a double would round it.
 */
export function parseTimestamp(bytes: Uint8Array, start: number, end: number): number | bigint {
  const separator = bytes[start + DATE_BYTES]!
  if (separator !== SPACE && (separator | 0x20) !== 0x74) return NaN
  const days = parseDate(bytes, start, start + DATE_BYTES)
  const micros = parseTime(bytes, start + DATE_BYTES + 1, end)
  const total = days * DAY_MICROS + micros
  return Math.abs(total) > 2 ** 52 ? BigInt(days) * BigInt(DAY_MICROS) + BigInt(micros) : total
}

export function isTimestamp(text: string): boolean {
  const bytes = Buffer.from(text.slice(0, 64))
  return !Number.isNaN(parseTimestamp(bytes, 0, bytes.length))
}

/** Whether an ISO 8601 timestamp has a digit other than 0 after its microseconds. */
export function hasNanos(bytes: Uint8Array, start: number, end: number): boolean {
  const point = start + '2026-01-31T12:00:00'.length
  if (point + 7 >= end || bytes[point] !== DOT) return false
  for (let at = point + 1; at < end && bytes[at]! >= 0x30 && bytes[at]! <= 0x39; at++)
    if (at > point + 6 && bytes[at] !== 0x30) return true
  return false
}

const DAY = BigInt(DAY_MICROS)
const infinities = { date: 2n ** 31n - 1n, timestamp: 2n ** 63n - 1n }

/** Reads the text that DuckDB and PostgreSQL print for an infinite date or timestamp. */
export function parseInfinity(kind: TimeLogical['kind'], text: string | undefined): bigint | undefined {
  if (kind === 'time') return undefined
  return text === 'infinity' ? infinities[kind] : text === '-infinity' ? -infinities[kind] : undefined
}

/** Describes TIME_NS and TIMESTAMP_NS. DuckDB takes the ends of the 64-bit range for infinite timestamps. */
const nanoTime = (kind: TimeLogical['kind'], min: bigint, max: bigint): TimeLogical => ({
  ...countedTime({ kind, nanos: 1n }, true),
  holds: (count) => count >= min && count <= max,
  write: (count) => (count < -max ? -max : count)
})
export const nanoTimes = {
  time: nanoTime('time', 0n, 1000n * DAY),
  timestamp: nanoTime('timestamp', -(2n ** 63n), infinities.timestamp)
}

const encodings = new Map([
  ['days', 1000n * DAY],
  ['millis', 1_000_000n],
  ['micros', 1000n],
  ['nanos', 1n]
])

export const unitNameOf = ({ nanos }: TimeLogical): string | undefined =>
  [...encodings].find(([, unit]) => unit === nanos)?.[0]

/** The first and last days of the years 0 to 9999, and roughly of what DuckDB can print. */
const dayRanges = { common: [-719_528n, 2_932_896n], all: [-(10n ** 8n), 10n ** 8n] } as const

/**
 * Describes how DuckDB stores a time: as days for a DATE, and otherwise as microseconds. A year above 9999 usually means
 * that a producer used the wrong unit, but Kafka Connect's records come from databases that allow such years.
 */
export function timeLogicalOf(kind: TimeLogical['kind'], encoding = '', allowsAllYears: boolean): TimeLogical {
  const [firstDay, lastDay] = allowsAllYears ? dayRanges.all : dayRanges.common
  const perDay = kind === 'date' ? 1n : DAY
  const [min, max] = kind === 'time' ? [0n, DAY] : [firstDay * perDay, (lastDay + 1n) * perDay - 1n]
  const logical: TimeLogical = {
    kind,
    nanos: (1000n * DAY) / perDay,
    plainNanos: encodings.get(encoding) ?? null,
    isInstant: true,
    read: (value) => value as bigint,
    holds: (count) => (count >= min && count <= max) || infinityOf(logical, count) !== undefined,
    write: (count) => (count >= min && count <= max ? count : parseInfinity(kind, infinityOf(logical, count))!)
  }
  return logical
}
