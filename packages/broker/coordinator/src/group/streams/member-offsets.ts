import { ErrorCode } from '@gregor/protocol'
import type { OffsetCommitRequest } from '@gregor/protocol/messages/offset-commit'
import { taskKey } from './records.ts'
import type { StreamsGroup } from './streams-group.ts'
import { inputTopics } from './topology/topology.ts'

/**
 * Returns NONE if the member may commit these offsets. An older member epoch is accepted if the member has owned all of
 * the affected tasks since that epoch. Without this rule, every rebalance would also abort the transactions of members
 * whose tasks did not move.
 */
export function checkStreamsCommit(
  group: StreamsGroup,
  {
    memberId,
    generationIdOrMemberEpoch: epoch,
    topics
  }: Pick<OffsetCommitRequest, 'memberId' | 'generationIdOrMemberEpoch' | 'topics'>
): ErrorCode {
  if (epoch < 0 && group.members.size === 0) return ErrorCode.NONE
  if (!group.members.has(memberId)) return ErrorCode.UNKNOWN_MEMBER_ID
  const { memberEpoch, activeSince } = group.currentOf(memberId)
  if (epoch === memberEpoch) return ErrorCode.NONE
  if (epoch > memberEpoch) return ErrorCode.STALE_MEMBER_EPOCH
  const readers = new Map(
    group.header.topology?.subtopologies.flatMap((subtopology) =>
      inputTopics(subtopology).map((topic) => [topic, subtopology.subtopologyId] as const)
    )
  )
  const hasRunAll = topics.every(({ name, partitions }) => {
    const subtopologyId = readers.get(name)
    if (subtopologyId === undefined) return false
    return partitions.every(
      ({ partitionIndex }) => (activeSince.get(taskKey(subtopologyId, partitionIndex)) ?? Infinity) <= epoch
    )
  })
  return hasRunAll ? ErrorCode.NONE : ErrorCode.STALE_MEMBER_EPOCH
}
