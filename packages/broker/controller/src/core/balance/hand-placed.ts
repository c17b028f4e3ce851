import type { PartitionIndex, TopicId } from '@gregor/base'
import { type ConfigRecord, kinds, type MetadataImage } from '@gregor/metadata'

/** How long the balancer refrains from moving manually placed partitions. */
const KEPT_MS = 24 * 3_600_000

export const handPlacedRecord = (
  topicId: TopicId,
  range: { readonly first: number; readonly last: number },
  wallMs: number
): ConfigRecord => kinds.handPlaced.record(topicId, range, wallMs + KEPT_MS)

/** Returns a predicate that tells whether a partition of the topic was placed manually and must not be moved yet. */
export function handPlaced(
  image: MetadataImage,
  topicId: TopicId,
  wallMs: number
): (partition: PartitionIndex) => boolean {
  const kept = new Set<number>()
  for (const [, { first, last }, untilMs] of image.handPlaced.entries(topicId)) {
    if (untilMs > wallMs) for (let partition = first; partition <= last; partition++) kept.add(partition)
  }
  return (partition) => kept.has(partition)
}
