import { ErrorCode } from '@gregor/protocol'
import type { OffsetCommitRequest } from '@gregor/protocol/messages/offset-commit'
import type { GroupContext } from '../context.ts'
import type { StreamsGroup } from '../streams/streams-group.ts'
import { isCurrentEpoch } from './classic-members/members.ts'
import type { ConsumerGroup } from './consumer-group.ts'

/** From this version on, OffsetCommit supports member epochs. */
export const MEMBER_EPOCH_VERSION = 9

type Commit = Pick<OffsetCommitRequest, 'memberId' | 'generationIdOrMemberEpoch' | 'topics'>

/** Returns NONE if the member may commit these offsets. Any client may commit offsets for an empty group. */
export function checkCommitOfMember(
  context: GroupContext,
  group: ConsumerGroup,
  commit: Commit,
  version: number
): ErrorCode {
  const { memberId, generationIdOrMemberEpoch: memberEpoch } = commit
  if (memberEpoch < 0 && group.members.size === 0) return ErrorCode.NONE
  const member = group.members.get(memberId)
  if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID
  if (member.classicMemberMetadata !== null) {
    return isCurrentEpoch(context, group, memberId, memberEpoch) ? ErrorCode.NONE : ErrorCode.ILLEGAL_GENERATION
  }
  if (version < MEMBER_EPOCH_VERSION) return ErrorCode.UNSUPPORTED_VERSION
  return hasValidEpoch(context, group, commit) ? ErrorCode.NONE : ErrorCode.STALE_MEMBER_EPOCH
}

/**
 * A commit may use an older member epoch if the member has owned the partitions ever since that epoch (KIP-1251).
 * Otherwise every rebalance would fail the commits and transactions that are in progress.
 */
export function hasValidEpoch({ cluster }: GroupContext, group: ConsumerGroup, commit: Commit): boolean {
  const { memberId, generationIdOrMemberEpoch: epoch, topics } = commit
  const { memberEpoch } = group.currentOf(memberId)
  if (epoch >= memberEpoch) return epoch === memberEpoch
  return topics.every(({ name, partitions }) => {
    const topicId = cluster.topics.byName(name)?.id ?? ''
    return partitions.every(({ partitionIndex }) => group.hasOwnedSince(memberId, epoch, topicId, partitionIndex))
  })
}

/** Returns NONE if the member may fetch offsets with this epoch, or if there is no member id (an admin client). */
export function checkFetchOfMember(
  group: ConsumerGroup | StreamsGroup,
  { memberId, memberEpoch }: { readonly memberId: string | null; readonly memberEpoch: number }
): ErrorCode {
  if (memberId === null && memberEpoch < 0) return ErrorCode.NONE
  if (memberId === null || !group.members.has(memberId)) return ErrorCode.UNKNOWN_MEMBER_ID
  return memberEpoch === group.currentOf(memberId).memberEpoch ? ErrorCode.NONE : ErrorCode.STALE_MEMBER_EPOCH
}
