import { buildRecordBatch } from '../../packages/shared/protocol/dist/index.js'
import { startCluster } from './cluster.mjs'
import { withConnection } from './connection.mjs'
import { eventually } from './eventually.mjs'
import { requestOf } from './latency.mjs'
import { medians, rounded } from './measured.mjs'
import { encodeProduce, sendProduce } from './produce.mjs'
import { createShareGroup, openShareSession } from './share-group.mjs'
import { createTopic } from './topics.mjs'

const DELAYED = 100_000
const RECORDS_PER_BATCH = 100
const HOUR_MS = 3_600_000
const ROUNDS = 3
const PHASE_SECONDS_MAX = 3

/**
 * Measures the cost of holding 100,000 records in one partition until their `deliver-at` time. Reports the brokers'
 * memory and another group's end-to-end latency.
 */
export async function runDelayed({ seconds }) {
  const told = []
  const cluster = await startCluster({
    brokers: 1,
    // The limit must also allow for the final marker record.
    settings: { 'group.share.partition.max.waiting.records': String(DELAYED + 1) },
    imports: ['live-bytes.mjs'],
    onLine: (_, line) => line.startsWith('live bytes: ') && told.push(Number(line.split(': ')[1]))
  })
  const liveMb = async () => {
    cluster.signal(1, 'SIGUSR2')
    await eventually(() => told.length > 0)
    return told.pop() / 1e6
  }
  try {
    return await withConnection(cluster.ports[0], async (producer) => {
      const prompt = await promptQueue(cluster, producer)
      const phase = () => prompt.during(timeOf(Math.min(seconds, PHASE_SECONDS_MAX)))
      await phase()
      const rounds = []
      while (rounds.length < ROUNDS) rounds.push(await round(cluster, { producer, prompt, phase, liveMb }))
      await prompt.close()
      return medians(rounds)
    })
  } finally {
    await cluster.stop()
  }
}

async function round(cluster, { producer, prompt, phase, liveMb }) {
  const { session, topicId } = await newQueue(cluster)
  await writeDelayed(producer, topicId)
  const alone = await phase()
  const beforeMb = await liveMb()
  let isFull = false
  const [filling] = await Promise.all([prompt.during(() => isFull), takeOne(session).finally(() => (isFull = true))])
  const afterMb = await liveMb()
  let isOver = false
  const poll = async () => {
    // oxlint-disable-next-line no-unmodified-loop-condition -- the phase ends it
    while (!isOver) await session.fetch()
  }
  const [beside] = await Promise.all([phase().finally(() => (isOver = true)), poll()])
  await session.close()
  return {
    'memory, MB': afterMb - beforeMb,
    'p99 of another group before, ms': p99(alone),
    'p99 of another group beside them, ms': p99(beside),
    'its longest while they are read, ms': rounded(Math.max(...filling))
  }
}

let queues = 0

async function newQueue(cluster) {
  const topic = await createTopic(cluster, { name: `queue-${queues++}`, partitions: 1, replicas: 1 })
  const { topicId } = topic
  const groupId = await createShareGroup(cluster, topic)
  return { topicId, session: await openShareSession(cluster.ports[0], { groupId, topicId, partitions: [0] }) }
}

/**
 * Creates a group with one member that receives records one at a time. The `during` function returns the latency of
 * each record in milliseconds.
 */
async function promptQueue(cluster, producer) {
  const { session, topicId } = await newQueue(cluster)
  const request = requestOf(topicId, 0, 1)
  const during = async (over) => {
    const latencies = []
    do {
      const startMs = performance.now()
      await Promise.all([takeOne(session), sendProduce(producer, request)])
      latencies.push(performance.now() - startMs)
    } while (!over())
    return latencies
  }
  return { during, close: session.close }
}

/** The delivery times are distinct, unordered and at least an hour away. One final record is due immediately. */
async function writeDelayed(producer, topicId) {
  const timestamp = Date.now()
  const delayed = () => {
    const dueMs = timestamp + Math.round(HOUR_MS * (1 + Math.random()))
    const headers = [{ key: 'deliver-at', value: Buffer.from(String(dueMs)) }]
    return { key: null, value: Buffer.alloc(100), timestamp, headers }
  }
  for (let sent = 0; sent < DELAYED; sent += RECORDS_PER_BATCH) {
    const records = buildRecordBatch({ records: Array.from({ length: RECORDS_PER_BATCH }, delayed) })
    await sendProduce(producer, encodeProduce(topicId, [{ index: 0, records }]))
  }
  await sendProduce(producer, requestOf(topicId, 0, 1))
}

async function takeOne(session) {
  let acquired = 0
  while (acquired === 0) acquired = await session.fetch()
  if (acquired > 1) throw new Error(`${acquired} records were delivered, but only one is due`)
}

function timeOf(seconds) {
  const endMs = performance.now() + seconds * 1000
  return () => performance.now() >= endMs
}

const p99 = (latencies) => rounded(latencies.toSorted((a, b) => a - b)[Math.floor(latencies.length * 0.99)])
