import { groupBy } from '@gregor/base'
import { type Cluster, partitionText, type TopicPartition, unlessFailed } from '@gregor/client'
import { logDirsOf } from '../brokers/log-dirs.ts'

/** Returns the size of a log on a broker, or undefined if the broker has no such log or is unreachable. */
export type LogSizes = (broker: number, partition: TopicPartition) => number | undefined

export async function logSizes(
  cluster: Cluster,
  wanted: Iterable<readonly [broker: number, partition: TopicPartition]>
): Promise<LogSizes> {
  const byBroker = groupBy([...wanted], ([broker]) => broker)
  const sizes = new Map<string, number>()
  await Promise.all(
    Array.from(byBroker, async ([broker, pairs]) => {
      const partitions = pairs.map(([, partition]) => partition)
      const dirs = await unlessFailed(cluster.broker(broker).then((connection) => logDirsOf(connection, partitions)))
      for (const { logs } of dirs ?? []) for (const [name, bytes] of logs) sizes.set(`${broker} ${name}`, bytes)
    })
  )
  return (broker, partition) => sizes.get(`${broker} ${partitionText(partition)}`)
}
