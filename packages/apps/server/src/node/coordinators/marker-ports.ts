import type { MarkerPorts } from '@gregor/coordinator'
import type { MetadataImage } from '@gregor/metadata'
import { WriteTxnMarkersApi } from '@gregor/protocol/messages/write-txn-markers'
import type { BrokerRequests } from '../broker-requests.ts'

/** The first version that includes the transaction.version level (KIP-1228). */
const MARKERS_VERSION = 2

/** If there is no response within this time, the marker is resent to the same leader or its successor. */
const DEADLINE_MS = 5_000

export function markerPorts(image: MetadataImage, brokers: BrokerRequests): MarkerPorts {
  return {
    leaderOf(name, index) {
      const partition = image.topicByName(name)?.partitions[index]
      if (partition === undefined) return 'gone'
      return partition.leader < 0 ? 'none' : partition.leader
    },
    send: (broker, request) =>
      brokers.ask(broker, WriteTxnMarkersApi, { version: MARKERS_VERSION, request, deadlineMs: DEADLINE_MS })
  }
}
