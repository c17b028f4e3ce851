import { ZERO_TOPIC_ID } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import type { DeleteShareGroupOffsetsResponseTopic } from '@gregor/protocol/messages/delete-share-group-offsets'
import { rejection, type Rejection } from '../consumer/responses.ts'
import type { GroupContext } from '../context.ts'
import { appendShareChange } from './changes.ts'
import { deletionFailures, deletionOf, recordsAfterDeletion } from './delete-states.ts'
import type { DeleteOffsetsInput } from './inputs.ts'
import { offsetsResponse, offsetsFailure, SUCCESS } from './offsets-responses.ts'
import { openEmptyShareGroup } from './open-group.ts'
import type { ShareGroup } from './share-group.ts'
import { startJob, waitForJob } from './state-jobs.ts'
import { topicsWithState } from './state-partitions.ts'

/** DeleteShareGroupOffsets (key 92). Deletes an empty group's offsets for the given topics. */
export function deleteShareOffsets(context: GroupContext, input: DeleteOffsetsInput): void {
  const { requestId } = input
  const { groupId } = input.request
  const reject = (rejected: Rejection, now = context): void => now.respond(requestId, offsetsFailure(rejected))
  const group = openEmptyShareGroup(context, groupId, { creates: false })
  if ('errorCode' in group) return reject(group)
  if (waitForJob(context, groupId, { input, reject })) return
  const topics = checkTopics(context, group, input)
  const topicIds = new Set(topics.filter(({ errorCode }) => errorCode === ErrorCode.NONE).map(({ topicId }) => topicId))
  if (topicIds.size === 0) return context.respond(requestId, { throttleTimeMs: 0, ...SUCCESS, responses: topics })
  const deletion = deletionOf(context, group, topicIds)
  startJob(context, groupId, {
    ...deletion,
    reject: (next, rejected) => reject(rejected, next),
    finish(next, current, outcomes) {
      const failures = deletionFailures({ ...deletion, outcomes })
      const count = deletion.calls.filter(({ topicId }) => !failures.has(topicId)).length
      if (count > 0) next.emit({ type: 'offsets-removed', group: groupId, count, cause: 'request' })
      const results = topics.map((topic) => ({ ...topic, ...failures.get(topic.topicId) }))
      const responses = [offsetsResponse(requestId, { throttleTimeMs: 0, ...SUCCESS, responses: results })]
      appendShareChange(next, groupId, recordsAfterDeletion(next, current, { ...deletion, outcomes }), { responses })
    }
  })
}

function checkTopics(
  { cluster }: GroupContext,
  { groupId, states }: ShareGroup,
  { request }: DeleteOffsetsInput
): readonly DeleteShareGroupOffsetsResponseTopic[] {
  const known = topicsWithState(states)
  return request.topics.map(({ topicName }) => {
    const topicId = cluster.topics.byName(topicName)?.id ?? ZERO_TOPIC_ID
    if (known.has(topicId)) return { topicName, topicId, ...SUCCESS }
    const message =
      topicId === ZERO_TOPIC_ID
        ? `Topic ${topicName} does not exist`
        : `Group ${groupId} has no offsets for topic ${topicName}`
    return { topicName, topicId: ZERO_TOPIC_ID, ...rejection(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, message) }
  })
}
