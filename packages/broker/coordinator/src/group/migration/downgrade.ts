import type { CommittedResponse } from '../../runtime/core.ts'
import {
  createClassicGroup,
  createMember,
  CONSUMER_PROTOCOL_TYPE,
  GroupStateName,
  metadataOf,
  type ClassicGroup,
  type Member
} from '../classic/classic-group.ts'
import { leaderlessGroupRecord } from '../classic/group-record.ts'
import { addMember } from '../classic/members.ts'
import { computeSubscribedTopics, selectProtocol } from '../classic/protocols.ts'
import { prepareRebalance } from '../classic/rebalance.ts'
import { extendSession } from '../classic/session.ts'
import { encodeAssignment } from '../consumer-protocol.ts'
import { union } from '../consumer/assignment.ts'
import { appendChange } from '../consumer/changes.ts'
import { allowsMigration } from '../consumer/config.ts'
import type { ConsumerGroup } from '../consumer/consumer-group.ts'
import { groupTombstones } from '../consumer/member-records.ts'
import type { ConsumerMember } from '../consumer/records.ts'
import { cancelMemberTimers } from '../consumer/sessions.ts'
import type { Members } from '../consumer/subscriptions.ts'
import type { GroupContext } from '../context.ts'

/** Whether the group should become a classic group. All `remaining` members must use the classic protocol. */
export function shouldDowngrade({ settings }: GroupContext, remaining: Members): boolean {
  if (remaining.size === 0 || remaining.size > settings['group.max.size']) return false
  for (const { classicMemberMetadata } of remaining.values()) if (classicMemberMetadata === null) return false
  return allowsMigration(settings, 'downgrade')
}

/** Converts a consumer group to a classic group and starts a rebalance. The group epoch becomes the generation. */
export function downgradeGroup(
  context: GroupContext,
  group: ConsumerGroup,
  { remaining, responses }: { readonly remaining: Members; readonly responses: CommittedResponse[] }
): void {
  const { groupId } = group
  const classic = classicGroupOf(context, group, remaining)
  for (const memberId of group.members.keys()) cancelMemberTimers(context, groupId, memberId)
  const records = [...groupTombstones(group), leaderlessGroupRecord(classic)]
  appendChange(context, groupId, { records, responses })
  context.state.classicGroups.set(groupId, classic)
  for (const member of classic.members.values()) extendSession(context, classic, member)
  context.emit({
    type: 'group-migrated',
    group: groupId,
    to: 'classic',
    epoch: classic.generation,
    memberCount: remaining.size
  })
  prepareRebalance(context, classic, 'the last member using the consumer protocol has left')
}

function classicGroupOf(context: GroupContext, group: ConsumerGroup, members: Members): ClassicGroup {
  const { groupId, epoch: generation } = group
  const classic = createClassicGroup(groupId, { generation, nowMs: context.now.wallMs })
  classic.state = GroupStateName.stable
  classic.protocolType = CONSUMER_PROTOCOL_TYPE
  for (const [memberId, member] of members) addMember(classic, classicMemberOf(memberId, member))
  classic.protocolName = selectProtocol(classic)
  classic.subscribedTopics = computeSubscribedTopics(classic)
  for (const member of classic.members.values()) {
    // Use the partitions that this member currently owns. Some partitions in its target assignment may still be owned
    // by other members.
    const { memberEpoch, assigned, pendingRevocation } = group.currentOf(member.memberId)
    const metadata = metadataOf(member, classic.protocolName)
    member.assignment = encodeAssignment(union(assigned, pendingRevocation), metadata, context.cluster.topics)
    if (memberEpoch !== generation) member.epochBefore = memberEpoch
  }
  return classic
}

function classicMemberOf(memberId: string, member: ConsumerMember): Member {
  const classic = member.classicMemberMetadata!
  return createMember({
    memberId,
    groupInstanceId: member.instanceId,
    clientId: member.clientId,
    clientHost: member.clientHost,
    protocolType: CONSUMER_PROTOCOL_TYPE,
    sessionTimeoutMs: classic.sessionTimeoutMs,
    rebalanceTimeoutMs: member.rebalanceTimeoutMs,
    protocols: classic.supportedProtocols
  })
}
