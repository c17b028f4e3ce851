import { usageError } from '../faults.ts'

const isoTime = /^(\d{4}-\d{2}(?:-\d{2})?)(?:[T ](\d{2}:\d{2}(?::\d{2}(?:[.,]\d+)?)?) ?(Z|[+-]\d{2}(?::?\d{2})?)?)?$/i

/**
 * Parses an ISO 8601 time, or milliseconds since 1970. A time without a zone is UTC, as in Kafka's own tools and in all output
 * of this command. Throws a usage error.
 */
export function parseTime(text: string): number {
  const value = /^\d{10,}$/.test(text) ? Number(text) : parseIso(text)
  if (Number.isNaN(value))
    throw usageError(
      `${text} is not a valid time: expected ISO 8601, as in 2026-11-21T12:00:00Z or 2026-11-21T13:00+01:00 (UTC without a zone), or milliseconds since 1970`
    )
  return value
}

function parseIso(text: string): number {
  const [, date, time = '00:00', zone = 'Z'] = isoTime.exec(text) ?? []
  const offset = /^[+-]\d{2}$/.test(zone) ? `${zone}:00` : zone.replace(/^(...)(\d{2})$/, '$1:$2').toUpperCase()
  return Date.parse(`${date}T${time.replace(',', '.')}${offset}`)
}

const unitMs: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, min: 60_000, h: 3_600_000, d: 86_400_000 }

export const spanWords = 'a number and a unit, as in 500ms, 30s, 5m, 2h or 1d'

/** A length of time in milliseconds; undefined when the text is none. */
export function parseSpan(text: string): number | undefined {
  const [, amount, unit = ''] = /^(\d{1,10}(?:\.\d+)?) ?(ms|s|m|min|h|d)$/.exec(text) ?? []
  return amount === undefined ? undefined : Math.round(Number(amount) * unitMs[unit]!)
}
