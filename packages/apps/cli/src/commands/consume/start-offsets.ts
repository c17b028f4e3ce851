import { requireTime } from '@gregor/admin'
import { parseSpan, parseTypedTime } from '@gregor/base/format'
import {
  type ClientContext,
  endOffsets,
  type FetchPosition,
  InvalidInputError,
  type Isolation,
  logPlace,
  offsetsAt,
  type TopicPartition
} from '@gregor/client'
import { meaningOf, SMALL_OFFSET_MAX } from './offset-or-time.ts'

type Context = Pick<ClientContext, 'cluster' | 'clock'>

interface Position {
  readonly kind: 'edge' | 'offset' | 'time'
  readonly value: number
}

export async function startOffsets(
  context: Context,
  partitions: readonly TopicPartition[],
  from: string,
  isolation: Isolation = {}
): Promise<FetchPosition[]> {
  return offsetsOf(context, partitions, await parsePosition(context, partitions, from), isolation)
}

/** Resolves `--from` and `--to`. The ends are exclusive, and are never beyond the current end of a partition. */
export async function offsetRanges(
  context: Context,
  partitions: readonly TopicPartition[],
  { from = 'beginning', to = 'end' }: { readonly from?: string | undefined; readonly to?: string | undefined },
  isolation: Isolation
): Promise<{ readonly starts: FetchPosition[]; readonly ends: FetchPosition[] }> {
  if (parseSpan(to) !== undefined)
    throw new InvalidInputError(
      `--to ${to} could be relative to the current time or to --from; write -${to} for ${to} ago, or give a time`
    )
  const first = await parsePosition(context, partitions, from)
  const last = await parsePosition(context, partitions, to)
  // An offset cannot be compared with a time, because which one comes first may vary by partition.
  if (first.kind === last.kind && first.value > last.value)
    throw new InvalidInputError(`--from ${from} is after --to ${to}`)
  const starts = await offsetsOf(context, partitions, first, isolation)
  const ends = await endOffsets(context.cluster, partitions, isolation)
  const limits = to === 'end' ? ends : await offsetsOf(context, partitions, last, isolation)
  return { starts, ends: ends.map((end, at) => ({ ...end, offset: Math.min(end.offset, limits[at]!.offset) })) }
}

async function offsetsOf(
  { cluster }: Context,
  partitions: readonly TopicPartition[],
  { kind, value }: Position,
  isolation: Isolation
): Promise<FetchPosition[]> {
  if (kind === 'offset') return partitions.map((partition) => ({ ...partition, offset: value }))
  return offsetsAt(cluster, partitions, value, isolation)
}

/** `text` is `beginning`, `end`, a time, an age such as `-1h`, or an offset with an optional `offset:` prefix. */
async function parsePosition(
  { cluster, clock }: Context,
  partitions: readonly TopicPartition[],
  text: string
): Promise<Position> {
  if (text === 'beginning' || text === 'start') return { kind: 'edge', value: logPlace.earliest }
  if (text === 'end') return { kind: 'edge', value: logPlace.latest }
  const [, prefix, digits] = /^(offset:)?(\d+)$/.exec(text) ?? []
  const timeMs = digits === undefined ? parseTypedTime(text, 'utc', clock.wallMs()) : undefined
  if (timeMs !== undefined) return { kind: 'time', value: timeMs }
  if (digits === undefined && !/^\d{4}-/.test(text))
    throw new InvalidInputError(
      `${text} is not a valid time or offset: expected beginning, end, an offset, an age such as -1h, or ISO 8601, as in 2026-11-21T12:00:00Z`
    )
  // A negative timestamp would have a special meaning in ListOffsets.
  if (digits === undefined) return { kind: 'time', value: Math.max(0, requireTime(text)) }
  const value = Number(digits)
  if (!Number.isSafeInteger(value)) throw new InvalidInputError(`${text} is too large for an offset or a time`)
  if (prefix !== undefined || value <= SMALL_OFFSET_MAX) return { kind: 'offset', value }
  const starts = await offsetsAt(cluster, partitions, logPlace.earliest)
  const ends = await endOffsets(cluster, partitions)
  const spans = starts.map(({ offset }, index) => ({ start: offset, end: ends[index]!.offset }))
  return meaningOf(value, spans) === 'offset' ? { kind: 'offset', value } : { kind: 'time', value: requireTime(text) }
}
