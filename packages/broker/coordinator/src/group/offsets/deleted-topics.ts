import { ZERO_TOPIC_ID } from '@gregor/base'
import type { GroupContext } from '../context.ts'
import type { CommittedOffset, GroupRecord } from '../records.ts'
import { appendTombstones, offsetTombstones } from '../tombstones.ts'
import type { ClusterView } from '../cluster-view.ts'

/** Whether a committed offset belongs to a deleted topic. If the topic was recreated, its id no longer matches. */
export function isOfDeletedTopic({ topics }: ClusterView, { topicId }: CommittedOffset): boolean {
  return topicId !== ZERO_TOPIC_ID && topics.nameOf(topicId) === undefined
}

export function removeOffsetsOfTopics(context: GroupContext, topics: ReadonlySet<string>): void {
  const { offsets, pendingOffsets } = context.state
  for (const groupId of new Set([...offsets.groupIds(), ...pendingOffsets.groupIds()])) {
    remove(
      context,
      groupId,
      offsetTombstones(context, groupId, (topic) => topics.has(topic))
    )
  }
}

/**
 * Deletes the offsets of topics that were deleted while the partition had no coordinator. Otherwise, if a topic were
 * recreated, its consumers would start in the middle of the new topic or beyond its end.
 */
export function removeOffsetsOfDeletedTopics(context: GroupContext): void {
  const { offsets } = context.state
  for (const group of offsets.groupIds()) {
    const tombstones: GroupRecord[] = []
    for (const [topic, partitions] of offsets.topics(group)) {
      for (const [partition, offset] of partitions.entries()) {
        if (!isOfDeletedTopic(context.cluster, offset)) continue
        tombstones.push({ type: 'offset', key: { group, topic, partition }, value: null })
      }
    }
    remove(context, group, tombstones)
  }
}

function remove(context: GroupContext, groupId: string, tombstones: readonly GroupRecord[]): void {
  if (tombstones.length === 0) return
  context.emit({ type: 'offsets-removed', group: groupId, count: tombstones.length, cause: 'topic deletion' })
  appendTombstones(context, groupId, tombstones)
}
