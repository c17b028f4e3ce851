import type {
  DescribeTopicPartitionsRequest,
  DescribeTopicPartitionsResponseInput
} from '@gregor/protocol/messages/describe-topic-partitions'
import { type Access, splitItems, withResponse } from '../access.ts'
import { topic } from '../permissions.ts'
import { topicRefusal, withTopicOperations } from '../topic-access.ts'

/**
 * If a client requests all topics, the response includes only the topics that it is allowed to describe. The cursor
 * never reveals the name of a hidden topic.
 */
export const describeTopicPartitionsAccess: Access<
  DescribeTopicPartitionsRequest,
  DescribeTopicPartitionsResponseInput
> = {
  needs: [{ permissions: [topic.describe] }],
  guard: (call) => {
    const { request, client, ports, proceed } = call
    const asksForAll = request.topics.length === 0
    const visible = asksForAll
      ? Array.from(ports.metadata.image.topics.values(), ({ name }) => ({ name })).filter(({ name }) =>
          client.has(topic.describe, name)
        )
      : []
    if (asksForAll && visible.length === 0) return { topics: [], nextCursor: null }
    const answer = asksForAll
      ? proceed({ ...request, topics: visible })
      : splitItems(call, { items: 'topics', answers: 'topics' }, ({ name }) =>
          topicRefusal(call, topic.describe, { name })
        )
    return withResponse(answer, (response) => ({
      ...response,
      topics: response.topics.map((described) => withTopicOperations(described, client))
    }))
  }
}
