import { type Cluster, KafkaError, listOffsets, logPlace, partitionText, type TopicPartition } from '@gregor/client'
import { bytesToCopy } from '@gregor/metadata'

/** How much of a log with so many local bytes a new replica copies. */
export type CopySizes = (partition: TopicPartition, localBytes: number) => number

/** What the bucket has is not copied. Where leaders do not tell that, all counts. */
export async function copySizes(cluster: Cluster, partitions: readonly TopicPartition[]): Promise<CopySizes> {
  const ask = async (some: readonly TopicPartition[], place: number) => {
    const answers = await listOffsets(cluster, some, place).catch((error: unknown) => {
      if (!(error instanceof KafkaError)) throw error
    })
    return (partition: TopicPartition): number => answers?.get(partitionText(partition))?.offset ?? -1
  }
  const tierEnd = await ask(partitions, logPlace.earliestPendingUpload)
  const tiered = partitions.filter((partition) => tierEnd(partition) > 0)
  const [localStart, end] = await Promise.all([ask(tiered, logPlace.earliestLocal), ask(tiered, logPlace.latest)])
  return (one, localBytes) =>
    bytesToCopy(localBytes, { localStart: localStart(one), tierEnd: tierEnd(one), end: end(one) })
}
