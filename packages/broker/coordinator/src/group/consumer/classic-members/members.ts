import { ErrorCode } from '@gregor/protocol'
import type { GroupContext } from '../../context.ts'
import { NO_PARTITIONS, partitionsIn, subtract } from '../assignment.ts'
import type { ConsumerGroup } from '../consumer-group.ts'
import { topicsOfGroup } from '../member-records.ts'
import { type ConsumerMember, MemberState } from '../records.ts'
import { hashTopics } from '../subscriptions.ts'

/** A member that belongs to a consumer group but uses the classic protocol. */
export interface ClassicMember extends ConsumerMember {
  readonly classicMemberMetadata: NonNullable<ConsumerMember['classicMemberMetadata']>
}

const isClassicMember = (member: ConsumerMember): member is ClassicMember => member.classicMemberMetadata !== null

interface ClassicIdentity {
  readonly memberId: string
  readonly groupInstanceId: string | null
}

/** Returns the member that sent a classic protocol request, or an error code (KIP-345). */
export function findClassicMember(
  group: ConsumerGroup,
  { memberId, groupInstanceId }: ClassicIdentity
): ClassicMember | ErrorCode {
  const owner = groupInstanceId === null ? memberId : group.instances.get(groupInstanceId)
  const member = owner === undefined ? undefined : group.members.get(owner)
  if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID
  if (owner !== memberId) return ErrorCode.FENCED_INSTANCE_ID
  return isClassicMember(member) ? member : ErrorCode.UNKNOWN_MEMBER_ID
}

/**
 * Whether a request's generation is the member's current epoch. Between JoinGroup and SyncGroup, the previous epoch is
 * also valid, because the member may not have received the JoinGroup response yet. At that point, the member has
 * already revoked any partitions that were taken away from it.
 */
export function isCurrentEpoch(
  context: GroupContext,
  group: ConsumerGroup,
  memberId: string,
  generation: number
): boolean {
  const { memberEpoch, previousMemberEpoch } = group.currentOf(memberId)
  if (generation === memberEpoch) return true
  const { classicDeadlines } = context.softStateOf(group.groupId)
  return generation === previousMemberEpoch && classicDeadlines.get(memberId)?.step === 'sync'
}

/**
 * Whether the member must rejoin to get a newer group epoch. Returns false while the member still has partitions to
 * revoke.
 */
export const isBehind = (group: ConsumerGroup, memberId: string): boolean => {
  const { memberEpoch, state } = group.currentOf(memberId)
  return group.epoch > memberEpoch && state !== MemberState.unrevoked
}

/**
 * Whether a member must rejoin. This is the case if the group or the topics have changed, if the member has to revoke
 * partitions, or if all the partitions that it is waiting for have been released.
 */
export function hasToRejoin(context: GroupContext, group: ConsumerGroup, memberId: string): boolean {
  const { memberEpoch, state } = group.currentOf(memberId)
  if (group.epoch > memberEpoch || state === MemberState.unrevoked) return true
  if (state === MemberState.unreleased) return !waitsForOthers(group, memberId)
  return haveTopicsChanged(context, group)
}

function waitsForOthers(group: ConsumerGroup, memberId: string): boolean {
  const missing = subtract(group.target.get(memberId) ?? NO_PARTITIONS, group.currentOf(memberId).assigned)
  return [...partitionsIn(missing)].some((partition) => (group.ownerOf(...partition) ?? memberId) !== memberId)
}

/** A classic heartbeat must check for topic changes too, because the group may consist entirely of classic members. */
function haveTopicsChanged(context: GroupContext, group: ConsumerGroup): boolean {
  const soft = context.softStateOf(group.groupId)
  if (soft.topicChangesSeen === context.state.topicChanges) return false
  if (hashTopics(context.cluster.topics, topicsOfGroup(group)) !== group.metadataHash) return true
  // Do not mark the changes as seen if the group has regular expressions. An expression is re-evaluated only when a
  // member that uses it sends a heartbeat.
  if (group.regexes.size === 0) soft.topicChangesSeen = context.state.topicChanges
  return false
}
