import { EARLIEST_PLAUSIBLE_MS } from '@gregor/admin'
import { logPlace } from '@gregor/client'
import type { HttpRequest } from '@gregor/http'
import { errors } from '../errors.ts'
import { type Fields, queryOf } from '../input/fields.ts'
import { isEventId, type Offsets, parseEventId } from './event-id.ts'

export interface ReadOptions {
  /** A timestamp, a `logPlace`, or offsets. If a partition has no offset, it is read from the beginning. */
  readonly from: number | Offsets
  readonly partition: number | undefined
  readonly group: string | undefined
  readonly follow: boolean
  readonly limit: number
  readonly format: 'auto' | 'text' | 'base64'
  readonly readCommitted: boolean
}

export function readOptionsOf(request: Pick<HttpRequest, 'query' | 'headers'>): ReadOptions {
  const query = queryOf(request).only(['from', 'partition', 'group', 'follow', 'limit', 'format', 'isolation'])
  const group = query.name('group')
  const partition = query.integer('partition')
  if (group !== undefined && partition !== undefined)
    throw errors.malformed('"group" and "partition" cannot be combined: the group assigns the partitions.')
  const lastId = request.headers['last-event-id']
  return {
    // A group resumes from its committed offsets, because the client may not have processed everything it received.
    from: lastId && group === undefined ? parseEventId(lastId, 'Last-Event-ID').offsets : fromOf(query),
    partition,
    group,
    follow: query.flag('follow') ?? true,
    limit: query.integer('limit', { min: 1 }) ?? Infinity,
    format: formatOf(query),
    readCommitted: query.choice('isolation', ['read_uncommitted', 'read_committed']) === 'read_committed'
  }
}

export const formatOf = (query: Fields): ReadOptions['format'] =>
  query.choice('format', ['auto', 'text', 'base64']) ?? 'auto'

function fromOf(query: Fields): ReadOptions['from'] {
  const from = query.text('from') ?? 'earliest'
  if (from === 'earliest' || from === 'latest') return logPlace[from]
  if (isEventId(from)) return parseEventId(from, '"from"').offsets
  const expected = 'earliest, latest, a time as in 2026-11-21T12:00:00Z, or offsets as in 0:12,1:7'
  const time = query.time('from', expected)!
  // Reject a number that looks like an offset. If it were interpreted as a timestamp, it would fall in 1970 and select
  // the start of the log.
  if (/^\d+$/.test(from) && time > 0 && time < EARLIEST_PLAUSIBLE_MS)
    throw query.wrong('from', `${expected}. For offset ${time} of partition 0, send 0:${time}`)
  return time
}
