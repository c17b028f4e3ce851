import { refusal, RestCode } from '../errors.ts'
import type { Fields } from '../input/fields.ts'

/** Each header that share groups obey, and the parameter that gives it as a time from now. */
const fromNow = { 'deliver-at': 'delay', 'expires-at': 'expires-in' } as const
/** Leaders read times of up to 15 digits. */
const timeMsMax = 10 ** 15 - 1

export const scheduleParameters = Object.entries(fromNow).flat()

/** The headers that say when a share group may deliver a record. */
export function scheduleHeaders(query: Fields, nowMs: number): { key: string; value: Buffer }[] {
  const times = { 'deliver-at': timeOf(query, 'deliver-at', nowMs), 'expires-at': timeOf(query, 'expires-at', nowMs) }
  if ((times['expires-at'] ?? Infinity) <= (times['deliver-at'] ?? -Infinity))
    throw refusal(RestCode.malformed, 'The record would expire before it can be delivered.')
  return Object.entries(times).flatMap(([key, ms]) =>
    ms === undefined ? [] : { key, value: Buffer.from(String(Math.min(Math.round(ms), timeMsMax))) }
  )
}

function timeOf(query: Fields, header: keyof typeof fromNow, nowMs: number): number | undefined {
  const [atMs, inMs] = [query.time(header), query.span(fromNow[header])]
  if (atMs !== undefined && inMs !== undefined)
    throw refusal(RestCode.malformed, `"${header}" and "${fromNow[header]}" cannot be combined.`)
  return inMs === undefined ? atMs : nowMs + inMs
}
