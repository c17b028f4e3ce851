import { ErrorCode } from '@gregor/protocol'
import type { OffsetDeleteResponse } from '@gregor/protocol/messages/offset-delete'
import { groupResponse } from '../responses.ts'
import { CONSUMER_PROTOCOL_TYPE, GroupStateName } from '../classic/classic-group.ts'
import { isSubscribedTo } from '../classic/protocols.ts'
import { topicsOfGroup } from '../consumer/member-records.ts'
import type { GroupContext } from '../context.ts'
import { classicStateOf, groupTypeOf } from '../groups.ts'
import type { OffsetDeleteInput } from '../inputs.ts'
import type { GroupRecord } from '../records.ts'

/** OffsetDelete (key 47, KIP-496): deletes a topic's offsets, provided that no member subscribes to the topic. */
export function deleteOffsets(context: GroupContext, { request, requestId }: OffsetDeleteInput): void {
  const { groupId } = request
  const rejection = validate(context, groupId)
  if (rejection !== ErrorCode.NONE) {
    context.respond(requestId, offsetDeleteFailure(rejection))
    return
  }
  const isSubscribed = subscriptionsOf(context, groupId)
  const records: GroupRecord[] = []
  const topics = request.topics.map(({ name, partitions }) => {
    const subscribed = isSubscribed(name)
    const partitionCount = context.cluster.topics.byName(name)?.partitionCount ?? 0
    const responded = partitions.map(({ partitionIndex }) => {
      const key = { group: groupId, topic: name, partition: partitionIndex }
      const isThere = context.state.offsets.get(key) !== undefined || context.state.pendingOffsets.has(key)
      const exists = partitionIndex >= 0 && partitionIndex < partitionCount
      if (!isThere && !exists) return { partitionIndex, errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION }
      if (subscribed) return { partitionIndex, errorCode: ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC }
      if (isThere) records.push({ type: 'offset', key, value: null })
      return { partitionIndex, errorCode: ErrorCode.NONE }
    })
    return { name, partitions: responded }
  })
  const response = { errorCode: ErrorCode.NONE, throttleTimeMs: 0, topics }
  if (records.length === 0) {
    context.respond(requestId, response)
    return
  }
  context.append(records, {
    responses: [groupResponse(requestId, response, offsetDeleteFailure)],
    whenComplete({ state }, errorCode) {
      if (errorCode === ErrorCode.NONE) state.offsets.prune(groupId)
    }
  })
}

export function subscriptionsOf({ state }: GroupContext, groupId: string): (topic: string) => boolean {
  const consumerGroup = state.consumerGroups.get(groupId)
  const topics = consumerGroup ? topicsOfGroup(consumerGroup) : state.streamsGroups.get(groupId)?.subscribedTopics
  if (topics !== undefined) return (topic) => topics.has(topic)
  const group = state.classicGroups.get(groupId)
  return (topic) => group !== undefined && group.members.size > 0 && isSubscribedTo(group, topic)
}

/** If the group has members, they must be consumers. The coordinator cannot read other clients' subscriptions. */
function validate(context: GroupContext, groupId: string): ErrorCode {
  const type = groupTypeOf(context.state, groupId)
  if (type !== 'classic') return type === 'share' ? ErrorCode.GROUP_ID_NOT_FOUND : ErrorCode.NONE
  const state = classicStateOf(context.state, groupId)
  if (state === GroupStateName.dead) return ErrorCode.GROUP_ID_NOT_FOUND
  const isConsumer = context.state.classicGroups.get(groupId)?.protocolType === CONSUMER_PROTOCOL_TYPE
  return state === GroupStateName.empty || isConsumer ? ErrorCode.NONE : ErrorCode.NON_EMPTY_GROUP
}

export function offsetDeleteFailure(errorCode: number): OffsetDeleteResponse {
  return { errorCode, throttleTimeMs: 0, topics: [] }
}
