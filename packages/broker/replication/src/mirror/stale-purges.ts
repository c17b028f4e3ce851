import type { PartitionIndex, TopicId } from '@gregor/base'
import { isRepartitionTopic, mirrorOf } from '@gregor/metadata'
import type { ReplicationContext } from '../context.ts'

/** How long the instances of an application are expected to take to reach this cluster after a failover. */
const ARRIVAL_MS = 10 * 60_000

/**
 * Whether a DeleteRecords request may have been meant for the old source. A Streams application that runs through a
 * failover keeps purging up to the offsets that it had committed there, until it notices that it has left its group. It
 * then resumes from this cluster's older offsets, and would skip the purged records. Streams ignores a rejected purge,
 * and a later one removes the same records.
 */
export function mayBeStalePurge(
  { image, clock }: Pick<ReplicationContext, 'image' | 'clock'>,
  {
    topicId,
    partition,
    offset
  }: { readonly topicId: TopicId; readonly partition: PartitionIndex; readonly offset: number }
): boolean {
  const mirror = mirrorOf(image, topicId)
  // Streams never asks for the high watermark, which is -1.
  if (offset < 0 || mirror?.state !== 'failed-over' || !isRepartitionTopic(image.topics.get(topicId)!.name))
    return false
  return offset <= (mirror.promotionPoints?.[partition]?.offset ?? -1) || clock.wallMs() - mirror.sinceMs < ARRIVAL_MS
}
