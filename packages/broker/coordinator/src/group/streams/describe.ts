import { ErrorCode } from '@gregor/protocol'
import type { DescribedGroup, Member } from '@gregor/protocol/messages/streams-group-describe'
import { groupDescribeFailure, OPERATIONS_NOT_REQUESTED } from '../consumer/describe.ts'
import type { Rejection } from '../consumer/responses.ts'
import type { GroupContext } from '../context.ts'
import { checkTopology } from './admit.ts'
import { NO_TASKS } from './assignors/tasks.ts'
import { ASSIGNOR_NAME } from './config.ts'
import type { StreamsDescribeInput } from './inputs.ts'
import { noStreamsGroup } from './responses.ts'
import type { CheckedTopology, StreamsSoftState } from './soft-state.ts'
import { NO_ASSIGNMENT_YET, streamsStateOf } from './streams-group.ts'
import { listsOfRoles } from './task-sets.ts'
import type { TopicInfo } from './topology/topology.ts'

/** Kafka's codes for the presence of a topology description (KIP-1331). */
const DescriptionStatus = { notRequested: 0, notStored: 1, available: 3 } as const

const NO_DESCRIPTION = { topologyDescription: null, topologyDescriptionStatus: DescriptionStatus.notRequested }

/** StreamsGroupDescribe (key 89) for one group, based on committed state. */
export function describeStreamsGroup(context: GroupContext, input: StreamsDescribeInput): void {
  const { groupId, requestId } = input
  const group = context.state.streamsGroups.committed(groupId)
  if (group === undefined)
    return context.respond(requestId, undescribedStreamsGroup(groupId, noStreamsGroup(context.state, groupId)))
  const soft = context.state.streamsSoftState.get(groupId)
  const header = group.committedHeader
  const currentOf = (memberId: string) => group.current.committed(memberId) ?? NO_ASSIGNMENT_YET
  const members = Array.from(group.members.committedEntries(), ([memberId, member]): Member => {
    const report = soft?.reports.get(memberId)
    const { rebalanceTimeoutMs: _, ...described } = member
    return {
      ...described,
      memberId,
      memberEpoch: currentOf(memberId).memberEpoch,
      taskOffsets: report?.taskOffsets ?? [],
      taskEndOffsets: report?.taskEndOffsets ?? [],
      assignment: listsOfRoles(currentOf(memberId).assigned),
      targetAssignment: listsOfRoles(group.target.committed(memberId) ?? NO_TASKS),
      isClassic: false
    }
  })
  const checked = header.topology && checkTopology(context, groupId, header.topology)
  context.respond(requestId, {
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    groupId,
    groupState: streamsStateOf(
      header,
      members.map(({ memberId }) => currentOf(memberId))
    ),
    groupEpoch: header.epoch,
    assignmentEpoch: header.assignmentEpoch,
    topology: checked === undefined ? null : describeTopology(checked),
    members,
    authorizedOperations: OPERATIONS_NOT_REQUESTED,
    ...(input.includeTopologyDescription ? descriptionOf(soft?.description) : NO_DESCRIPTION),
    assignorName: ASSIGNOR_NAME,
    notReadyReason: checked?.problem?.statusDetail ?? null
  })
}

export const undescribedStreamsGroup = (groupId: string, rejected: Rejection): DescribedGroup => ({
  ...groupDescribeFailure(groupId, rejected),
  ...NO_DESCRIPTION,
  topology: null,
  members: [],
  assignorName: null,
  notReadyReason: null
})

/** Once the topology is ready, its internal topics have the partition counts that the coordinator derived. */
function describeTopology({ topology, partitionCounts, problem }: CheckedTopology): DescribedGroup['topology'] {
  const sized = (topic: TopicInfo): TopicInfo => ({
    ...topic,
    partitions: problem === undefined ? partitionCounts.get(topic.name)! : topic.partitions
  })
  const subtopologies = topology.subtopologies.map((subtopology) => ({
    subtopologyId: subtopology.subtopologyId,
    sourceTopics: subtopology.sourceTopics.toSorted(),
    repartitionSinkTopics: subtopology.repartitionSinkTopics.toSorted(),
    stateChangelogTopics: subtopology.stateChangelogTopics.map(sized),
    repartitionSourceTopics: subtopology.repartitionSourceTopics.map(sized)
  }))
  return { epoch: topology.epoch, subtopologies }
}

const descriptionOf = (description: StreamsSoftState['description']) =>
  typeof description === 'object'
    ? { topologyDescription: description, topologyDescriptionStatus: DescriptionStatus.available }
    : { topologyDescription: null, topologyDescriptionStatus: DescriptionStatus.notStored }
