import { ZERO_TOPIC_ID } from '@gregor/base'
import { parseLinkMemberId } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type { OffsetFetchResponsePartitions, OffsetFetchResponseTopics } from '@gregor/protocol/messages/offset-fetch'
import { checkFetchOfMember } from '../consumer/member-offsets.ts'
import type { GroupContext } from '../context.ts'
import type { OffsetFetchInput } from '../inputs.ts'
import type { CommittedOffset } from '../records.ts'
import { isOfDeletedTopic } from './deleted-topics.ts'
import { describeToLink } from './link-commit.ts'
import { offsetFetchFailure } from './offset-fetch-versions.ts'

/**
 * OffsetFetch (key 9) for one group. It uses committed state, because an uncommitted offset might be rolled back. With
 * requireStable, it returns UNSTABLE_OFFSET_COMMIT if an open transaction may still change an offset (KIP-447).
 */
export function fetchOffsets(context: GroupContext, { group, requestId, requireStable }: OffsetFetchInput): void {
  if (group.memberEpoch < 0 && parseLinkMemberId(group.memberId) !== undefined) {
    const heldOffsets = Buffer.from(JSON.stringify(describeToLink(context, group.groupId)))
    return context.respond(requestId, { groupId: group.groupId, topics: [], errorCode: ErrorCode.NONE, heldOffsets })
  }
  const withEpochs = context.state.consumerGroups.get(group.groupId) ?? context.state.streamsGroups.get(group.groupId)
  const rejection = withEpochs === undefined ? ErrorCode.NONE : checkFetchOfMember(withEpochs, group)
  if (rejection !== ErrorCode.NONE) {
    context.respond(requestId, offsetFetchFailure(group, rejection))
    return
  }
  const undecided = (topic: string, partition: number): boolean =>
    context.state.pendingOffsets.isUndecided({ group: group.groupId, topic, partition })
  const found = group.topics === null ? allTopics(context, group.groupId) : group.topics.map(namedTopic)
  const topics = requireStable ? found.map((topic) => withoutUndecided(topic, undecided)) : found
  context.respond(requestId, { groupId: group.groupId, topics, errorCode: ErrorCode.NONE, heldOffsets: null })

  function namedTopic(topic: NonNullable<typeof group.topics>[number]): OffsetFetchResponseTopics {
    const { name, topicId, partitionIndexes } = topic
    const partitions = partitionIndexes.map((partition) => {
      const committed = context.state.offsets.committed({ group: group.groupId, topic: name, partition })
      const isLeft = committed !== undefined && isOfDeletedTopic(context.cluster, committed)
      return toResponse(partition, isLeft ? undefined : committed)
    })
    return { name, topicId, partitions }
  }
}

function allTopics(context: GroupContext, groupId: string): readonly OffsetFetchResponseTopics[] {
  return Array.from(context.state.offsets.committedTopics(groupId), ([name, all]) => {
    const offsets = all.filter(([, offset]) => !isOfDeletedTopic(context.cluster, offset))
    return {
      name,
      topicId: offsets.find(([, { topicId }]) => topicId !== ZERO_TOPIC_ID)?.[1].topicId ?? ZERO_TOPIC_ID,
      partitions: offsets.map(([partition, offset]) => toResponse(partition, offset))
    }
  }).filter(({ partitions }) => partitions.length > 0)
}

function withoutUndecided(
  topic: OffsetFetchResponseTopics,
  undecided: (topic: string, partition: number) => boolean
): OffsetFetchResponseTopics {
  const partitions = topic.partitions.map((partition) => {
    if (!undecided(topic.name, partition.partitionIndex)) return partition
    return { ...toResponse(partition.partitionIndex, undefined), errorCode: ErrorCode.UNSTABLE_OFFSET_COMMIT }
  })
  return { ...topic, partitions }
}

/** If a partition has no committed offset, the response contains -1 and no error. */
function toResponse(partitionIndex: number, committed: CommittedOffset | undefined): OffsetFetchResponsePartitions {
  return {
    partitionIndex,
    committedOffset: committed?.offset ?? -1,
    committedLeaderEpoch: committed?.leaderEpoch ?? -1,
    metadata: committed?.metadata ?? '',
    errorCode: ErrorCode.NONE
  }
}
