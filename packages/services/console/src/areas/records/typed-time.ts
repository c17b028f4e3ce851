const unitMs: Readonly<Record<string, number>> = { s: 1000, m: 60_000, min: 60_000, h: 3_600_000, d: 86_400_000 }
const dateAndTime = /^(\d{4}-\d\d-\d\d)?[T ]?(?:(\d\d?)(:\d\d(?::\d\d(?:\.\d+)?)?) ?(Z|[+-]\d\d:\d\d)?)?$/

export const timeExamples = 'Type a time like 2026-03-01 14:05, 14:05 or 15 min ago.'

/** A date, a time of today, both, an age, or milliseconds since 1970. Without a zone of its own it is in `zone`. */
export function parseTypedTime(typed: string, zone: 'local' | 'utc', nowMs: number): number | undefined {
  const text = typed.trim()
  if (/^\d{12,15}$/.test(text)) return Number(text)
  const [, amount, unit = ''] = /^(\d+) ?(s|m|min|h|d)(?: ago)?$/.exec(text) ?? []
  if (amount !== undefined) return Math.max(0, nowMs - Number(amount) * unitMs[unit]!)
  const parts = text === '' ? null : dateAndTime.exec(text)
  if (parts === null) return undefined
  const today = dayOf(zone === 'utc' ? nowMs : nowMs - new Date(nowMs).getTimezoneOffset() * 60_000)
  const [, day = today, hour = '0', rest = ':00', offset = zone === 'utc' ? 'Z' : ''] = parts
  const ms = Date.parse(`${day}T${hour.padStart(2, '0')}${rest}${offset}`)
  // `Date.parse` takes the 30th of February for a day in March.
  return ms >= 0 && dayOf(Date.parse(day)) === day ? ms : undefined
}

const dayOf = (ms: number): string => new Date(ms).toISOString().slice(0, 10)
