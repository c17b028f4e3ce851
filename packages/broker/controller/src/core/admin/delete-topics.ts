import { TopicId, ZERO_TOPIC_ID } from '@gregor/base'
import type { TopicImage } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type {
  DeletableTopicResultInput,
  DeleteTopicsRequest,
  DeleteTopicsResponseInput,
  DeleteTopicState
} from '@gregor/protocol/messages/delete-topics'
import { beforeMirrorRemoval } from '../links/link-rules.ts'
import { type Operation, refusal, type Refusal } from '../outcome.ts'
import { inSlices } from '../slices.ts'
import type { ControllerState } from '../state.ts'
import { beforeRemoval } from '../tier/tier-changes.ts'

/** DeleteTopics (20): deletes topics by name or, since version 6, by topic id. */
export function deleteTopics(request: DeleteTopicsRequest): Operation<DeleteTopicsResponseInput> {
  const removed = new Set<string>()
  const responses: DeletableTopicResultInput[] = []
  return inSlices({
    items: [...request.topicNames.map((name) => ({ name, topicId: ZERO_TOPIC_ID })), ...request.topics],
    begin: (state, context) => (topic: DeleteTopicState) => {
      // Topics from earlier slices have already been deleted.
      const twice = removed.has(topic.name ?? topic.topicId)
      const found = twice ? namedTwice(topic.name ?? topic.topicId) : findTopic(state, topic)
      if ('code' in found || removed.has(found.name)) {
        responses.push(failure(topic, 'code' in found ? found : namedTwice(found.name)))
        return []
      }
      const { id, name, partitions } = found
      const exceeded = context.allowance?.take({ partitions: partitions.length, nowMs: context.nowMs })
      if (exceeded !== undefined) {
        responses.push(failure(topic, exceeded))
        return []
      }
      removed.add(id).add(name)
      responses.push({ name, topicId: id, errorCode: ErrorCode.NONE, errorMessage: null })
      return [
        ...beforeRemoval(state, found, context.wallMs),
        ...beforeMirrorRemoval(state, found),
        { type: 'removeTopic', topicId: id }
      ]
    },
    response: () => ({ responses })
  })
}

const namedTwice = (topic: string): Refusal =>
  refusal(ErrorCode.INVALID_REQUEST, `Topic ${topic} appears twice in the request`)

function findTopic(state: ControllerState, { name, topicId }: DeleteTopicState): TopicImage | Refusal {
  if (!state.config.values['delete.topic.enable']) {
    return refusal(ErrorCode.TOPIC_DELETION_DISABLED, 'Topics cannot be deleted: delete.topic.enable is false')
  }
  const byId = topicId !== ZERO_TOPIC_ID
  if (byId === (name !== null)) {
    return refusal(ErrorCode.INVALID_REQUEST, 'Specify either the name or the id of the topic to delete')
  }
  const topic = name === null ? state.image.topics.get(TopicId(topicId)) : state.image.topicByName(name)
  if (topic !== undefined) return topic
  return byId
    ? refusal(ErrorCode.UNKNOWN_TOPIC_ID, `There is no topic with id ${topicId}`)
    : refusal(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `Topic ${name} does not exist`)
}

function failure({ name, topicId }: DeleteTopicState, { code, message }: Refusal): DeletableTopicResultInput {
  return { name, topicId, errorCode: code, errorMessage: message }
}
