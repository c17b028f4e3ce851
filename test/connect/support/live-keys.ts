import { Consumer, endOffsets, retry, unlessCode } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { clientContext } from '../../sql/support/continuous.ts'
import type { TestCluster } from '../../support/brokers/cluster.ts'

/** Counts the keys that compaction would leave in a topic. */
export async function liveKeys(cluster: TestCluster, topic: string): Promise<number> {
  const context = clientContext(cluster)
  const live = new Set<string>()
  try {
    const ends = await retry(context, async () => {
      const known = await unlessCode(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, context.cluster.topic(topic))
      const places = known?.partitions.map((_, partition) => ({ topic, partition })) ?? []
      return endOffsets(context.cluster, places, { readCommitted: true })
    })
    const consumer = new Consumer(context, { readCommitted: true, endOf: ({ partition }) => ends[partition]!.offset })
    for await (const { place, records } of consumer.readToEnd(ends.map((end) => ({ ...end, offset: 0 })))) {
      for (const { key, value } of records)
        if (key !== null) live[value === null ? 'delete' : 'add'](`${place.partition} ${key.toString('base64')}`)
    }
  } finally {
    context.cluster.close()
  }
  return live.size
}
