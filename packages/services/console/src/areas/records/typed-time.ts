import { parseSpan, parseTime } from '@gregor/base/format'

export const timeExamples = 'Type a time like 2026-03-01 14:05, 14:05 or 15 min ago.'

/** Accepts a date, a time of day, both together, an age, or epoch milliseconds. `zone` is the default time zone. */
export function parseTypedTime(typed: string, zone: 'local' | 'utc', nowMs: number): number | undefined {
  const text = typed.trim()
  if (/^\d+$/.test(text)) return /^\d{12,15}$/.test(text) ? Number(text) : undefined
  const ageMs = parseSpan(text.replace(/ ago$/, ''))
  if (ageMs !== undefined) return Math.max(0, nowMs - ageMs)
  const today = new Date(zone === 'utc' ? nowMs : nowMs - new Date(nowMs).getTimezoneOffset() * 60_000)
  const padded = text.replace(/(?<=^|[T ])\d:/, '0$&')
  const ms = parseTime(/^\d\d:/.test(padded) ? `${today.toISOString().slice(0, 10)}T${padded}` : padded, zone)
  return ms !== undefined && ms >= 0 ? ms : undefined
}
