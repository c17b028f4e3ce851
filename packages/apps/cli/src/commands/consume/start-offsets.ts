import { requireTime } from '@gregor/admin'
import {
  type Cluster,
  endOffsets,
  type FetchPosition,
  InvalidInputError,
  type Isolation,
  logPlace,
  offsetsAt,
  type TopicPartition
} from '@gregor/client'
import { meaningOf, SMALL_OFFSET_MAX } from './offset-or-time.ts'

export async function startOffsets(
  { cluster }: { readonly cluster: Cluster },
  partitions: readonly TopicPartition[],
  from: string,
  isolation: Isolation = {}
): Promise<FetchPosition[]> {
  const { kind, value } = await parsePosition(cluster, partitions, from)
  if (kind === 'offset') return partitions.map((partition) => ({ ...partition, offset: value }))
  return offsetsAt(cluster, partitions, value, isolation)
}

/** `text` is `beginning`, `end`, a time, or an offset with an optional `offset:` prefix. */
export async function parsePosition(
  cluster: Cluster,
  partitions: readonly TopicPartition[],
  text: string
): Promise<{ readonly kind: 'edge' | 'offset' | 'time'; readonly value: number }> {
  if (text === 'beginning' || text === 'end')
    return { kind: 'edge', value: text === 'end' ? logPlace.latest : logPlace.earliest }
  const [, prefix, digits] = /^(offset:)?(\d+)$/.exec(text) ?? []
  if (digits === undefined) return { kind: 'time', value: requireTime(text) }
  const value = Number(digits)
  if (!Number.isSafeInteger(value)) throw new InvalidInputError(`${text} is too large for an offset or a time`)
  if (prefix !== undefined || value <= SMALL_OFFSET_MAX) return { kind: 'offset', value }
  const starts = await offsetsAt(cluster, partitions, logPlace.earliest)
  const ends = await endOffsets(cluster, partitions)
  const spans = starts.map(({ offset }, index) => ({ start: offset, end: ends[index]!.offset }))
  return meaningOf(value, spans) === 'offset' ? { kind: 'offset', value } : { kind: 'time', value: requireTime(text) }
}
