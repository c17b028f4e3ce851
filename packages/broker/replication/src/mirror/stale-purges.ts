import type { PartitionIndex, TopicId } from '@gregor/base'
import { isRepartitionTopic } from '@gregor/metadata'
import type { ReplicationContext } from '../context.ts'

/** The expected time for an application's instances to switch to this cluster after a failover. */
const ARRIVAL_MS = 10 * 60_000

/**
 * Whether a DeleteRecords request may have been meant for the old source. A Streams application that stays running
 * during a failover keeps purging up to the offsets that it had committed on the source, until it notices that it has
 * left its group. It then resumes from this cluster's older offsets, and would skip the purged records. Streams ignores
 * a rejected purge, and a later purge removes the same records.
 */
export function mayBeStalePurge(
  { image, clock }: Pick<ReplicationContext, 'image' | 'clock'>,
  {
    topicId,
    partition,
    offset
  }: { readonly topicId: TopicId; readonly partition: PartitionIndex; readonly offset: number }
): boolean {
  const mirror = image.mirrors.get(topicId)
  // Streams never purges with offset -1, which means the high watermark.
  if (offset < 0 || mirror?.state !== 'failed-over' || !isRepartitionTopic(image.topics.get(topicId)!.name))
    return false
  return offset <= (mirror.promotionPoints?.[partition]?.offset ?? -1) || clock.wallMs() - mirror.sinceMs < ARRIVAL_MS
}
