import {
  checked,
  type FetchPosition,
  InvalidInputError,
  KafkaError,
  listOffsets,
  logPlace,
  partitionText,
  type TopicPartition
} from '@gregor/client'
import type { Session } from '../session.ts'
import { requireTime } from '../time.ts'
import { meaningOf, SMALL_OFFSET_MAX } from './offset-or-time.ts'

interface Isolation {
  readonly readCommitted?: boolean
}

/** The start in each partition: `beginning`, `end`, an offset with or without `offset:` before it, or a time. */
export async function startOffsets(
  { cluster }: Session,
  partitions: readonly TopicPartition[],
  from: string,
  isolation: Isolation = {}
): Promise<FetchPosition[]> {
  const offset = await offsetIn(cluster, partitions, from)
  if (offset !== undefined) return partitions.map((partition) => ({ ...partition, offset }))
  const timestamp = from === 'beginning' ? logPlace.earliest : from === 'end' ? logPlace.latest : requireTime(from)
  return offsetsAt(cluster, partitions, timestamp, isolation)
}

/** Undefined if the argument is not an offset. */
async function offsetIn(
  cluster: Session['cluster'],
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

/** The offset in each partition for a timestamp or a `logPlace`. */
export async function offsetsAt(
  cluster: Session['cluster'],
  partitions: readonly TopicPartition[],
  timestamp: number,
  isolation: Isolation = {}
): Promise<FetchPosition[]> {
  if (timestamp < 0) return found(partitions, await listOffsets(cluster, partitions, timestamp, isolation))
  const ends = await endOffsets(cluster, partitions, isolation)
  const offsets = found(partitions, await listOffsets(cluster, partitions, timestamp))
  // No record has this timestamp or a later one: start at the end.
  return offsets.map((position, index) => (position.offset < 0 ? ends[index]! : position))
}

/** The current end of each partition; for read_committed the last stable offset. */
export async function endOffsets(
  cluster: Session['cluster'],
  partitions: readonly TopicPartition[],
  isolation: Isolation = {}
): Promise<FetchPosition[]> {
  return found(partitions, await listOffsets(cluster, partitions, logPlace.latest, isolation))
}

/** The offsets in the order of the partitions; throws a KafkaError for a partition without one. */
export function found(
  partitions: readonly TopicPartition[],
  answers: ReadonlyMap<string, { readonly offset: number; readonly errorCode: number }>
): FetchPosition[] {
  return partitions.map(({ topic, partition }) => {
    const name = partitionText({ topic, partition })
    const answer = answers.get(name)
    if (answer === undefined) throw new KafkaError(`${name} has no leader; \`gregor why ${name}\` shows the reason`)
    checked(answer.errorCode, name)
    return { topic, partition, offset: answer.offset }
  })
}
