import { ZERO_TOPIC_ID } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import {
  AlterShareGroupOffsetsApi,
  type AlterShareGroupOffsetsRequest,
  type AlterShareGroupOffsetsResponseInput
} from '@gregor/protocol/messages/alter-share-group-offsets'
import {
  DeleteShareGroupOffsetsApi,
  type DeleteShareGroupOffsetsRequest,
  type DeleteShareGroupOffsetsResponseInput
} from '@gregor/protocol/messages/delete-share-group-offsets'
import {
  DescribeShareGroupOffsetsApi,
  type DescribeShareGroupOffsetsRequest,
  type DescribeShareGroupOffsetsRequestTopic,
  type DescribeShareGroupOffsetsResponseInput,
  type DescribeShareGroupOffsetsResponseTopicInput
} from '@gregor/protocol/messages/describe-share-group-offsets'
import {
  ShareGroupHeartbeatApi,
  type ShareGroupHeartbeatRequest,
  type ShareGroupHeartbeatResponseInput
} from '@gregor/protocol/messages/share-group-heartbeat'
import type { Failure } from '../../requests/handler.ts'
import { type Access, allOf, onEach, onOne, splitItems, withResponse } from '../access.ts'
import { group, topic } from '../permissions.ts'
import { subscriptionAccess } from './68-consumer-group-heartbeat.ts'

const groupIdOf = ({ groupId }: { readonly groupId: string }): string => groupId

export const shareGroupHeartbeatAccess = allOf<ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponseInput>(
  onOne(ShareGroupHeartbeatApi, group.read, groupIdOf),
  subscriptionAccess()
)

/** When a client requests all of a group's offsets, it gets only the topics that it is allowed to describe. */
const describedTopicsAccess: Access<DescribeShareGroupOffsetsRequest, DescribeShareGroupOffsetsResponseInput> = {
  needs: [{ permissions: [topic.describe] }],
  guard: ({ request, client, proceed }) => {
    const isVisible = ({ topicName }: { readonly topicName: string }): boolean => client.has(topic.describe, topicName)
    const groups = request.groups.map((requested) => ({
      ...requested,
      topics: requested.topics?.filter(isVisible) ?? null
    }))
    return withResponse(proceed({ ...request, groups }), (response) => ({
      ...response,
      groups: response.groups.map((responded, index) => {
        const refused = (request.groups[index]!.topics ?? []).flatMap((requested) => {
          const failure = client.check(topic.describe, requested.topicName)
          return failure === undefined ? [] : [refusedTopic(requested, failure)]
        })
        return { ...responded, topics: [...responded.topics.filter(isVisible), ...refused] }
      })
    }))
  }
}

function refusedTopic(
  { topicName, partitions }: DescribeShareGroupOffsetsRequestTopic,
  failure: Failure
): DescribeShareGroupOffsetsResponseTopicInput {
  const refused = partitions.map((partitionIndex) => ({ ...failure, partitionIndex, startOffset: -1, leaderEpoch: 0 }))
  return { topicName, topicId: ZERO_TOPIC_ID, partitions: refused }
}

export const describeShareGroupOffsetsAccess = allOf(
  onEach(DescribeShareGroupOffsetsApi, group.describe, { items: 'groups', answers: 'groups', name: groupIdOf }),
  describedTopicsAccess
)

/** The coordinator is called even if all topics are rejected. As in Kafka, a group error overrides topic errors. */
const changedTopics = { items: 'topics', answers: 'responses', always: true } as const

const groupErrorAlone = <Response extends { readonly errorCode: number }>(response: Response): Response =>
  response.errorCode === ErrorCode.NONE ? response : { ...response, responses: [] }

const alteredTopicsAccess: Access<AlterShareGroupOffsetsRequest, AlterShareGroupOffsetsResponseInput> = {
  needs: [{ permissions: [topic.read] }],
  guard: (call) => {
    const refuse: typeof call.refuse = (failure, { topics } = call.request) => ({
      errorCode: ErrorCode.NONE,
      responses: topics.map(({ topicName, partitions }) => ({
        topicName,
        topicId: ZERO_TOPIC_ID,
        partitions: partitions.map(({ partitionIndex }) => ({ ...failure, partitionIndex }))
      }))
    })
    const answer = splitItems({ ...call, refuse }, changedTopics, ({ topicName }) =>
      call.client.check(topic.read, topicName)
    )
    return withResponse(answer, groupErrorAlone)
  }
}

export const alterShareGroupOffsetsAccess = allOf(
  onOne(AlterShareGroupOffsetsApi, group.read, groupIdOf),
  alteredTopicsAccess
)

const deletedTopicsAccess: Access<DeleteShareGroupOffsetsRequest, DeleteShareGroupOffsetsResponseInput> = {
  needs: [{ permissions: [topic.read] }],
  guard: (call) => {
    const refuse: typeof call.refuse = (failure, { topics } = call.request) => ({
      errorCode: ErrorCode.NONE,
      responses: topics.map(({ topicName }) => ({ ...failure, topicName, topicId: ZERO_TOPIC_ID }))
    })
    const answer = splitItems({ ...call, refuse }, changedTopics, ({ topicName }) =>
      call.client.check(topic.read, topicName)
    )
    return withResponse(answer, groupErrorAlone)
  }
}

export const deleteShareGroupOffsetsAccess = allOf(
  onOne(DeleteShareGroupOffsetsApi, group.delete, groupIdOf),
  deletedTopicsAccess
)
