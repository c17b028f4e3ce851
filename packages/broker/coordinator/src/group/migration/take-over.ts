import { ErrorCode } from '@gregor/protocol'
import type { JoinGroupRequest } from '@gregor/protocol/messages/join-group'
import { allowsMigration } from '../consumer/config.ts'
import type { ConsumerGroup } from '../consumer/consumer-group.ts'
import { emitConsumerRemoval } from '../consumer/member-events.ts'
import { groupTombstones, membersOf } from '../consumer/member-records.ts'
import { cancelMemberTimers, watchMembers } from '../consumer/sessions.ts'
import type { Members } from '../consumer/subscriptions.ts'
import type { GroupContext } from '../context.ts'
import { dissolveClassicGroup } from './dissolve.ts'
import { downgradeGroup, shouldDowngrade } from './downgrade.ts'

/**
 * True if this JoinGroup comes from a static member that would replace the last consumer-protocol member, causing a
 * downgrade.
 */
export function takesOverFromLast(context: GroupContext, group: ConsumerGroup, request: JoinGroupRequest): boolean {
  const owner = ownerOf(group, request)
  if (owner === undefined || group.members.get(owner)!.classicMemberMetadata !== null) return false
  const remaining = without(group, owner)
  return remaining.size === 0 ? allowsMigration(context.settings, 'downgrade') : shouldDowngrade(context, remaining)
}

/**
 * Drops the replaced member and converts the consumer group into a classic group. If no other members remain, the
 * consumer group is deleted instead. The member that is joining becomes a new member of the classic group.
 */
export function takeOverFromLast(context: GroupContext, group: ConsumerGroup, request: JoinGroupRequest): void {
  const memberId = ownerOf(group, request)!
  const remaining = without(group, memberId)
  emitConsumerRemoval(context, group, { memberId, cause: 'replaced by a new instance', reason: null })
  if (remaining.size === 0) replaceConsumerGroup(context, group)
  else downgradeGroup(context, group, { remaining, responses: [] })
}

/** Returns the existing member that is replaced when a static member joins without a member id. */
function ownerOf(group: ConsumerGroup, { memberId, groupInstanceId }: JoinGroupRequest): string | undefined {
  return memberId !== '' || groupInstanceId === null ? undefined : group.instances.get(groupInstanceId)
}

function without(group: ConsumerGroup, memberId: string): Members {
  const members = membersOf(group)
  members.delete(memberId)
  return members
}

/** Deletes a consumer group so that a classic group can take over its id and offsets. */
export function replaceConsumerGroup(context: GroupContext, group: ConsumerGroup): void {
  const { groupId } = group
  for (const memberId of group.members.keys()) cancelMemberTimers(context, groupId, memberId)
  context.append(groupTombstones(group), {
    whenComplete: (next, errorCode) => onConsumerGroupReplaced(next, groupId, errorCode)
  })
}

/** If the log rejected the deletion of a consumer group, this removes the classic group that had replaced it. */
function onConsumerGroupReplaced(context: GroupContext, groupId: string, errorCode: number): void {
  const group = context.state.consumerGroups.get(groupId)
  if (group === undefined) context.state.consumerSoftState.delete(groupId)
  context.state.consumerGroups.prune(groupId)
  if (group === undefined || errorCode === ErrorCode.NONE) return
  dissolveClassicGroup(context, groupId)
  watchMembers(context, group)
}
