import { parseTime } from '@gregor/base/format'
import { type Json, JsonNumber } from '@gregor/data'
import type { Comparison } from './condition.ts'

const DAY_MS = 86_400_000
/** Numbers below this magnitude count days. */
const DAYS_MAX = 3e6

/** Parses an ISO 8601 date or time. A time without a zone is in UTC. */
export const timeOf = (text: string): number | undefined =>
  /^\d{4}-\d\d-\d\d/.test(text) ? parseTime(text) : undefined

const hasZone = (time: string): boolean => /[Z+-]/i.test(time.slice(10))

/** Returns a field's value as a timestamp. Protobuf's JSON form writes a 64-bit timestamp as a string of digits. */
function timeIn(json: Json): number | undefined {
  if (json instanceof JsonNumber) return epochMs(json.value)
  if (typeof json !== 'string') return undefined
  if (json === 'infinity' || json === '-infinity') return json === 'infinity' ? Infinity : -Infinity
  return /^-?[1-9]\d{9,18}$/.test(json) ? epochMs(Number(json)) : timeOf(json)
}

/** Whether a time is a point in time, and not just a day or a clock reading, which are the same in every zone. */
function isInstant(json: Json): boolean {
  if (json instanceof JsonNumber) return Math.abs(json.value) >= DAYS_MAX
  return typeof json === 'string' && (/^-?\d+$/.test(json) || hasZone(json))
}

/**
 * Avro, Debezium and others count days, seconds, milliseconds, microseconds or nanoseconds since 1970, so the unit is
 * inferred from the magnitude. The limits for days and milliseconds allow 9999-12-31, which often means "never".
 */
function epochMs(value: number): number {
  const magnitude = Math.abs(value)
  if (magnitude < DAYS_MAX) return value * DAY_MS
  if (magnitude < 1e11) return value * 1000
  if (magnitude < 3e14) return value
  return Math.floor(value / (magnitude < 3e17 ? 1e3 : 1e6))
}

/** Returns the point in time at which the clocks of a zone show what UTC clocks show at `clockMs`. */
function instantOf(clockMs: number, timeZone: string): number {
  if (timeZone === 'UTC') return clockMs
  const format = new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' })
  function offsetAt(ms: number): number {
    const [, sign, hours = 0, minutes = 0] = /GMT([+-])(\d\d):(\d\d)/.exec(format.format(ms)) ?? []
    return (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * 60_000
  }
  // The second lookup is needed on the days when the offset changes.
  return clockMs - offsetAt(clockMs - offsetAt(clockMs))
}

/**
 * Returns a function that gives the milliseconds from the time in `text` to the time in a field, or undefined if `text`
 * is not a time. `laterMs` is added to the clock reading in `text`.
 */
export function sinceTime(text: string, zone: string, laterMs = 0): ((json: Json) => number | undefined) | undefined {
  const typedMs = timeOf(text)
  if (typedMs === undefined) return undefined
  const clockMs = typedMs + laterMs
  const instantMs = hasZone(text) ? clockMs : instantOf(clockMs, zone)
  return (json) => {
    const timeMs = timeIn(json)
    return timeMs === undefined ? undefined : timeMs - (isInstant(json) ? instantMs : clockMs)
  }
}

/**
 * Returns a predicate that matches any time within the day, minute or second that `text` specifies, or undefined if
 * `text` is not a time.
 */
export function periodTest(text: string, zone: string): ((json: Json) => boolean) | undefined {
  const sinceStart = sinceTime(text, zone)
  if (sinceStart === undefined) return undefined
  const [, minute, second, fraction] = /^.{10}(.\d\d?:\d\d)?(:\d\d)?([.,])?/.exec(text)!
  const sinceEnd = sinceTime(text, zone, fraction ? 1 : second ? 1000 : minute ? 60_000 : DAY_MS)!
  return (json) => (sinceStart(json) ?? -1) >= 0 && sinceEnd(json)! < 0
}

/** Whether the meaning of a comparison depends on the time zone. */
export const comparesTime = ({ operands }: Comparison): boolean =>
  operands.some(({ text }) => timeOf(text) !== undefined && !hasZone(text))

export function isZone(zone: string): boolean {
  try {
    return Number.isFinite(instantOf(0, zone))
  } catch {
    return false
  }
}
