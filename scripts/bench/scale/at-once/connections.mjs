import { MetadataApi } from '../../../../packages/shared/protocol/dist/messages/metadata.js'
import { openConnection } from '../../connection.mjs'
import { growth } from '../growth.mjs'
import { refused } from './refused.mjs'

/** Many clients connect at once and request cluster metadata. The connections are spread over the brokers. */
export const connectionsAtOnce = growth([100, 300, 1000], (cluster, size) => {
  const clients = []
  return {
    connect: async () => {
      const responses = await Promise.all(
        Array.from({ length: size }, async (_, index) => {
          const connection = await openConnection(cluster.ports[index % cluster.ports.length])
          clients.push(connection)
          return connection.request(MetadataApi, 12, { topics: null, allowAutoTopicCreation: false })
        })
      )
      return refused(
        responses.map(({ brokers }) => ({ errorCode: brokers.length === cluster.ports.length ? 0 : -1 })),
        size
      )
    },
    close: async () => {
      for (const client of clients) client.close()
      return 0
    }
  }
})
