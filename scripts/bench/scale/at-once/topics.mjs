import { ZERO_TOPIC_ID } from '../../../../packages/shared/base/dist/index.js'
import { CreateTopicsApi } from '../../../../packages/shared/protocol/dist/messages/create-topics.js'
import { DeleteTopicsApi } from '../../../../packages/shared/protocol/dist/messages/delete-topics.js'
import { DescribeConfigsApi } from '../../../../packages/shared/protocol/dist/messages/describe-configs.js'
import { IncrementalAlterConfigsApi } from '../../../../packages/shared/protocol/dist/messages/incremental-alter-configs.js'
import { withConnection } from '../../connection.mjs'
import { growth } from '../growth.mjs'
import { refused } from './refused.mjs'

const TIMEOUT_MS = 60_000
const TOPIC = 2

/** Creates many topics in one request. Each topic has one partition, with a replica on every broker. */
export const topicsAtOnce = growth([333, 1000, 3333], (cluster, size) => {
  const names = Array.from({ length: size }, (_, index) => `at-once.${size}.${index}`)
  const ask = (...request) => withConnection(cluster.ports[0], (connection) => connection.request(...request))
  return {
    create: async () => {
      const topics = names.map((name) => ({
        name,
        numPartitions: 1,
        replicationFactor: 3,
        assignments: [],
        configs: []
      }))
      const response = await ask(CreateTopicsApi, 7, { topics, timeoutMs: TIMEOUT_MS, validateOnly: false })
      return refused(response.topics, size)
    },
    alter: async () => {
      const resources = names.map((resourceName) => ({
        resourceType: TOPIC,
        resourceName,
        configs: [{ name: 'retention.ms', configOperation: 0, value: '3600000' }]
      }))
      const response = await ask(IncrementalAlterConfigsApi, 1, { resources, validateOnly: false })
      return refused(response.responses, size)
    },
    describe: async () => {
      const resources = names.map((resourceName) => ({
        resourceType: TOPIC,
        resourceName,
        configurationKeys: null
      }))
      const response = await ask(DescribeConfigsApi, 4, { resources })
      return refused(response.results, size)
    },
    delete: async () => {
      const topics = names.map((name) => ({ name, topicId: ZERO_TOPIC_ID }))
      const response = await ask(DeleteTopicsApi, 6, { topics, timeoutMs: TIMEOUT_MS })
      return refused(response.responses, size)
    }
  }
})
