import { type Json, JsonNumber } from '@gregor/schemas'

const DAY_MS = 86_400_000

/** Parses an ISO 8601 date or time. A time without a zone is in UTC. */
export function timeOf(text: string): number | undefined {
  const [, date, time = '00:00', zone = 'Z'] =
    /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?) ?(Z|[+-]\d\d:?\d\d)?)?$/i.exec(text) ?? []
  const timeMs = date === undefined ? NaN : Date.parse(`${date}T${time}${zone}`)
  return Number.isNaN(timeMs) ? undefined : timeMs
}

/** Returns a field's value as a timestamp. Protobuf's JSON form writes a 64-bit timestamp as a string of digits. */
export function timeIn(json: Json): number | undefined {
  if (json instanceof JsonNumber) return epochMs(json.value)
  if (typeof json !== 'string') return undefined
  return /^-?[1-9]\d{9,18}$/.test(json) ? epochMs(Number(json)) : timeOf(json)
}

/**
 * Avro, Debezium and others count days, seconds, milliseconds, microseconds or nanoseconds since 1970, so the unit is
 * inferred from the magnitude. The limits for days and milliseconds allow 9999-12-31, which often means "never".
 */
function epochMs(value: number): number {
  const magnitude = Math.abs(value)
  if (magnitude < 3e6) return value * DAY_MS
  if (magnitude < 1e11) return value * 1000
  if (magnitude < 3e14) return value
  return Math.floor(value / (magnitude < 3e17 ? 1e3 : 1e6))
}

/**
 * Returns a predicate that matches any time within the day, minute or second that `text` specifies, or undefined if
 * `text` is not a time.
 */
export function periodTest(text: string): ((json: Json) => boolean) | undefined {
  const startMs = timeOf(text)
  if (startMs === undefined) return undefined
  const [, minute, second, fraction] = /^.{10}(.\d\d:\d\d)?(:\d\d)?(\.)?/.exec(text)!
  const lengthMs = fraction ? 1 : second ? 1000 : minute ? 60_000 : DAY_MS
  return (json) => {
    const timeMs = timeIn(json)
    return timeMs !== undefined && timeMs >= startMs && timeMs < startMs + lengthMs
  }
}
