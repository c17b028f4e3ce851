import { checked, type Connection, KafkaError } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import {
  ConsumerGroupDescribeApi,
  type ConsumerGroupDescribeResponse
} from '@gregor/protocol/messages/consumer-group-describe'
import { DescribeGroupsApi } from '@gregor/protocol/messages/describe-groups'
import { ShareGroupDescribeApi, type ShareGroupDescribeResponse } from '@gregor/protocol/messages/share-group-describe'
import * as s from '../schema.ts'
import { findStreamsGroup, type Streams } from './streams.ts'
import { assignmentIn, classicSubscription, consumerSubscription, type Subscription } from './subscriptions.ts'

export const groupMember = s.object({
  id: s.string(),
  clientId: s.string(),
  host: s.string(),
  instanceId: s.nullable(s.string()),
  assignment: s.array(s.object({ topic: s.string(), partitions: s.array(s.integer()) }))
})

export type GroupMember = s.Infer<typeof groupMember>

export const groupStateFields = {
  id: s.string(),
  state: s.string("Kafka's name for the state, such as Stable or Empty."),
  type: s.oneOf(['classic', 'consumer', 'share', 'streams']),
  protocol: s.string('The assignor that the group uses.'),
  members: s.array(groupMember)
}

export type GroupState = s.ObjectOf<typeof groupStateFields> & {
  /** Not set for share groups. */
  readonly subscription?: Subscription
  /** Set only for streams groups. */
  readonly streams?: Streams
}

export async function groupState(coordinator: Connection, id: string): Promise<GroupState> {
  const group = await findAnyGroup(coordinator, id)
  if (group === undefined) throw unknownGroup(id)
  return group
}

export const unknownGroup = (id: string): KafkaError =>
  new KafkaError(`group ${id} does not exist; \`gregor groups list\` lists all groups`, {
    code: ErrorCode.GROUP_ID_NOT_FOUND
  })

/** Returns the group with this id, regardless of its type. Returns undefined if the group does not exist. */
export async function findAnyGroup(coordinator: Connection, id: string): Promise<GroupState | undefined> {
  return (await findGroup(coordinator, id)) ?? findShareGroup(coordinator, id)
}

/** Returns undefined if there is no consumer group or streams group with this id. */
export async function findGroup(coordinator: Connection, id: string): Promise<GroupState | undefined> {
  const served = coordinator.served.has(ConsumerGroupDescribeApi.key)
  const group = (await classicGroup(coordinator, id)) ?? (served ? await consumerGroup(coordinator, id) : undefined)
  return group ?? findStreamsGroup(coordinator, id)
}

/** Returns undefined if the group does not exist. Before KIP-1043, brokers report such a group as Dead. */
async function classicGroup(coordinator: Connection, id: string): Promise<GroupState | undefined> {
  const { groups } = await coordinator.request(DescribeGroupsApi, { groups: [id], includeAuthorizedOperations: false })
  const group = groups[0]
  if (group === undefined || group.errorCode === ErrorCode.GROUP_ID_NOT_FOUND) return undefined
  checked(group.errorCode, `group ${id}`, group.errorMessage)
  if (group.groupState === 'Dead') return undefined
  return {
    id,
    state: group.groupState,
    type: 'classic',
    protocol: group.protocolData,
    subscription: classicSubscription(group),
    members: group.members.map((member) => ({
      id: member.memberId,
      clientId: member.clientId,
      host: member.clientHost,
      instanceId: member.groupInstanceId,
      assignment: group.protocolType === 'consumer' ? assignmentIn(member.memberAssignment) : []
    }))
  }
}

const describeRequest = (id: string) => ({ groupIds: [id], includeAuthorizedOperations: false })

/** Describes a group that uses the consumer protocol of KIP-848. */
async function consumerGroup(coordinator: Connection, id: string): Promise<GroupState | undefined> {
  const { groups } = await coordinator.request(ConsumerGroupDescribeApi, describeRequest(id))
  const state = stateOf(id, 'consumer', groups[0])
  return state && { ...state, subscription: consumerSubscription(groups[0]!) }
}

/** Returns undefined if there is no share group with this id. */
export async function findShareGroup(coordinator: Connection, id: string): Promise<GroupState | undefined> {
  if (!coordinator.served.has(ShareGroupDescribeApi.key)) return undefined
  const { groups } = await coordinator.request(ShareGroupDescribeApi, describeRequest(id))
  // Share groups are disabled in the cluster.
  if (groups[0]?.errorCode === ErrorCode.UNSUPPORTED_VERSION) return undefined
  return stateOf(id, 'share', groups[0])
}

type Described = ConsumerGroupDescribeResponse['groups'][number] | ShareGroupDescribeResponse['groups'][number]

function stateOf(id: string, type: GroupState['type'], group: Described | undefined): GroupState | undefined {
  if (group === undefined || group.errorCode === ErrorCode.GROUP_ID_NOT_FOUND) return undefined
  checked(group.errorCode, `group ${id}`, group.errorMessage)
  return {
    id,
    state: group.groupState,
    type,
    protocol: group.assignorName,
    members: group.members.map((member) => ({
      id: member.memberId,
      clientId: member.clientId,
      host: member.clientHost,
      instanceId: 'instanceId' in member ? member.instanceId : null,
      assignment: member.assignment.topicPartitions.map(({ topicName: topic, partitions }) => ({ topic, partitions }))
    }))
  }
}
