import { ErrorCode } from '@gregor/protocol'
import { type Assignment, ConsumerGroupDescribeApi } from '@gregor/protocol/messages/consumer-group-describe'
import {
  DescribeGroupsApi,
  type DescribeGroupsRequest,
  type DescribeGroupsResponseInput
} from '@gregor/protocol/messages/describe-groups'
import type { ListGroupsRequest, ListGroupsResponseInput } from '@gregor/protocol/messages/list-groups'
import { ShareGroupDescribeApi } from '@gregor/protocol/messages/share-group-describe'
import { type DescribedGroupInput, StreamsGroupDescribeApi } from '@gregor/protocol/messages/streams-group-describe'
import { undescribedGroup } from '../../groups/described-groups.ts'
import { groupOperations } from '../../metadata/authorized-operations.ts'
import { type Access, onEach, withResponse } from '../access.ts'
import type { ClientPermissions } from '../client-permissions.ts'
import { cluster, group, topic } from '../permissions.ts'
import { topicsOfSubtopologies } from './streams-groups.ts'

export const listGroupsAccess: Access<ListGroupsRequest, ListGroupsResponseInput> = {
  needs: [{ permissions: [cluster.describe, group.describe], hides: true }],
  guard: ({ request, client, proceed }) =>
    client.has(cluster.describe)
      ? proceed(request)
      : withResponse(proceed(request), (response) => ({
          ...response,
          groups: response.groups.filter(({ groupId }) => client.has(group.describe, groupId))
        }))
}

const eachClassicGroup = onEach(DescribeGroupsApi, group.describe, {
  items: 'groups',
  answers: 'groups',
  name: (groupId) => groupId
})

export const describeGroupsAccess: Access<DescribeGroupsRequest, DescribeGroupsResponseInput> = {
  needs: eachClassicGroup.needs,
  guard: (call) =>
    withResponse(eachClassicGroup.guard(call), (response) => ({
      ...response,
      groups: response.groups.map((described) => withOperations(described, call.client))
    }))
}

const eachGroup = { items: 'groupIds', answers: 'groups', name: (groupId: string) => groupId } as const

export const consumerGroupDescribeAccess = withVisibleTopics(
  onEach(ConsumerGroupDescribeApi, group.describe, eachGroup),
  assignedTopics
)
export const shareGroupDescribeAccess = withVisibleTopics(
  onEach(ShareGroupDescribeApi, group.describe, eachGroup),
  assignedTopics
)
export const streamsGroupDescribeAccess = withVisibleTopics(
  onEach(StreamsGroupDescribeApi, group.describe, eachGroup),
  topicsOfTopology
)

interface AssignedGroup {
  readonly groupId: string
  readonly members: readonly { readonly assignment: Assignment; readonly targetAssignment?: Assignment }[]
}

/** Hides a group if the client is not allowed to describe one of the group's topics. */
function withVisibleTopics<Request, ResponseInput extends { readonly groups: readonly { readonly groupId: string }[] }>(
  eachOne: Access<Request, ResponseInput>,
  topicsOf: (described: ResponseInput['groups'][number]) => readonly string[]
): Access<Request, ResponseInput> {
  return {
    needs: [...eachOne.needs, { permissions: [topic.describe], when: 'every topic that the members use' }],
    guard: (call) =>
      withResponse(eachOne.guard(call), (response) => ({
        ...response,
        groups: response.groups.map((described) => {
          const isVisible = topicsOf(described).every((name) => call.client.has(topic.describe, name))
          return isVisible ? withOperations(described, call.client) : undescribedGroup(described.groupId, hiddenTopics)
        })
      }))
  }
}

function assignedTopics({ members }: AssignedGroup): readonly string[] {
  return members
    .flatMap(({ assignment, targetAssignment }) => [assignment, targetAssignment ?? assignment])
    .flatMap(({ topicPartitions }) => topicPartitions.map(({ topicName }) => topicName))
}

/**
 * Includes the output topics and global store topics, which appear in the topology description but not in the topology
 * itself.
 */
function topicsOfTopology({
  groupId,
  topology,
  topologyDescription: description
}: DescribedGroupInput): readonly string[] {
  const nodes = [
    ...(description?.subtopologies.flatMap(({ nodes }) => nodes) ?? []),
    ...(description?.globalStores.map(({ source }) => source) ?? [])
  ]
  const known = new Set(topicsOfSubtopologies(topology?.subtopologies ?? []))
  const described = nodes.flatMap(({ sourceTopics, sinkTopic }) => [...sourceTopics, ...(sinkTopic ? [sinkTopic] : [])])
  // The topology description lists repartition topics without the group id prefix that the client adds to their names.
  return [...known, ...described.filter((name) => !known.has(`${groupId}-${name}`))]
}

const hiddenTopics = {
  errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  errorMessage: 'The group has described topic(s) that the client is not authorized to describe.'
}

/** Means that authorized operations were not requested. It is the only valid value in versions that lack the field. */
const NOT_REQUESTED = -2147483648

/** If the client requested its authorized operations, removes the operations that it may not perform (KIP-430). */
function withOperations<
  Described extends { readonly groupId: string; readonly authorizedOperations?: number | undefined }
>(described: Described, client: ClientPermissions): Described {
  const { authorizedOperations: all = NOT_REQUESTED } = described
  if (all === NOT_REQUESTED) return described
  return { ...described, authorizedOperations: client.operations(groupOperations, group, described.groupId) }
}
