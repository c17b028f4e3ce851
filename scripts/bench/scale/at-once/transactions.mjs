import { buildRecordBatch } from '../../../../packages/shared/protocol/dist/index.js'
import { EndTxnApi } from '../../../../packages/shared/protocol/dist/messages/end-txn.js'
import { InitProducerIdApi } from '../../../../packages/shared/protocol/dist/messages/init-producer-id.js'
import { ProduceApi } from '../../../../packages/shared/protocol/dist/messages/produce.js'
import { openConnection } from '../../connection.mjs'
import { createTopic } from '../../topics.mjs'
import { growth } from '../growth.mjs'
import { askUntilAnswered, coordinatorsOf } from './ask.mjs'
import { refused } from './refused.mjs'

const PARTITIONS = 30
const TRANSACTIONS_EACH = 3

/**
 * Each transactional producer has its own connection. It writes to a partition whose leader is also its coordinator,
 * and then it commits.
 */
export const transactionsAtOnce = growth([100, 300, 1000], async (cluster, size) => {
  const topic = await createTopic(cluster, { name: `transactions-${size}`, partitions: PARTITIONS })
  const ids = Array.from({ length: size }, (_, index) => `id-${size}-${index}`)
  const coordinators = await coordinatorsOf(cluster.ports[0], ids, 1)
  const producers = ids.map((transactionalId, index) => {
    const port = coordinators.get(transactionalId)
    const led = topic.byLeader.get(port)
    return { transactionalId, port, partition: led[index % led.length] }
  })
  const all = async (work) => refused((await Promise.all(producers.map(work))).flat(), 0)
  return {
    init: () =>
      all(async (producer) => {
        const { transactionalId, port } = producer
        const connection = await openConnection(port)
        producer.connection = connection
        const asked = { transactionalId, transactionTimeoutMs: 60_000 }
        const response = await askUntilAnswered(() => connection.request(InitProducerIdApi, 5, asked))
        producer.producerId = response.producerId
        producer.producerEpoch = response.producerEpoch
        return response
      }),
    commit: async () => {
      const wrong = await all(async (producer) => {
        const answers = []
        for (let count = 0; count < TRANSACTIONS_EACH; count++) answers.push(...(await transaction(topic, producer)))
        return answers
      })
      for (const { connection } of producers) connection.close()
      return wrong
    }
  }
})

async function transaction({ topicId }, producer) {
  const { transactionalId, connection, partition, producerId, producerEpoch } = producer
  const value = Buffer.from(transactionalId)
  const records = buildRecordBatch({
    records: [{ key: null, value, timestamp: Date.now(), headers: [] }],
    producerId,
    producerEpoch,
    baseSequence: 0,
    transactional: true
  })
  const topicData = [{ topicId, partitionData: [{ index: partition, records }] }]
  const produce = { transactionalId, acks: -1, timeoutMs: 30_000, topicData }
  const produced = await askUntilAnswered(async () => {
    const { responses } = await connection.request(ProduceApi, 13, produce)
    return responses[0].partitionResponses[0]
  })
  const end = { transactionalId, producerId, producerEpoch, committed: true }
  const ended = await askUntilAnswered(() => connection.request(EndTxnApi, 5, end))
  producer.producerId = ended.producerId
  producer.producerEpoch = ended.producerEpoch
  return [produced, ended]
}
