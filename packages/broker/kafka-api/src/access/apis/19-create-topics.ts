import { ErrorCode } from '@gregor/protocol'
import {
  CreateTopicsApi,
  type CreateTopicsRequest,
  type CreateTopicsResponseInput
} from '@gregor/protocol/messages/create-topics'
import { type Access, onEach, withResponse } from '../access.ts'
import { cluster, topic } from '../permissions.ts'

const CONFIGS_VERSION = 5

const eachTopic = onEach(CreateTopicsApi, topic.create, {
  items: 'topics',
  answers: 'topics',
  name: ({ name }) => name,
  or: cluster.create
})

export const createTopicsAccess: Access<CreateTopicsRequest, CreateTopicsResponseInput> = {
  needs: [
    ...eachTopic.needs,
    { permissions: [topic.describeConfigs], when: 'the configs in the response', hides: true }
  ],
  guard: (call) => {
    const answer = eachTopic.guard(call)
    if (call.context.apiVersion < CONFIGS_VERSION) return answer
    return withResponse(answer, (response) => ({
      ...response,
      topics: response.topics.map((created) => {
        if (created.errorCode !== ErrorCode.NONE || call.client.has(topic.describeConfigs, created.name)) return created
        const hidden = { numPartitions: -1, replicationFactor: -1, configs: [] }
        return { ...created, ...hidden, topicConfigErrorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED }
      })
    }))
  }
}
