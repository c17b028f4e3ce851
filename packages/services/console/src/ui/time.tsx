import { durationText } from '@gregor/base/format'
import { now } from '../io/clock.ts'
import { timeZone } from '../io/preferences.ts'

/** `2026-03-01 14:05:09.123` in the chosen time zone. Clients can write timestamps that are no date: those stay numbers. */
export function timeText(ms: number): string {
  const offsetMs = timeZone.value === 'utc' ? 0 : new Date(ms).getTimezoneOffset() * 60_000
  const shifted = new Date(ms - offsetMs)
  return Number.isNaN(shifted.getTime()) ? String(ms) : shifted.toISOString().replace('T', ' ').slice(0, -1)
}

/** `UTC` or `local time`, for the label of a field or column. */
export const zoneText = (): string => (timeZone.value === 'utc' ? 'UTC' : 'local time')

/** A time to the second, with its date unless it is today. `exact` always gives the date and the milliseconds. */
export function Time({ ms, exact = false }: { readonly ms: number; readonly exact?: boolean }) {
  const full = timeText(ms)
  const today = timeText(now.peek()).slice(0, 11)
  return <time title={`${full} ${zoneText()}`}>{exact ? full : full.replace(today, '').replace(/\.\d+$/, '')}</time>
}

/** `4 min ago`, which follows the clock. */
export function Ago({ ms }: { readonly ms: number }) {
  const ageMs = now.value - ms
  if (ageMs < -5000) return <Time ms={ms} />
  return <time title={`${timeText(ms)} ${zoneText()}`}>{ageMs < 1000 ? 'just now' : `${durationText(ageMs)} ago`}</time>
}
