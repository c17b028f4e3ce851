import { parseSpan } from './durations.ts'

const isoTime = /^(\d{4}-\d{2}(?:-\d{2})?)(?:[T ](\d{1,2}:\d{2}(?::\d{2}(?:[.,]\d+)?)?) ?(Z|[+-]\d{2}(?::?\d{2})?)?)?$/i

/** Formats a timestamp as ISO 8601 in UTC. Returns null if it is out of range or negative ("no timestamp"). */
export function time(timestampMs: number): string | null {
  return timestampMs < 0 || timestampMs > 8.64e15 ? null : new Date(timestampMs).toISOString()
}

/**
 * Parses an ISO 8601 time or epoch milliseconds. Returns undefined for any other text. The default time zone is UTC, as
 * in Kafka's tools.
 */
export function parseTime(text: string, defaultZone: 'utc' | 'local' = 'utc'): number | undefined {
  if (/^\d{10,}$/.test(text)) return Number(text)
  const [, date, clock = '00:00', zone = defaultZone === 'utc' ? 'Z' : ''] = isoTime.exec(text) ?? []
  if (date === undefined) return undefined
  // `Date.parse` accepts February 30 and returns a day in March.
  if (date.length === 10 && new Date(date).getUTCDate() !== Number(date.slice(8))) return undefined
  const offset = /^[+-]\d{2}$/.test(zone) ? `${zone}:00` : zone.replace(/^(...)(\d{2})$/, '$1:$2').toUpperCase()
  const parsed = Date.parse(`${date}T${clock.replace(/^\d:/, '0$&').replace(',', '.')}${offset}`)
  return Number.isNaN(parsed) ? undefined : parsed
}

/**
 * Parses a time that a user typed to look into the past: a date, a time of today, both together, an age such as
 * `15 min ago` or `-1h`, `now`, or epoch milliseconds. `zone` is the default time zone.
 */
export function parseTypedTime(typed: string, zone: 'utc' | 'local', nowMs: number): number | undefined {
  const text = typed.trim()
  // A shorter number is probably an offset or a time in seconds.
  if (/^\d+$/.test(text)) return /^\d{12,15}$/.test(text) ? Number(text) : undefined
  const ageMs = /^now$/i.test(text) ? 0 : parseSpan(text.replace(/^-| ago$/i, ''))
  if (ageMs !== undefined) return Math.max(0, nowMs - ageMs)
  const today = new Date(zone === 'utc' ? nowMs : nowMs - new Date(nowMs).getTimezoneOffset() * 60_000)
  const ms = parseTime(/^\d\d?:/.test(text) ? `${today.toISOString().slice(0, 10)}T${text}` : text, zone)
  return ms !== undefined && ms >= 0 ? ms : undefined
}
