import { ZERO_TOPIC_ID } from '../../../../packages/shared/base/dist/index.js'
import { CreatePartitionsApi } from '../../../../packages/shared/protocol/dist/messages/create-partitions.js'
import { DeleteTopicsApi } from '../../../../packages/shared/protocol/dist/messages/delete-topics.js'
import { OffsetCommitApi } from '../../../../packages/shared/protocol/dist/messages/offset-commit.js'
import { OffsetFetchApi } from '../../../../packages/shared/protocol/dist/messages/offset-fetch.js'
import { withConnection } from '../../connection.mjs'
import { createTopic } from '../../topics.mjs'
import { growth } from '../growth.mjs'
import { coordinatorsOf } from './ask.mjs'
import { refused } from './refused.mjs'

const TIMEOUT_MS = 60_000

/**
 * Grows one topic to the given partition count, commits and fetches an offset for each partition, and deletes the
 * topic.
 */
export const partitionsAtOnce = growth([333, 1000, 3333], async (cluster, size) => {
  const { name } = await createTopic(cluster, { name: `grows-to-${size}`, partitions: 1 })
  const groupId = `reads-${size}`
  const coordinators = await coordinatorsOf(cluster.ports[0], [groupId], 0)
  const ask = (...request) => withConnection(cluster.ports[0], (connection) => connection.request(...request))
  const askCoordinator = (...request) =>
    withConnection(coordinators.get(groupId), (connection) => connection.request(...request))
  const partitionIndexes = Array.from({ length: size }, (_, index) => index)
  return {
    grow: async () => {
      const topics = [{ name, count: size, assignments: null }]
      const response = await ask(CreatePartitionsApi, 3, { topics, timeoutMs: TIMEOUT_MS, validateOnly: false })
      return refused(response.results, 1)
    },
    commit: async () => {
      const partitions = partitionIndexes.map((partitionIndex) => ({
        partitionIndex,
        committedOffset: 0,
        committedMetadata: ''
      }))
      const asked = { groupId, memberId: '', topics: [{ name, topicId: ZERO_TOPIC_ID, partitions }] }
      return refused((await askCoordinator(OffsetCommitApi, 9, asked)).topics[0].partitions, size)
    },
    read: async () => {
      const topics = [{ name, topicId: ZERO_TOPIC_ID, partitionIndexes }]
      const response = await askCoordinator(OffsetFetchApi, 9, { groups: [{ groupId, topics }] })
      return refused(response.groups[0].topics[0].partitions, size)
    },
    delete: async () => {
      const topics = [{ name, topicId: ZERO_TOPIC_ID }]
      return refused((await ask(DeleteTopicsApi, 6, { topics, timeoutMs: TIMEOUT_MS })).responses, 1)
    }
  }
})
