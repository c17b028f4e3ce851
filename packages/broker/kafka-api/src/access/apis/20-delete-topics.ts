import { TopicId, ZERO_TOPIC_ID } from '@gregor/base'
import { ErrorCode, errorInfo } from '@gregor/protocol'
import type { DeleteTopicsRequest, DeleteTopicsResponseInput } from '@gregor/protocol/messages/delete-topics'
import type { Failure } from '../../requests/handler.ts'
import { type Access, type GuardedCall, splitItems, withResponse } from '../access.ts'
import { cluster, topic } from '../permissions.ts'
import { topicRefusal } from '../topic-access.ts'

type Call = GuardedCall<DeleteTopicsRequest, DeleteTopicsResponseInput>

const TOPIC_IDS_VERSION = 6

/** A client needs only Describe permission to learn whether a topic exists and to resolve its id to a name. */
export const deleteTopicsAccess: Access<DeleteTopicsRequest, DeleteTopicsResponseInput> = {
  needs: [{ permissions: [cluster.delete, topic.delete] }],
  guard: (call) => {
    const { request, context, client, proceed, ports } = call
    if (client.has(cluster.delete)) return proceed(request)
    if (context.apiVersion < TOPIC_IDS_VERSION) {
      return splitItems(call, { items: 'topicNames', answers: 'responses' }, (name) => refusalByName(call, name))
    }
    const answer = splitItems(call, { items: 'topics', answers: 'responses' }, ({ name, topicId: id }) =>
      name === null ? topicRefusal(call, topic.delete, { id }) : refusalByName(call, name)
    )
    return withResponse(answer, (response) => ({
      ...response,
      responses: response.responses.map((reported) => {
        if (reported.name != null || reported.topicId === undefined || reported.topicId === ZERO_TOPIC_ID)
          return reported
        const name = ports.metadata.image.topics.get(TopicId(reported.topicId))?.name
        return name !== undefined && client.has(topic.describe, name) ? { ...reported, name } : reported
      })
    }))
  }
}

function refusalByName({ client, ports }: Call, name: string): Failure | undefined {
  if (client.has(topic.delete, name)) return undefined
  if (client.has(topic.describe, name) && ports.metadata.image.topicByName(name) === undefined) {
    const { code: errorCode, message: errorMessage } = errorInfo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
    return { errorCode, errorMessage }
  }
  return client.check(topic.delete, name)
}
