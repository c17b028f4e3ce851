import { namedLists, NO_PARTITIONS } from '../consumer/assignment.ts'
import { groupDescribeFailure, OPERATIONS_NOT_REQUESTED } from '../consumer/describe.ts'
import type { GroupContext } from '../context.ts'
import { assignorOf, shareConfigOf } from './config.ts'
import type { ShareDescribeInput, SharePartitionsInput } from './inputs.ts'
import { SUCCESS } from './offsets-responses.ts'
import { noShareGroup } from './open-group.ts'
import { shareStateOf } from './share-group.ts'
import { addedPartitions, NO_STATES } from './state-partitions.ts'

/** ShareGroupDescribe (key 77) for one group, based on committed state. */
export function describeShareGroup(context: GroupContext, { groupId, requestId }: ShareDescribeInput): void {
  const group = context.state.shareGroups.committed(groupId)
  if (group === undefined) {
    context.respond(requestId, groupDescribeFailure(groupId, noShareGroup(context, groupId)))
    return
  }
  const members = Array.from(group.members.committedEntries(), ([memberId, member]) => {
    const { memberEpoch = 0, assigned = NO_PARTITIONS } = group.current.committed(memberId) ?? {}
    const assignment = { topicPartitions: namedLists(context.cluster.topics, assigned) }
    return { ...member, memberId, memberEpoch, assignment }
  })
  const { epoch, targetEpoch } = group.committed
  context.respond(requestId, {
    ...SUCCESS,
    groupId,
    groupState: shareStateOf(members.length),
    groupEpoch: epoch,
    assignmentEpoch: targetEpoch,
    assignorName: assignorOf(shareConfigOf(context, groupId)),
    members,
    authorizedOperations: OPERATIONS_NOT_REQUESTED
  })
}

/** As with OffsetFetch, it is not an error if the group does not exist. Such a group simply has no offsets. */
export function listSharePartitions(context: GroupContext, { groupId, requestId }: SharePartitionsInput): void {
  const states = context.state.shareGroups.committed(groupId)?.committed.states ?? NO_STATES
  context.respond(requestId, {
    initialized: states.initialized,
    added: addedPartitions(context.cluster.topics, states)
  })
}
