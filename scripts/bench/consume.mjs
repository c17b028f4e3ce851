import {
  BATCH_HEADER_BYTES,
  batchBytesOf,
  hasWholeBatch,
  lastOffsetOf
} from '../../packages/shared/protocol/dist/index.js'
import { FetchApi } from '../../packages/shared/protocol/dist/messages/fetch.js'

const FETCH_VERSION = 17

/**
 * Reads the broker's partitions, one fetch at a time. Stops when it reaches the end of the partitions or when `over()`
 * returns true. Returns the number of records read.
 */
export async function readAll(connection, { topicId, partitions, partitionBytesMax = 1 << 20, over = () => false }) {
  const offsets = new Map(partitions.map((partition) => [partition, 0]))
  const ends = new Map()
  let read = 0
  while (!over() && partitions.some((partition) => offsets.get(partition) !== ends.get(partition))) {
    const fetched = await fetchOnce(connection, { topicId, offsets, partitionBytesMax })
    for (const { partitionIndex, errorCode, highWatermark, records } of fetched) {
      if (errorCode !== 0) throw new Error(`a fetch failed with error ${errorCode}`)
      ends.set(partitionIndex, highWatermark)
      const next = endOf(records) ?? offsets.get(partitionIndex)
      read += next - offsets.get(partitionIndex)
      offsets.set(partitionIndex, next)
    }
  }
  return read
}

/** Sends one fetch and returns the response for each partition. `offsets` maps partitions to fetch offsets. */
export async function fetchOnce(connection, { topicId, offsets, partitionBytesMax = 1 << 20 }) {
  const partitions = Array.from(offsets, ([partition, fetchOffset]) => ({
    partition,
    currentLeaderEpoch: -1,
    fetchOffset,
    lastFetchedEpoch: -1,
    logStartOffset: -1,
    partitionMaxBytes: partitionBytesMax
  }))
  const response = await connection.request(FetchApi, FETCH_VERSION, {
    maxWaitMs: 500,
    minBytes: 1,
    maxBytes: 50 << 20,
    isolationLevel: 0,
    sessionId: 0,
    sessionEpoch: -1,
    topics: [{ topicId, partitions }],
    forgottenTopicsData: [],
    rackId: ''
  })
  return response.responses[0].partitions
}

/** Returns the offset after the last complete batch, or undefined if there is none. */
function endOf(records) {
  if (records === null) return undefined
  let end
  for (let at = 0; at + BATCH_HEADER_BYTES <= records.length; at += batchBytesOf(records, at)) {
    if (!hasWholeBatch(records, at)) break
    end = lastOffsetOf(records, at) + 1
  }
  return end
}
