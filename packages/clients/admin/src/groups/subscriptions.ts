import type { Connection } from '@gregor/client'
import { decodeVersioned, ErrorCode } from '@gregor/protocol'
import {
  ConsumerGroupDescribeApi,
  type ConsumerGroupDescribeResponse
} from '@gregor/protocol/messages/consumer-group-describe'
import {
  ConsumerProtocolAssignmentVersions,
  decodeConsumerProtocolAssignment
} from '@gregor/protocol/messages/consumer-protocol-assignment'
import {
  ConsumerProtocolSubscriptionVersions,
  decodeConsumerProtocolSubscription
} from '@gregor/protocol/messages/consumer-protocol-subscription'
import { type DescribedGroup, DescribeGroupsApi } from '@gregor/protocol/messages/describe-groups'
import {
  type DescribedGroup as DescribedStreamsGroup,
  StreamsGroupDescribeApi,
  type Subtopology
} from '@gregor/protocol/messages/streams-group-describe'

export interface Subscription {
  /** False if the group only stores the offsets of consumers that assign partitions manually. */
  readonly subscribes: boolean
  /** The topics that the members read. Undefined if there are no members, or if their topics are unknown. */
  readonly topics: ReadonlySet<string> | undefined
}

/** These bytes may be malformed. A client wrote them, and the broker does not validate them. */
function unlessMalformed<Message>(bytes: Buffer, decode: () => Message): Message | undefined {
  try {
    return bytes.length === 0 ? undefined : decode()
  } catch {
    return undefined
  }
}

export function assignmentIn(bytes: Buffer) {
  const versionMax = ConsumerProtocolAssignmentVersions.max
  const decode = () => decodeVersioned(decodeConsumerProtocolAssignment, bytes, { versionMax })
  return unlessMalformed(bytes, decode)?.assignedPartitions ?? []
}

function subscriptionIn(bytes: Buffer): readonly string[] {
  const versionMax = ConsumerProtocolSubscriptionVersions.max
  const decode = () => decodeVersioned(decodeConsumerProtocolSubscription, bytes, { versionMax })
  return unlessMalformed(bytes, decode)?.topics ?? []
}

const unlessEmpty = (topics: readonly string[]) => (topics.length === 0 ? undefined : new Set(topics))

/**
 * During a rebalance, DescribeGroups returns no subscriptions, so the topics come only from the previous assignments.
 */
export function classicSubscription({ protocolType, members }: DescribedGroup): Subscription {
  if (protocolType !== 'consumer') return { subscribes: false, topics: undefined }
  const topics = members.flatMap(({ memberMetadata, memberAssignment }) => [
    ...subscriptionIn(memberMetadata),
    ...assignmentIn(memberAssignment).map(({ topic }) => topic)
  ])
  return { subscribes: true, topics: unlessEmpty(topics) }
}

/** The topics that match a member's regular expression appear only in its assignments. */
export function consumerSubscription({ members }: ConsumerGroupDescribeResponse['groups'][number]): Subscription {
  const topics = members.flatMap(({ subscribedTopicNames, assignment, targetAssignment }) => [
    ...subscribedTopicNames,
    ...[...assignment.topicPartitions, ...targetAssignment.topicPartitions].map(({ topicName }) => topicName)
  ])
  return { subscribes: true, topics: unlessEmpty(topics) }
}

export const inputTopicsOf = ({ sourceTopics, repartitionSourceTopics }: Subtopology): string[] => [
  ...sourceTopics,
  ...repartitionSourceTopics.map(({ name }) => name)
]

/** An empty group keeps its topology, but its next member may bring a different one. */
export function streamsSubscription({ members, topology }: DescribedStreamsGroup): Subscription {
  const topics = members.length === 0 ? [] : (topology?.subtopologies ?? []).flatMap(inputTopicsOf)
  return { subscribes: true, topics: unlessEmpty(topics) }
}

/**
 * These errors are not treated as failures, but the subscription stays unknown. They mean that the group was deleted or
 * changed its type after it was listed, or it reads a topic that the caller may not describe.
 */
const tolerated = new Set<number>([ErrorCode.GROUP_ID_NOT_FOUND, ErrorCode.TOPIC_AUTHORIZATION_FAILED])

const outcomeOf = ({ groupId, errorCode }: { readonly groupId: string; readonly errorCode: number }) => ({
  group: groupId,
  errorCode: tolerated.has(errorCode) ? ErrorCode.NONE : errorCode
})

export async function classicSubscriptions(coordinator: Connection, ids: readonly string[]) {
  const { groups } = await coordinator.request(DescribeGroupsApi, { groups: ids, includeAuthorizedOperations: false })
  return groups.map((group) => ({ ...outcomeOf(group), ...classicSubscription(group) }))
}

export async function consumerSubscriptions(coordinator: Connection, groupIds: readonly string[]) {
  const request = { groupIds, includeAuthorizedOperations: false }
  const { groups } = await coordinator.request(ConsumerGroupDescribeApi, request)
  return groups.map((group) => ({ ...outcomeOf(group), ...consumerSubscription(group) }))
}

export async function streamsSubscriptions(coordinator: Connection, groupIds: readonly string[]) {
  const { groups } = await coordinator.request(StreamsGroupDescribeApi, {
    groupIds,
    includeAuthorizedOperations: false
  })
  return groups.map((group) => ({ ...outcomeOf(group), ...streamsSubscription(group) }))
}
