import { atLeaders, type Cluster, listOffsets, logPlace, partitionText, type TopicPartition } from '@gregor/client'
import { logSizes } from '../moves/log-sizes.ts'
import * as s from '../schema.ts'
import type { TopicState } from './partitions.ts'

export const extentFields = {
  startOffset: s.nullable(s.integer('The first available offset. Null if the leader does not report it.')),
  endOffset: s.nullable(s.integer('The high watermark. Null if the leader does not report it.')),
  sizeBytes: s.nullable(
    s.integer("The size on the leader's disk. Null if the leader does not report it. Requires Describe on the cluster.")
  )
}

type Extent = s.ObjectOf<typeof extentFields>

/** Asks the leaders for the offsets and sizes of their partitions. An unreachable leader does not cause an error. */
export async function extentsOf(
  cluster: Cluster,
  topics: readonly TopicState[]
): Promise<(partition: TopicPartition & { readonly leader: number }) => Extent> {
  const led = topics.flatMap(({ name: topic, partitions }) =>
    partitions.filter(({ leader }) => leader >= 0).map(({ partition, leader }) => ({ topic, partition, leader }))
  )
  const offsetsAt = async (place: number): Promise<Map<string, number>> => {
    const offsets = new Map<string, number>()
    await atLeaders(cluster, led, async (_, own) => {
      for (const [name, { offset }] of await listOffsets(cluster, own, place))
        if (offset >= 0) offsets.set(name, offset)
    })
    return offsets
  }
  const [starts, ends, sizeOf] = await Promise.all([
    offsetsAt(logPlace.earliest),
    offsetsAt(logPlace.latest),
    logSizes(
      cluster,
      led.map((partition) => [partition.leader, partition] as const)
    )
  ])
  return (partition) => ({
    startOffset: starts.get(partitionText(partition)) ?? null,
    endOffset: ends.get(partitionText(partition)) ?? null,
    sizeBytes: sizeOf(partition.leader, partition) ?? null
  })
}
