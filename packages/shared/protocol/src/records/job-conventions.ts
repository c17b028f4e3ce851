/**
 * The client id prefix of the group members that represent HTTP workers. A worker can outlive the session of the member
 * that represents it.
 */
export const HTTP_MEMBER_CLIENT_PREFIX = 'http-via-broker-'

/** The maximum length of a time header. Its value is either milliseconds or an ISO 8601 time with a time zone. */
const TIME_BYTES_MAX = 40
/**
 * Timestamps in this range are rejected because they are probably in seconds. Read as seconds, they fall in the years
 * 2001 to 5138. Read as milliseconds, they would predate 1974.
 */
const SECONDS = { min: 1e9, max: 1e11 }

/** Parses a `deliver-at` or `expires-at` header into milliseconds since 1970. Returns NaN if it is invalid. */
export function readTimeHeader(value: Buffer | null): number {
  if (value === null || value.length > TIME_BYTES_MAX) return Number.NaN
  const text = value.toString('latin1').trim()
  if (/^\d{4}-\d\d-\d\dT[\d:.]+(?:Z|[+-]\d\d:?\d\d)$/.test(text))
    return hasRealDay(text) ? Date.parse(text) : Number.NaN
  const wallMs = /^\d{1,15}(?:\.\d+)?$/.test(text) ? Number(text) : Number.NaN
  return wallMs >= SECONDS.min && wallMs < SECONDS.max ? Number.NaN : wallMs
}

/** `Date.parse` accepts February 30 and returns a day in March. */
const hasRealDay = (time: string): boolean => new Date(time.slice(0, 10)).getUTCDate() === Number(time.slice(8, 10))
