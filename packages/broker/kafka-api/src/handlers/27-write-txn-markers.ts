import { WriteTxnMarkersApi } from '@gregor/protocol/messages/write-txn-markers'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

/**
 * WriteTxnMarkers: v1-2
 *
 * Behavior:
 * - Ends transactions in the partitions that this broker leads. A control batch is written to each partition with
 *   acks=all. Each partition has its own error code. This cluster's coordinators send the request over inter-broker
 *   connections. Clients send it to abort a hanging transaction (`kafka-transactions abort`).
 *
 * Version notes:
 * - v2: the level of transaction.version that applies to a marker (KIP-1228)
 */
export const writeTxnMarkersHandler = serve(WriteTxnMarkersApi, ({ writeTxnMarkers }: PortsOf<'writeTxnMarkers'>) => ({
  handle: (request) => writeTxnMarkers(request),
  failed: ({ errorCode }, { markers }) => ({
    markers: markers.map(({ producerId, topics }) => ({
      producerId,
      topics: topics.map(({ name, partitionIndexes }) => ({
        name,
        partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, errorCode }))
      }))
    }))
  }),
  errorCodes: function* ({ markers }) {
    for (const { topics } of markers)
      for (const { partitions } of topics) for (const { errorCode } of partitions) yield errorCode
  }
}))
