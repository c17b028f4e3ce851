import { ErrorCode } from '@gregor/protocol'
import type { DescribedGroup, Member } from '@gregor/protocol/messages/consumer-group-describe'
import type { GroupContext } from '../context.ts'
import { groupTypeOf } from '../groups.ts'
import type { ConsumerDescribeInput } from '../inputs.ts'
import { namedLists, NO_PARTITIONS, type Assignment } from './assignment.ts'
import { NEW_ASSIGNMENT, type ConsumerGroup } from './consumer-group.ts'
import type { ConsumerMember } from './records.ts'
import { type Rejection, rejection } from './responses.ts'
import { chooseAssignor } from './target.ts'

/** The default value of authorizedOperations. The request handler replaces it if the client requested the field. */
export const OPERATIONS_NOT_REQUESTED = -(2 ** 31)

/** The name of the describe API for each non-classic group type. */
export const describedBy = {
  consumer: 'ConsumerGroupDescribe',
  share: 'ShareGroupDescribe',
  streams: 'StreamsGroupDescribe'
} as const

/** Kafka's codes for the protocol that a member uses (KIP-1099). */
const MemberType = { classic: 0, consumer: 1 } as const

/** ConsumerGroupDescribe (key 69) for one group, based on committed state. */
export function describeConsumerGroup(context: GroupContext, { groupId, requestId }: ConsumerDescribeInput): void {
  const group = context.state.consumerGroups.committed(groupId)
  if (group === undefined) {
    const type = groupTypeOf(context.state, groupId)
    const message =
      type === 'share' || type === 'streams'
        ? `Group ${groupId} is not a consumer group. It is a ${type} group: use ${describedBy[type]}`
        : `Group ${groupId} is not a consumer group, or does not exist`
    context.respond(requestId, groupDescribeFailure(groupId, rejection(ErrorCode.GROUP_ID_NOT_FOUND, message)))
    return
  }
  const members = [...group.members.committedEntries()]
  context.respond(requestId, {
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    groupId,
    groupState: group.committedState,
    groupEpoch: group.committedEpoch,
    assignmentEpoch: group.committedTargetEpoch,
    assignorName: chooseAssignor(
      members.map(([, member]) => member),
      context.settings['group.consumer.assignors']
    ),
    members: members.map(([memberId, member]) => describeMember(context, group, { memberId, member })),
    authorizedOperations: OPERATIONS_NOT_REQUESTED
  })
}

/** Builds the error result of ConsumerGroupDescribe or ShareGroupDescribe. */
export function groupDescribeFailure(groupId: string, { errorCode, errorMessage }: Rejection): DescribedGroup {
  return {
    errorCode,
    errorMessage,
    groupId,
    groupState: '',
    groupEpoch: 0,
    assignmentEpoch: 0,
    assignorName: '',
    members: [],
    authorizedOperations: OPERATIONS_NOT_REQUESTED
  }
}

function describeMember(
  context: GroupContext,
  group: ConsumerGroup,
  { memberId, member }: { readonly memberId: string; readonly member: ConsumerMember }
): Member {
  const { memberEpoch, assigned } = group.current.committed(memberId) ?? NEW_ASSIGNMENT
  return {
    memberId,
    instanceId: member.instanceId,
    rackId: member.rackId,
    memberEpoch,
    clientId: member.clientId,
    clientHost: member.clientHost,
    subscribedTopicNames: member.subscribedTopicNames,
    // As in Kafka, the empty string means that there is no regular expression.
    subscribedTopicRegex: member.subscribedTopicRegex ?? '',
    assignment: named(context, assigned),
    targetAssignment: named(context, group.target.committed(memberId) ?? NO_PARTITIONS),
    memberType: member.classicMemberMetadata === null ? MemberType.consumer : MemberType.classic
  }
}

const named = ({ cluster }: GroupContext, assignment: Assignment): Member['assignment'] => ({
  topicPartitions: namedLists(cluster.topics, assignment)
})
