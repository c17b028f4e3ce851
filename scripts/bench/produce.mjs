import { decodeResponse, encodeRequest } from '../../packages/shared/protocol/dist/index.js'
import { ProduceApi } from '../../packages/shared/protocol/dist/messages/produce.js'

const PRODUCE_VERSION = 13
/** The Java client and librdkafka use the same limit. */
export const REQUESTS_AHEAD = 5
/** The default of `max.request.size` in Kafka's producer. */
const REQUEST_BYTES_MAX = 1 << 20

/** Encodes an acks=all Produce request. `partitionData` has `{ index, records }` for each partition. */
export function encodeProduce(topicId, partitionData) {
  const message = { transactionalId: null, acks: -1, timeoutMs: 30_000, topicData: [{ topicId, partitionData }] }
  return encodeRequest(ProduceApi, { correlationId: 1, clientId: 'bench', version: PRODUCE_VERSION, message })
}

/** Sends a request from `encodeProduce`, and returns the number of batches once all are acknowledged. */
export async function sendProduce(connection, chunks) {
  const response = decodeResponse(ProduceApi, await connection.send(chunks), PRODUCE_VERSION).message
  const responses = response.responses[0].partitionResponses
  for (const { errorCode, errorMessage } of responses) {
    if (errorCode !== 0) throw new Error(`a batch was rejected: ${errorCode} ${errorMessage}`)
  }
  return responses.length
}

/**
 * Sends pre-encoded requests until `over()` is true, keeping `ahead` requests in flight. Returns the number of
 * acknowledged batches. Each request has one batch per partition that the broker leads. If a request would exceed the
 * size limit or `batchesMax`, the remaining batches go into the next request. `onAcknowledged` receives the batch count
 * of each response.
 */
export function produceLoop(
  { topicId },
  records,
  { ahead = REQUESTS_AHEAD, batchesMax = Infinity, onAcknowledged } = {}
) {
  return async (connection, partitions, over) => {
    const inOne = Math.min(batchesMax, Math.max(1, Math.floor(REQUEST_BYTES_MAX / records.length)))
    const requests = []
    for (let from = 0; from < partitions.length; from += inOne) {
      const partitionData = partitions.slice(from, from + inOne).map((index) => ({ index, records }))
      requests.push([Buffer.concat(encodeProduce(topicId, partitionData))])
    }
    if (requests.length === 0) return 0
    let batches = 0
    let next = 0
    const one = async () => {
      while (!over()) {
        const acknowledged = await sendProduce(connection, requests[next++ % requests.length])
        batches += acknowledged
        onAcknowledged?.(acknowledged)
      }
    }
    await Promise.all(Array.from({ length: ahead }, one))
    return batches
  }
}
