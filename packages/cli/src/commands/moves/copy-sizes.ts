import { bytesToCopy } from '@gregor/metadata'
import type { Cluster } from '../../client/cluster.ts'
import { listOffsets, logPlace } from '../../client/offsets.ts'
import { type TopicPartition, partitionText } from '../../client/partitions.ts'
import { CommandError } from '../../faults.ts'

/** How much of a log with so many local bytes a new replica copies. */
export type CopySizes = (partition: TopicPartition, localBytes: number) => number

/** What the bucket has is not copied. Where leaders do not tell that, all counts. */
export async function copySizes(cluster: Cluster, partitions: readonly TopicPartition[]): Promise<CopySizes> {
  const ask = async (some: readonly TopicPartition[], place: number) => {
    const answers = await listOffsets(cluster, some, place).catch((error: unknown) => {
      if (!(error instanceof CommandError)) throw error
    })
    return (partition: TopicPartition): number => answers?.get(partitionText(partition))?.offset ?? -1
  }
  const tierEnd = await ask(partitions, logPlace.earliestPendingUpload)
  const tiered = partitions.filter((partition) => tierEnd(partition) > 0)
  const [localStart, end] = await Promise.all([ask(tiered, logPlace.earliestLocal), ask(tiered, logPlace.latest)])
  return (one, localBytes) =>
    bytesToCopy(localBytes, { localStart: localStart(one), tierEnd: tierEnd(one), end: end(one) })
}
