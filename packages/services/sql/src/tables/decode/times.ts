const DAY_MS = 86_400_000
const DATE = /^(\d{4})-(\d\d)-(\d\d)$/
const TIME = /^([01]\d|2[0-3]):([0-5]\d)(?::([0-5]\d)(?:\.(\d{1,9}))?)?(Z|[+-](?:[01]\d|2[0-3])(?::?[0-5]\d)?)?$/i

/** Converts text like `2026-01-31` to days since 1970. */
export function parseDate(text: string): number | undefined {
  const [, year, month, day] = DATE.exec(text) ?? []
  if (day === undefined) return undefined
  const date = new Date(0)
  date.setUTCFullYear(Number(year), Number(month) - 1, Number(day))
  return date.getUTCMonth() === Number(month) - 1 ? date.getTime() / DAY_MS : undefined
}

/** Returns the microseconds since midnight UTC. They may be outside that day if the text has a UTC offset. */
export function parseTime(text: string): number | undefined {
  const [, hours, minutes, seconds = '0', fraction = '', zone = 'Z'] = TIME.exec(text) ?? []
  if (hours === undefined) return undefined
  const zoneMinutes = zone.length === 1 ? 0 : Number(zone.slice(1, 3)) * 60 + Number(zone.slice(3).replace(':', ''))
  const allMinutes = Number(hours) * 60 + Number(minutes) + (zone[0] === '-' ? zoneMinutes : -zoneMinutes)
  return (allMinutes * 60 + Number(seconds)) * 1e6 + Number(fraction.padEnd(6, '0').slice(0, 6))
}

/** Consecutive records usually have the same date. */
let lastDate: { readonly text: string; readonly days: number | undefined } = { text: '', days: undefined }

/** Converts an ISO 8601 timestamp to microseconds since 1970. Without a UTC offset, the time is taken as UTC. */
export function parseTimestamp(text: string): bigint | undefined {
  if (text[10] !== 'T' && text[10] !== ' ' && text[10] !== 't') return undefined
  const date = text.slice(0, 10)
  if (date !== lastDate.text) lastDate = { text: date, days: parseDate(date) }
  const micros = parseTime(text.slice(11))
  if (lastDate.days === undefined || micros === undefined) return undefined
  return BigInt(lastDate.days * DAY_MS) * 1000n + BigInt(micros)
}
