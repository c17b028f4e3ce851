import { type Cluster, listOffsets, logPlace, partitionText, type TopicPartition, unlessFailed } from '@gregor/client'
import { bytesToCopy } from '@gregor/metadata'

/** Returns how many of a log's local bytes a new replica has to copy. */
export type CopySizes = (partition: TopicPartition, localBytes: number) => number

/** A new replica does not copy tiered segments. The whole log is counted if the leader reports no tiered offsets. */
export async function copySizes(cluster: Cluster, partitions: readonly TopicPartition[]): Promise<CopySizes> {
  const offsetsAt = async (some: readonly TopicPartition[], place: number) => {
    const responses = await unlessFailed(listOffsets(cluster, some, place))
    return (partition: TopicPartition): number => responses?.get(partitionText(partition))?.offset ?? -1
  }
  const tierEnd = await offsetsAt(partitions, logPlace.earliestPendingUpload)
  const tiered = partitions.filter((partition) => tierEnd(partition) > 0)
  const [localStart, end] = await Promise.all([
    offsetsAt(tiered, logPlace.earliestLocal),
    offsetsAt(tiered, logPlace.latest)
  ])
  return (one, localBytes) =>
    bytesToCopy(localBytes, { localStart: localStart(one), tierEnd: tierEnd(one), end: end(one) })
}
