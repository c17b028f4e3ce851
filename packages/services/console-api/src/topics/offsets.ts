import { groupBy } from '@gregor/base'
import { byTopic, type Cluster, KafkaError, partitionText } from '@gregor/client'
import type { PartitionImage } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { ListOffsetsApi } from '@gregor/protocol/messages/list-offsets'

export interface TimedOffset {
  readonly offset: number
  readonly timestamp: number
}

/**
 * Sends ListOffsets requests to the partition leaders, which it looks up in the metadata image. A partition is omitted
 * from the result if its leader does not respond.
 */
export async function offsetsAt(
  cluster: Cluster,
  partitions: readonly PartitionImage[],
  timestamp: number,
  { readCommitted = false } = {}
): Promise<ReadonlyMap<PartitionImage, TimedOffset>> {
  const found = new Map<string, TimedOffset>()
  async function query(leader: number, led: readonly PartitionImage[]): Promise<void> {
    const topics = byTopic(led).map(({ name, items }) => ({
      name,
      partitions: items.map(({ partition }) => ({ partitionIndex: partition, timestamp }))
    }))
    const connection = await cluster.broker(leader)
    const response = await connection.request(ListOffsetsApi, {
      replicaId: -1,
      isolationLevel: Number(readCommitted),
      timeoutMs: 5000,
      topics
    })
    for (const { name: topic, partitions: listed } of response.topics) {
      for (const own of listed) {
        if (own.errorCode === ErrorCode.NONE) found.set(partitionText({ topic, partition: own.partitionIndex }), own)
      }
    }
  }
  const withLeader = partitions.filter(({ leader }) => leader >= 0)
  const byLeader = groupBy(withLeader, ({ leader }) => leader)
  await Promise.all(Array.from(byLeader, ([leader, led]) => query(leader, led).catch(ignoreSilence)))
  const responded = partitions.filter((partition) => found.has(partitionText(partition)))
  return new Map(responded.map((partition) => [partition, found.get(partitionText(partition))!]))
}

function ignoreSilence(error: unknown): void {
  if (!(error instanceof KafkaError)) throw error
}
