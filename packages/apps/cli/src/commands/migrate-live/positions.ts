import { offsetsByPartition } from '@gregor/admin/groups'
import {
  type Cluster,
  fetchAt,
  type FetchPosition,
  logPlace,
  offsetsAt,
  partitionText,
  type TopicPartition
} from '@gregor/client'
import type { KafkaRecord } from '@gregor/protocol'
import { positionsTopic } from './mirror-file.ts'

/** Keyed by `partitionText`. Throws if any offset is unknown, because the progress report needs all of them. */
export async function offsetMap(cluster: Cluster, partitions: readonly TopicPartition[], place: keyof typeof logPlace) {
  return offsetsByPartition(await offsetsAt(cluster, partitions, logPlace[place]))
}

/** Returns the offset at which reading stopped. It is less than `end` if a transaction is open. */
async function* committedRecords(
  cluster: Cluster,
  from: FetchPosition,
  { end, bytesMax }: { readonly end: number; readonly bytesMax: number }
): AsyncGenerator<KafkaRecord, number> {
  let { offset } = from
  while (offset < end) {
    const fetched = await fetchAt(cluster, { ...from, offset }, { bytesMax, readCommitted: true })
    yield* fetched.records
    if (fetched.nextOffset === offset) break
    offset = fetched.nextOffset
  }
  return offset
}

/**
 * True if only transaction markers and aborted records remain before `end`. MirrorMaker never advances its offset past
 * such records.
 */
export async function isNothingLeft(cluster: Cluster, from: FetchPosition, end: number): Promise<boolean> {
  const first = await committedRecords(cluster, from, { end, bytesMax: 64 << 10 }).next()
  return first.done === true && first.value >= end
}

/** Maps the `partitionText` of each Kafka partition to the offset after the last record that Gregor acknowledged. */
export async function mirrorPositions(gregor: Cluster, partitionCount: number): Promise<ReadonlyMap<string, number>> {
  const partitions = Array.from({ length: partitionCount }, (_, partition) => ({ topic: positionsTopic, partition }))
  const starts = await offsetMap(gregor, partitions, 'earliest')
  const ends = await offsetMap(gregor, partitions, 'latest')
  const positions = new Map<string, number>()
  for (const partition of partitions) {
    const name = partitionText(partition)
    const from = { ...partition, offset: starts.get(name)! }
    for await (const record of committedRecords(gregor, from, { end: ends.get(name)!, bytesMax: 4 << 20 }))
      notePosition(positions, record)
  }
  return positions
}

/** Kafka Connect stores `{offset}` under the key `[connector, {topic, partition}]`. A reset writes a tombstone. */
function notePosition(positions: Map<string, number>, { key, value }: KafkaRecord): void {
  const [connector, place] = JSON.parse(String(key)) as [string, TopicPartition]
  if (connector !== 'MirrorSourceConnector') return
  if (value === null) positions.delete(partitionText(place))
  else positions.set(partitionText(place), (JSON.parse(String(value)) as { offset: number }).offset + 1)
}
