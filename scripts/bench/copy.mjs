import { setTimeout as pause } from 'node:timers/promises'
import { AlterPartitionReassignmentsApi } from '../../packages/shared/protocol/dist/messages/alter-partition-reassignments.js'
import { batchOf } from './batches.mjs'
import { startCluster } from './cluster.mjs'
import { openConnection, withConnection } from './connection.mjs'
import { rounded } from './measured.mjs'
import { encodeProduce, sendProduce } from './produce.mjs'
import { createTopic, isInSync } from './topics.mjs'

const RECORD_BYTES = 1024
/** The amount of data to copy. */
const GIBIBYTES = 0.5
/** The number of 16 KiB batches sent per second, evenly spaced. */
const BATCHES_PER_SECOND = 100
/**
 * Brokers throttle copying based on the latencies of the last 30 seconds. After this pause and the baseline measurement
 * that follows it, the writes that filled the topic are no longer in that window.
 */
const SETTLE_MS = 12_000
const COPY_SECONDS_MAX = 900

/**
 * Measures the latency of a steady acks=all producer on three brokers, before and during a full-speed reassignment. The
 * reassignment adds a third replica to another topic. Latency is measured from each batch's scheduled time, so a stall
 * shows up in every batch that it delays.
 */
export async function runCopy({ seconds, gibibytes = GIBIBYTES, settings = {} }) {
  const cluster = await startCluster({ settings })
  try {
    const assignments = Array.from({ length: 6 }, (_, index) => (index % 2 === 0 ? [1, 2, 3] : [2, 1, 3]))
    const filled = await createTopic(cluster, {
      name: 'filled',
      assignments: assignments.map((ids) => ids.slice(0, 2))
    })
    await fill(filled, gibibytes * 2 ** 30)
    const live = await createTopic(cluster, { name: 'live', assignments })
    const producer = await produceSteadily(live)
    await pause(SETTLE_MS)
    const before = await producer.during(() => pause(seconds * 2000))
    const startMs = performance.now()
    const meanwhile = await producer.during(() => move(cluster, filled, assignments))
    const copySeconds = (performance.now() - startMs) / 1000
    await producer.stop()
    return {
      'p50 before, ms': before.p50,
      'p50 while a broker copies, ms': meanwhile.p50,
      'p99 before, ms': before.p99,
      'p99 while a broker copies, ms': meanwhile.p99,
      'copied, MB a second': rounded((gibibytes * 2 ** 30) / 1e6 / copySeconds)
    }
  } finally {
    await cluster.stop()
  }
}

/** Uses one writer per partition, each with one batch in flight. */
async function fill({ topicId, byLeader }, bytes) {
  const { records } = batchOf(RECORD_BYTES, 1_000_000)
  const writers = Array.from(byLeader, ([port, partitions]) => partitions.map((index) => ({ port, index }))).flat()
  const write = async ({ port, index }) => {
    const connection = await openConnection(port)
    const request = [Buffer.concat(encodeProduce(topicId, [{ index, records }]))]
    // oxlint-disable-next-line no-await-in-loop -- one after the other
    for (let left = bytes / writers.length; left > 0; left -= records.length) await sendProduce(connection, request)
    connection.close()
  }
  await Promise.all(writers.map(write))
}

/** Sends batches on schedule, regardless of how long earlier ones take. */
async function produceSteadily({ topicId, byLeader }) {
  const { records } = batchOf(RECORD_BYTES)
  const targets = []
  for (const [port, partitions] of byLeader) {
    if (partitions.length === 0) continue
    // oxlint-disable-next-line no-await-in-loop -- a few
    const connection = await openConnection(port)
    for (const index of partitions) {
      targets.push({ connection, request: [Buffer.concat(encodeProduce(topicId, [{ index, records }]))] })
    }
  }
  let latencies = []
  let failure
  let sent = 0
  const startMs = performance.now()
  const sendDue = () => {
    for (; sent < ((performance.now() - startMs) / 1000) * BATCHES_PER_SECOND; sent++) {
      const dueMs = startMs + (sent * 1000) / BATCHES_PER_SECOND
      const { connection, request } = targets[sent % targets.length]
      sendProduce(connection, request).then(
        () => latencies.push(performance.now() - dueMs),
        (error) => (failure ??= error)
      )
    }
  }
  const timer = setInterval(sendDue, 1)
  return {
    during: async (work) => {
      latencies = []
      await work()
      if (failure !== undefined) throw failure
      const sorted = latencies.toSorted((a, b) => a - b)
      const quantile = (part) => rounded(sorted[Math.floor(part * sorted.length)])
      return { p50: quantile(0.5), p99: quantile(0.99) }
    },
    stop: async () => {
      clearInterval(timer)
      for (const { connection } of targets) connection.close()
    }
  }
}

/** Reassigns the partitions of a topic. Resolves when all replicas are in sync. */
async function move(cluster, topic, assignments) {
  const partitions = assignments.map((replicas, partitionIndex) => ({ partitionIndex, replicas }))
  const request = { timeoutMs: 30_000, allowReplicationFactorChange: true, topics: [{ name: topic.name, partitions }] }
  const { responses } = await withConnection(cluster.ports[0], (connection) =>
    connection.request(AlterPartitionReassignmentsApi, 1, request)
  )
  const refused = responses[0].partitions.find(({ errorCode }) => errorCode !== 0)
  if (refused !== undefined) throw new Error(`${topic.name} cannot move: ${refused.errorMessage}`)
  // Wait until the broker that we query has learned about the reassignment.
  await pause(500)
  const deadline = performance.now() + COPY_SECONDS_MAX * 1000
  // oxlint-disable-next-line no-await-in-loop -- until it holds
  while (!(await isInSync(cluster, topic))) {
    if (performance.now() > deadline) throw new Error(`${topic.name} is not in sync after ${COPY_SECONDS_MAX} s`)
    // oxlint-disable-next-line no-await-in-loop -- a pause between looks
    await pause(50)
  }
}
