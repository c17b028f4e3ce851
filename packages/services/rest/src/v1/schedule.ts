import { whyDelayIsTooLong } from '@gregor/admin/queues'
import { type HttpRequest, permissions } from '@gregor/http'
import { readTimeHeader } from '@gregor/protocol'
import { errors } from '../errors.ts'
import type { Fields } from '../input/fields.ts'

/** For each scheduling header, the query parameter that sets it relative to the current time. */
const fromNow = { 'deliver-at': 'delay', 'expires-at': 'expires-in' } as const
/** Leaders accept timestamps with up to 15 digits. */
const TIME_MS_MAX = 10 ** 15 - 1

const headerValueOf = (ms: number): Buffer => Buffer.from(String(Math.min(Math.round(ms), TIME_MS_MAX)))

export const scheduleParameters = Object.entries(fromNow).flat()

export function scheduleHeaders(query: Fields, nowMs: number): { key: string; value: Buffer }[] {
  const times = { 'deliver-at': timeOf(query, 'deliver-at', nowMs), 'expires-at': timeOf(query, 'expires-at', nowMs) }
  if ((times['expires-at'] ?? Infinity) <= (times['deliver-at'] ?? -Infinity))
    throw errors.malformed('The record would expire before it can be delivered.')
  return Object.entries(times).flatMap(([key, ms]) => (ms === undefined ? [] : { key, value: headerValueOf(ms) }))
}

/**
 * Rejects a record if retention would delete it before it is delivered. This check is skipped if the caller is not
 * allowed to read the topic's configs.
 */
export async function checkDelay({ caller, node, param, session }: HttpRequest, query: Fields): Promise<void> {
  const nowMs = node.clock.wallMs()
  const dueMs = timeOf(query, 'deliver-at', nowMs)
  if (dueMs === undefined || !caller.may(permissions.topic.describeConfigs, param('topic'))) return
  const problem = await whyDelayIsTooLong(session, param('topic'), dueMs - nowMs)
  if (problem !== undefined) throw errors.invalid(`Nothing was written: ${problem}.`)
}

function timeOf(query: Fields, header: keyof typeof fromNow, nowMs: number): number | undefined {
  const [atMs, inMs] = [query.time(header), query.span(fromNow[header])]
  if (atMs !== undefined && inMs !== undefined)
    throw errors.malformed(`"${header}" and "${fromNow[header]}" cannot be combined.`)
  if (atMs !== undefined && Number.isNaN(readTimeHeader(headerValueOf(atMs))))
    throw query.wrong(header, 'a time in ISO 8601, or in milliseconds since 1970 rather than seconds')
  return inMs === undefined ? atMs : nowMs + inMs
}
