import { setTimeout as pause } from 'node:timers/promises'
import { batchOfCount } from './batches.mjs'
import { openConnection, withConnection } from './connection.mjs'
import { costOf, rounded } from './measured.mjs'
import { encodeProduce, sendProduce } from './produce.mjs'
import { createTopic } from './topics.mjs'

/** The number of pipelined warm-up records. Latency is twice as high until the broker's hot paths are compiled. */
const WARM_RECORDS = 10_000
const WARM_AT_ONCE = 20
const RECORDS = 3000

/**
 * A rate-limited producer sends in bursts. One burst every 2 ms results in 2,000 requests per second, each with ten
 * records.
 */
const BURST_MS = 2
const REQUESTS_PER_BURST = 4
const RECORDS_PER_REQUEST = 10
/** A producer switches to another partition after it has filled a batch. */
const BURSTS_PER_PARTITION = 4

/** Measures acks=all latency and broker cost on a single connection, with one record in flight at a time. */
export async function oneInFlight(cluster) {
  const { topicId, byLeader } = await createTopic(cluster, { name: 'one-in-flight', partitions: 1 })
  const [port] = Array.from(byLeader).find(([, partitions]) => partitions.length > 0)
  const request = requestOf(topicId, 0, 1)
  return withConnection(port, async (connection) => {
    const sendMany = async (count) => {
      const latencies = []
      while (latencies.length < count) {
        const startMs = performance.now()
        // oxlint-disable-next-line no-await-in-loop -- one in flight
        await sendProduce(connection, request)
        latencies.push(performance.now() - startMs)
      }
      return latencies
    }
    await Promise.all(Array.from({ length: WARM_AT_ONCE }, () => sendMany(WARM_RECORDS / WARM_AT_ONCE)))
    return withLatencies(cluster, () => sendMany(RECORDS), 1)
  })
}

/** Sends 20,000 records of 100 B per second. Latency is measured from each request's scheduled time. */
export async function steadyRate(cluster, seconds) {
  const { topicId, byLeader } = await createTopic(cluster, { name: 'steady-rate' })
  const connections = []
  try {
    const targets = []
    for (const [port, led] of byLeader) {
      // oxlint-disable-next-line no-await-in-loop -- three connections
      const connection = await openConnection(port)
      connections.push(connection)
      for (const index of led) targets.push({ connection, request: requestOf(topicId, index, RECORDS_PER_REQUEST) })
    }
    await sendBursts(targets, seconds)
    return await withLatencies(cluster, () => sendBursts(targets, seconds), RECORDS_PER_REQUEST)
  } finally {
    for (const connection of connections) connection.close()
  }
}

export async function sendBursts(targets, seconds) {
  const startMs = performance.now()
  const responses = []
  for (let burst = 0; burst * BURST_MS < seconds * 1000; burst++) {
    const dueMs = startMs + burst * BURST_MS
    // oxlint-disable-next-line no-await-in-loop -- the bursts are spread over time
    if (dueMs > performance.now()) await pause(dueMs - performance.now())
    const { connection, request } = targets[Math.floor(burst / BURSTS_PER_PARTITION) % targets.length]
    for (let count = 0; count < REQUESTS_PER_BURST; count++) {
      responses.push(sendProduce(connection, request).then(() => performance.now() - dueMs))
    }
  }
  return Promise.all(responses)
}

export const requestOf = (topicId, index, count) => [
  Buffer.concat(encodeProduce(topicId, [{ index, records: batchOfCount(100, count) }]))
]

async function withLatencies(cluster, work, recordsEach) {
  let latencies = []
  const { cpuMicrosPerRecord } = await costOf(cluster, async () => {
    latencies = (await work()).toSorted((a, b) => a - b)
    return latencies.length * recordsEach
  })
  const microsAt = (part) => rounded(latencies[Math.floor(latencies.length * part)] * 1000)
  return { p50Micros: microsAt(0.5), p99Micros: microsAt(0.99), cpuMicrosPerRecord }
}
