// The clients of the soak test. Producers run while `progress.writing` is true. Consumers run while `progress.reading`
// is true.
import { randomBytes, randomInt } from 'node:crypto'
import { setTimeout as pause } from 'node:timers/promises'
import {
  batchesOf,
  buildRecordBatch,
  ErrorCode,
  hasValidCrc,
  NO_PRODUCER_ID
} from '../../../packages/shared/protocol/dist/index.js'
import { ListOffsetsApi } from '../../../packages/shared/protocol/dist/messages/list-offsets.js'
import { withConnection } from '../connection.mjs'
import { fetchOnce } from '../consume.mjs'
import { openPacedProducers } from '../paced.mjs'
import { encodeProduce, sendProduce } from '../produce.mjs'
import { leadersOf } from '../topics.mjs'

const EARLIEST_TIMESTAMP = -2
const LARGE_INTERVAL_MS = 300
const SMALL_RATE = 60
const RECONNECT_SECONDS = 5
const TAIL_INTERVAL_MS = 100
const ABANDON_INTERVAL_MS = 500

/**
 * Writes about 5 MB per second. The batches differ from each other, so the CRC check fails if a broker mixes up two
 * buffers.
 */
export function writeLarge(topic, progress) {
  const batches = Array.from({ length: 31 }, () => {
    const newRecord = () => ({ key: null, value: randomBytes(100), timestamp: Date.now(), headers: [] })
    const records = Array.from({ length: randomInt(500, 4500) }, newRecord)
    return { records: buildRecordBatch({ records, producerId: NO_PRODUCER_ID }), count: records.length }
  })
  const write = async (connection, index) => {
    while (progress.writing) {
      const { records, count } = pick(batches)
      await sendProduce(connection, encodeProduce(topic.topicId, [{ index, records }]))
      progress.written += count
      await pause(randomInt(2 * LARGE_INTERVAL_MS))
    }
  }
  return Promise.all(
    leadersOf(topic).map(({ port, partition }) => withConnection(port, (connection) => write(connection, partition)))
  )
}

/**
 * Fills the cache of every partition. At the steady rate, filling the caches would take over 20 minutes and would look
 * like a leak.
 */
export async function fillCaches(topic, progress) {
  const producers = await openPacedProducers(topic, { clients: 4, recordBytes: 8000 })
  const { length } = await producers.write(15_000, 1000)
  progress.written += length
  producers.close()
}

/** Writes single records at a fixed rate, and reconnects every few seconds. */
export async function writeSmall(topic, progress) {
  while (progress.writing) {
    const producers = await openPacedProducers(topic, { clients: 4, recordBytes: randomInt(100, 1000) })
    const { length } = await producers.write(SMALL_RATE * RECONNECT_SECONDS, SMALL_RATE)
    progress.written += length
    producers.close()
  }
}

/** Follows the end of the topic and verifies every new record. */
export function tail(topic, progress) {
  const follow = async (connection, partitions) => {
    const offsets = new Map(partitions.map((partition) => [partition, 0]))
    while (progress.reading) {
      for (const response of await fetchOnce(connection, { topicId: topic.topicId, offsets })) {
        const offset = offsets.get(response.partitionIndex)
        const next = verify(topic, response, offset)
        offsets.set(response.partitionIndex, next)
        progress.tailed += next - offset
      }
      await pause(TAIL_INTERVAL_MS)
    }
  }
  const leaders = Array.from(topic.byLeader).filter(([, partitions]) => partitions.length > 0)
  return Promise.all(leaders.map(([port, led]) => withConnection(port, (connection) => follow(connection, led))))
}

/**
 * Reads and verifies random partitions from start to end, with one fetch every `intervalMs`. If `readsLate` is set,
 * each response stays unread in the socket during that interval.
 */
export async function readBacklog(topic, progress, { fetchBytes, intervalMs, readsLate = false }) {
  const read = async (connection, partition) => {
    let offset = await startOffsetOf(connection, topic, partition)
    while (progress.reading) {
      if (readsLate) connection.pause()
      const offsets = new Map([[partition, offset]])
      const [[response]] = await Promise.all([
        fetchOnce(connection, { topicId: topic.topicId, offsets, partitionBytesMax: fetchBytes }),
        pause(intervalMs).then(connection.resume)
      ])
      // Retention may have deleted the segment since the previous request.
      const outOfRange = response.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE
      if (outOfRange && (await startOffsetOf(connection, topic, partition)) > offset) return
      offset = verify(topic, response, offset)
      if (offset >= response.highWatermark) return
    }
  }
  while (progress.reading) {
    const { port, partition } = pick(leadersOf(topic))
    await withConnection(port, (connection) => read(connection, partition))
  }
}

/** Repeatedly connects, sends a fetch, and disconnects without reading the response. */
export async function abandonFetches(topic, progress) {
  while (progress.reading) {
    const { port, partition } = pick(leadersOf(topic))
    await withConnection(port, async (connection) => {
      const offsets = new Map([[partition, await startOffsetOf(connection, topic, partition)]])
      connection.pause()
      fetchOnce(connection, { topicId: topic.topicId, offsets }).catch(() => {})
      await pause(randomInt(20))
    })
    await pause(ABANDON_INTERVAL_MS)
  }
}

/** Checks that the fetched batches are intact and contiguous from `offset`. Returns the next offset. */
function verify({ name }, { partitionIndex, errorCode, records }, offset) {
  let next = offset
  const failure = (problem) => new Error(`${name}-${partitionIndex} at offset ${next}: ${problem}`)
  if (errorCode !== 0) throw failure(`the fetch failed with error ${errorCode}`)
  if (records === null || records.length === 0) return next
  for (const { position, baseOffset, lastOffset } of batchesOf(records)) {
    if (baseOffset !== next) throw failure(`the batch starts at offset ${baseOffset}`)
    if (!hasValidCrc(records, position)) throw failure('the batch has an invalid CRC')
    next = lastOffset + 1
  }
  if (next === offset) throw failure('the response has no complete batch')
  return next
}

async function startOffsetOf(connection, { name }, partitionIndex) {
  const topics = [{ name, partitions: [{ partitionIndex, timestamp: EARLIEST_TIMESTAMP }] }]
  const response = await connection.request(ListOffsetsApi, 7, { replicaId: -1, isolationLevel: 0, topics })
  const [{ errorCode, offset }] = response.topics[0].partitions
  if (errorCode !== 0) throw new Error(`ListOffsets failed for ${name}-${partitionIndex} with error ${errorCode}`)
  return offset
}

const pick = (items) => items[randomInt(items.length)]
