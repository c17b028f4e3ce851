import { batchOfCount } from '../../batches.mjs'
import { withConnection } from '../../connection.mjs'
import { encodeProduce, sendProduce } from '../../produce.mjs'
import { createTopic } from '../../topics.mjs'
import { growth } from '../growth.mjs'

const MEGABYTE = 1_000_000

/** Writes one record of the given size in megabytes. */
export const largeRecord = growth([5, 15, 50], async (cluster, size) => {
  const configs = { 'max.message.bytes': String((size + 1) * MEGABYTE) }
  const { topicId, byLeader } = await createTopic(cluster, { name: `record-of-${size}`, partitions: 1, configs })
  const [port] = [...byLeader].find(([, partitions]) => partitions.length > 0)
  const request = encodeProduce(topicId, [{ index: 0, records: batchOfCount(size * MEGABYTE, 1) }])
  return {
    write: async () => {
      await withConnection(port, (connection) => sendProduce(connection, request))
      return 0
    }
  }
})
