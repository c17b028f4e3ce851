import { ErrorCode } from '@gregor/protocol'
import type { GroupContext } from '../context.ts'
import type { StreamsGroup } from '../streams/streams-group.ts'
import { isCurrentEpoch } from './classic-members/members.ts'
import type { ConsumerGroup } from './consumer-group.ts'

/** From this version on, OffsetCommit supports member epochs. */
export const MEMBER_EPOCH_VERSION = 9

/**
 * Returns NONE if the member may commit offsets with this epoch. A member with an old epoch may have lost partitions,
 * so it must send a heartbeat before it commits. Any client may commit offsets for an empty group.
 */
export function checkCommitOfMember(
  context: GroupContext,
  group: ConsumerGroup,
  {
    memberId,
    memberEpoch,
    version
  }: { readonly memberId: string; readonly memberEpoch: number; readonly version: number }
): ErrorCode {
  if (memberEpoch < 0 && group.members.size === 0) return ErrorCode.NONE
  const member = group.members.get(memberId)
  if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID
  if (member.classicMemberMetadata !== null) {
    return isCurrentEpoch(context, group, memberId, memberEpoch) ? ErrorCode.NONE : ErrorCode.ILLEGAL_GENERATION
  }
  if (version < MEMBER_EPOCH_VERSION) return ErrorCode.UNSUPPORTED_VERSION
  return memberEpoch === group.currentOf(memberId).memberEpoch ? ErrorCode.NONE : ErrorCode.STALE_MEMBER_EPOCH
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
