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

/** `from` is `beginning`, `end`, a time, or an offset with an optional `offset:` prefix. */
export async function startOffsets(
  { cluster }: { readonly cluster: Cluster },
  partitions: readonly TopicPartition[],
  from: string,
  isolation: Isolation = {}
): Promise<FetchPosition[]> {
  const offset = await offsetIn(cluster, partitions, from)
  if (offset !== undefined) return partitions.map((partition) => ({ ...partition, offset }))
  const timestamp = from === 'beginning' ? logPlace.earliest : from === 'end' ? logPlace.latest : requireTime(from)
  return offsetsAt(cluster, partitions, timestamp, isolation)
}

/** Returns undefined if the argument is not an offset. */
async function offsetIn(
  cluster: Cluster,
  partitions: readonly TopicPartition[],
  text: string
): Promise<number | undefined> {
  const [, prefix, digits] = /^(offset:)?(\d+)$/.exec(text) ?? []
  if (digits === undefined) return undefined
  const number = Number(digits)
  if (!Number.isSafeInteger(number)) throw new InvalidInputError(`${text} is too large for an offset or a time`)
  if (prefix !== undefined || number <= SMALL_OFFSET_MAX) return number
  const starts = await offsetsAt(cluster, partitions, logPlace.earliest)
  const ends = await endOffsets(cluster, partitions)
  const spans = starts.map(({ offset }, index) => ({ start: offset, end: ends[index]!.offset }))
  return meaningOf(number, spans) === 'offset' ? number : undefined
}
