import { ErrorCode } from '@gregor/protocol'
import {
  CONSUMER_PROTOCOL_TYPE,
  metadataOf,
  NO_ASSIGNMENT,
  type ClassicGroup,
  type Member
} from '../classic/classic-group.ts'
import { disconnect } from '../classic/members.ts'
import { prepareRebalance } from '../classic/rebalance.ts'
import { extendSession } from '../classic/session.ts'
import { byTopicId, decodeAssignment, decodeSubscription } from '../consumer-protocol.ts'
import { filterPartitions, NO_PARTITIONS, type Assignment } from '../consumer/assignment.ts'
import { allowsMigration } from '../consumer/config.ts'
import { MemberState, type ConsumerMember, type ConsumerRecord } from '../consumer/records.ts'
import { rejection, type Rejection } from '../consumer/responses.ts'
import { extendConsumerSession } from '../consumer/sessions.ts'
import { hashTopics, normalizedNames } from '../consumer/subscriptions.ts'
import type { GroupContext } from '../context.ts'
import { forgetClassicGroup } from './dissolve.ts'

interface ConvertedMember {
  readonly memberId: string
  readonly member: ConsumerMember
  readonly epoch: number
  readonly assigned: Assignment
}

/**
 * Returns the records that convert a classic group into a consumer group, or an error. Called when a member joins with
 * the consumer protocol. The existing members keep their assignments and continue to use the classic protocol. The
 * group's generation becomes their member epoch.
 */
export function convertClassicGroup(
  context: GroupContext,
  classic: ClassicGroup
): { readonly rejection: Rejection } | { readonly records: readonly ConsumerRecord[] } {
  const { groupId: group, generation } = classic
  const problem = problemOf(context, classic)
  if (problem !== undefined) return cannot(group, problem)
  const members: ConvertedMember[] = []
  const claim = createClaims()
  for (const member of assignedFirst(classic)) {
    const converted = convertMember(context, classic, member)
    if (converted === undefined) return cannot(group, `the subscription of member ${member.memberId} cannot be parsed`)
    members.push({ ...converted, assigned: claim(converted.assigned) })
  }
  const topics = new Set(members.flatMap(({ member }) => member.subscribedTopicNames))
  const metadataHash = hashTopics(context.cluster.topics, topics)
  const records: ConsumerRecord[] = [
    ...members.map(
      ({ memberId, member }) => ({ type: 'consumer-member', group, member: memberId, value: member }) as const
    ),
    { type: 'consumer-group', group, value: { epoch: generation, metadataHash } },
    ...members.map(
      ({ memberId, assigned }) => ({ type: 'consumer-target', group, member: memberId, value: assigned }) as const
    ),
    { type: 'consumer-target-epoch', group, value: generation },
    ...members.map(({ memberId, epoch, assigned }) => {
      const held = { assigned, pendingRevocation: NO_PARTITIONS }
      const value = { memberEpoch: epoch, previousMemberEpoch: epoch, state: MemberState.stable, ...held }
      return { type: 'consumer-current', group, member: memberId, value } as const
    })
  ]
  return { records }
}

/**
 * Members with an assignment come first, because an assignment takes precedence over the partitions that other members
 * report as owned.
 */
const assignedFirst = ({ members }: ClassicGroup): readonly Member[] =>
  [...members.values()].sort((left, right) => Number(right.assignment.length > 0) - Number(left.assignment.length > 0))

/** Returns a function that removes any partitions that an earlier member has already claimed. */
function createClaims(): (wanted: Assignment) => Assignment {
  const claimed = new Map<string, Set<number>>()
  return (wanted) =>
    filterPartitions(wanted, (topicId) => {
      const others = claimed.get(topicId) ?? new Set()
      claimed.set(topicId, others)
      return (partition) => {
        if (others.has(partition)) return false
        others.add(partition)
        return true
      }
    })
}

function problemOf({ settings }: GroupContext, { protocolType, members }: ClassicGroup): string | undefined {
  if (protocolType !== CONSUMER_PROTOCOL_TYPE) return `its members use the protocol type ${protocolType}`
  if (!allowsMigration(settings, 'upgrade')) {
    return 'it has members using the classic protocol, and group.consumer.migration.policy does not allow the upgrade'
  }
  if (members.size > settings['group.consumer.max.size']) return 'it has more members than group.consumer.max.size'
  return undefined
}

const cannot = (groupId: string, why: string): { readonly rejection: Rejection } => ({
  rejection: rejection(ErrorCode.GROUP_ID_NOT_FOUND, `Group ${groupId} cannot be converted to a consumer group: ${why}`)
})

/** Returns undefined if the member's subscription or assignment cannot be decoded. */
function convertMember(context: GroupContext, classic: ClassicGroup, member: Member): ConvertedMember | undefined {
  const { topics } = context.cluster
  const chosen = metadataOf(member, classic.protocolName)
  const subscription = decodeSubscription(chosen === NO_ASSIGNMENT ? (member.protocols[0]?.metadata ?? chosen) : chosen)
  const assigned = decodeAssignment(member.assignment, topics)
  if (subscription === undefined || assigned === undefined) return undefined
  return {
    memberId: member.memberId,
    epoch: member.epochBefore ?? classic.generation,
    // After an interrupted rebalance, a member has no assignment, but a cooperative member still owns its partitions.
    assigned: member.assignment.length > 0 ? assigned : byTopicId(subscription.ownedPartitions, topics),
    member: {
      instanceId: member.groupInstanceId,
      rackId: subscription.rackId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      subscribedTopicNames: normalizedNames(subscription.topics),
      subscribedTopicRegex: null,
      rebalanceTimeoutMs: member.rebalanceTimeoutMs,
      serverAssignor: null,
      classicMemberMetadata: { sessionTimeoutMs: member.sessionTimeoutMs, supportedProtocols: member.protocols }
    }
  }
}

/** Runs just before the upgrade is written. Every member gets a session. Members with a pending request must rejoin. */
export function becomeConsumerGroup(context: GroupContext, classic: ClassicGroup): void {
  const { groupId, members, generation } = classic
  for (const member of members.values()) {
    disconnect(context, classic, member, ErrorCode.REBALANCE_IN_PROGRESS)
    extendConsumerSession(context, groupId, member.memberId, member.sessionTimeoutMs)
  }
  forgetClassicGroup(context, groupId)
  context.emit({ type: 'group-migrated', group: groupId, to: 'consumer', epoch: generation, memberCount: members.size })
}

/** Called when the log rejects the conversion. Restores the classic group. Its members must then rejoin. */
export function restoreAfterUpgrade(context: GroupContext, classic: ClassicGroup): void {
  if (context.state.classicGroups.has(classic.groupId)) return
  classic.pendingMembers.clear()
  context.state.classicGroups.set(classic.groupId, classic)
  for (const member of classic.members.values()) {
    member.isNew = false
    extendSession(context, classic, member)
  }
  prepareRebalance(context, classic, 'the conversion to a consumer group could not be stored')
}
