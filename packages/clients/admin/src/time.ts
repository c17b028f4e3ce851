import { InvalidInputError } from '@gregor/client'

const isoTime = /^(\d{4}-\d{2}(?:-\d{2})?)(?:[T ](\d{2}:\d{2}(?::\d{2}(?:[.,]\d+)?)?) ?(Z|[+-]\d{2}(?::?\d{2})?)?)?$/i

/**
 * Parses an ISO 8601 time, or milliseconds since 1970. A time without a zone is UTC, as in Kafka's own tools and in all output
 * of this command. Throws a usage error.
 */
export function parseTime(text: string): number {
  const value = /^\d{10,}$/.test(text) ? Number(text) : parseIso(text)
  if (Number.isNaN(value))
    throw new InvalidInputError(
      `${text} is not a valid time: expected ISO 8601, as in 2026-11-21T12:00:00Z or 2026-11-21T13:00+01:00 (UTC without a zone), or milliseconds since 1970`
    )
  return value
}

/** In 1973. A smaller number is far more likely an offset, or seconds since 1970, than the time of a record. */
export const EARLIEST_PLAUSIBLE_MS = 1e11

/** Parses a time at which to look for records. A mistaken offset would silently select the beginning of the log. */
export function parseSearchTime(text: string): number {
  const time = parseTime(text)
  if (!/^\d+$/.test(text) || time === 0 || time >= EARLIEST_PLAUSIBLE_MS) return time
  throw new InvalidInputError(
    `${text} looks like an offset or like seconds, but a time is expected: ISO 8601, as in 2026-11-21T12:00:00Z, or milliseconds since 1970`
  )
}

function parseIso(text: string): number {
  const [, date, time = '00:00', zone = 'Z'] = isoTime.exec(text) ?? []
  const offset = /^[+-]\d{2}$/.test(zone) ? `${zone}:00` : zone.replace(/^(...)(\d{2})$/, '$1:$2').toUpperCase()
  // `Date.parse` takes the 30th of February for a day in March.
  if (date?.length === 10 && new Date(date).getUTCDate() !== Number(date.slice(8))) return NaN
  return Date.parse(`${date}T${time.replace(',', '.')}${offset}`)
}
