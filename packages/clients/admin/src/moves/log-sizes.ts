import { type Cluster, KafkaError, partitionText, type TopicPartition } from '@gregor/client'
import { logDirsOf } from '../brokers/log-dirs.ts'

/** Returns the size of a log on a broker, or undefined if the broker has no such log or is unreachable. */
export type LogSizes = (broker: number, partition: TopicPartition) => number | undefined

export async function logSizes(
  cluster: Cluster,
  wanted: Iterable<readonly [broker: number, partition: TopicPartition]>
): Promise<LogSizes> {
  const byBroker = new Map<number, TopicPartition[]>()
  for (const [broker, partition] of wanted) {
    const known = byBroker.get(broker)
    if (known === undefined) byBroker.set(broker, [partition])
    else known.push(partition)
  }
  const sizes = new Map<string, number>()
  await Promise.all(
    Array.from(byBroker, async ([broker, partitions]) => {
      try {
        for (const { logs } of await logDirsOf(await cluster.broker(broker), partitions)) {
          for (const [name, bytes] of logs) sizes.set(`${broker} ${name}`, bytes)
        }
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error
      }
    })
  )
  return (broker, partition) => sizes.get(`${broker} ${partitionText(partition)}`)
}
