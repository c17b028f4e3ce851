/** Begins the client id of the members by which brokers serve HTTP workers. Such a worker outlives its member's session. */
export const HTTP_MEMBER_CLIENT_PREFIX = 'http-via-broker-'

/** A number of milliseconds, or ISO 8601 with a zone. */
const TIME_BYTES_MAX = 40
/** As seconds these numbers are the years 2001 to 5138. As milliseconds they would lie before 1974. */
const SECONDS = { min: 1e9, max: 1e11 }

/** The time in a `deliver-at` or `expires-at` header, in milliseconds since 1970. NaN when it cannot be read. */
export function readTimeHeader(value: Buffer): number {
  if (value.length > TIME_BYTES_MAX) return Number.NaN
  const text = value.toString('latin1').trim()
  if (/^\d{4}-\d\d-\d\dT[\d:.]+(?:Z|[+-]\d\d:?\d\d)$/.test(text)) return Date.parse(text)
  const wallMs = /^\d{1,15}(?:\.\d+)?$/.test(text) ? Number(text) : Number.NaN
  return wallMs >= SECONDS.min && wallMs < SECONDS.max ? Number.NaN : wallMs
}
