import { durationText, parseTypedTime } from '@gregor/base/format'
import { now, nowMs } from '../io/clock.ts'
import { timeZone } from '../io/preferences.ts'

/** Formats a time as `2026-03-01 14:05:09.123` in the selected time zone. An invalid date is shown as a number. */
export function timeText(ms: number): string {
  const offsetMs = timeZone.value === 'utc' ? 0 : new Date(ms).getTimezoneOffset() * 60_000
  const shifted = new Date(ms - offsetMs)
  return Number.isNaN(shifted.getTime()) ? String(ms) : shifted.toISOString().replace('T', ' ').slice(0, -1)
}

export const zoneText = (): string => (timeZone.value === 'utc' ? 'UTC' : 'local time')

/** Every time field uses this function, so that all pages accept the same forms in the same zone. */
export const typedTime = (text: string): number | undefined => parseTypedTime(text, timeZone.value, nowMs())

export const timeExamples = 'Type a time like 2026-03-01 14:05, 14:05 or 15 min ago.'
export const timeProblem = `This is not a valid time. ${timeExamples}`

/** Shows a time with seconds. The date is omitted if it is today. `exact` always shows the date and milliseconds. */
export function Time({ ms, exact = false }: { readonly ms: number; readonly exact?: boolean }) {
  const full = timeText(ms)
  const today = timeText(now.peek()).slice(0, 11)
  return <time title={`${full} ${zoneText()}`}>{exact ? full : full.replace(today, '').replace(/\.\d+$/, '')}</time>
}

export function Ago({ ms }: { readonly ms: number }) {
  const ageMs = now.value - ms
  if (ageMs < -5000) return <Time ms={ms} />
  return <time title={`${timeText(ms)} ${zoneText()}`}>{ageMs < 1000 ? 'just now' : `${durationText(ageMs)} ago`}</time>
}
