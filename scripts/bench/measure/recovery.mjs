// Measures how long brokers with large logs take to recover from SIGKILL: `node scripts/bench/measure/recovery.mjs`. It
// fills a topic, kills all brokers while writes are in flight, and restarts them. Timing starts when the processes are
// launched. It stops once the last record of every partition has been read and a new acks=all write has succeeded.
import { setTimeout as pause } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { buildRecordBatch, lastOffsetOf } from '../../../packages/shared/protocol/dist/index.js'
import { FetchApi } from '../../../packages/shared/protocol/dist/messages/fetch.js'
import { ListOffsetsApi } from '../../../packages/shared/protocol/dist/messages/list-offsets.js'
import { startCluster } from '../cluster.mjs'
import { eventually } from '../eventually.mjs'
import { encodeProduce, sendProduce } from '../produce.mjs'
import { connectToLeader, createTopic } from '../topics.mjs'

const { values: options } = parseArgs({
  options: {
    brokers: { type: 'string', default: '1' },
    mebibytes: { type: 'string', default: '2048' },
    partitions: { type: 'string', default: '4' },
    'segment-bytes': { type: 'string', default: String(1 << 30) },
    'batch-bytes': { type: 'string', default: '1000000' },
    rounds: { type: 'string', default: '3' },
    verbose: { type: 'boolean', default: false }
  }
})
const count = Number(options.brokers)
const partitions = Number(options.partitions)

const lines = []
const onLine = (broker, line) => lines.push({ broker, line, atMs: performance.now() })
const cluster = await startCluster({ brokers: count, onLine })
const topic = { name: 'filled' }
try {
  const configs = { 'segment.bytes': options['segment-bytes'] }
  const { topicId } = await createTopic(cluster, { ...topic, partitions, replicas: count, configs })
  topic.topicId = topicId
  const { bytes, seconds } = await fill()
  console.log(`filled ${Math.round(bytes / 2 ** 20)} MiB in ${seconds.toFixed(1)} s`)
  for (let round = 1; round <= Number(options.rounds); round++) await measure(round)
} finally {
  await cluster.stop()
}

/** Uses one writer per partition, each with one batch in flight. */
async function fill() {
  const startMs = performance.now()
  const bytesEach = (Number(options.mebibytes) * 2 ** 20) / partitions
  const write = async (partition) => {
    const client = await connectToLeader(cluster.ports, topic, partition)
    let bytes = 0
    while (bytes < bytesEach) {
      const batch = batchOf(Number(options['batch-bytes']))
      await produce(client, partition, batch)
      bytes += batch.length
    }
    client.close()
    return bytes
  }
  const written = await Promise.all(Array.from({ length: partitions }, (_, partition) => write(partition)))
  return { bytes: written.reduce((sum, bytes) => sum + bytes, 0), seconds: (performance.now() - startMs) / 1000 }
}

/** Builds a batch of random 1 KB records. */
function batchOf(bytes) {
  const timestamp = Date.now()
  const value = Buffer.alloc(1000, Math.random().toString(36))
  const records = Array.from({ length: Math.max(Math.floor(bytes / 1020), 1) }, () => ({ key: null, value, timestamp }))
  return buildRecordBatch({ records })
}

async function measure(round) {
  const ends = await Promise.all(Array.from({ length: partitions }, (_, partition) => endOffset(partition)))
  const writing = keepWriting()
  await pause(500)
  await cluster.end('SIGKILL')
  await writing.stop()
  await pause(500)
  lines.length = 0
  const startMs = performance.now()
  await cluster.startAgain()
  const read = []
  const written = []
  await Promise.all(
    ends.map(async (end, partition) => {
      await eventually(() => readOffset(partition, end - 1))
      read.push(performance.now() - startMs)
      await eventually(() => writeOne(partition))
      written.push(performance.now() - startMs)
    })
  )
  const ms = (values) => Math.round(Math.max(...values))
  const cpuMs = (await cluster.cpuSecondsEach()).map((cpuSeconds) => Math.round(cpuSeconds * 1000)).join(', ')
  console.log(
    `round ${round}: every last record read after ${ms(read)} ms, written to all after ${ms(written)} ms; CPU of each broker ${cpuMs} ms`
  )
  for (const { broker, line, atMs } of lines) {
    if (options.verbose || /a while to open|torn|waiting for the quorum|registered with|serving clients/.test(line)) {
      console.log(`  ${Math.round(atMs - startMs)} ms, broker ${broker}: ${line}`)
    }
  }
}

/** Keeps writing to all partitions, so that the kill interrupts writes in flight. */
function keepWriting() {
  const life = { over: false }
  const writers = Array.from({ length: partitions }, async (_, partition) => {
    const client = await connectToLeader(cluster.ports, topic, partition).catch(() => undefined)
    if (client === undefined) return
    while (!life.over && (await produce(client, partition, batchOf(50_000)).catch(() => 0)) > 0);
    client.close()
  })
  return {
    stop: async () => {
      life.over = true
      await Promise.all(writers)
    }
  }
}

async function endOffset(partition) {
  const topics = [{ name: topic.name, partitions: [{ partitionIndex: partition, timestamp: -1 }] }]
  const client = await connectToLeader(cluster.ports, topic, partition)
  try {
    const response = await client.request(ListOffsetsApi, 7, { replicaId: -1, isolationLevel: 0, topics })
    return Number(response.topics[0].partitions[0].offset)
  } finally {
    client.close()
  }
}

async function readOffset(partition, offset) {
  const asked = [{ partition, fetchOffset: offset, partitionMaxBytes: 1 << 20 }]
  const topics = [{ topicId: topic.topicId, partitions: asked }]
  const client = await connectToLeader(cluster.ports, topic, partition)
  try {
    const response = await client.request(FetchApi, 17, { maxWaitMs: 0, minBytes: 1, maxBytes: 1 << 20, topics })
    const { errorCode, records } = response.responses[0].partitions[0]
    return errorCode === 0 && records.length > 0 && lastOffsetOf(records) >= offset
  } finally {
    client.close()
  }
}

async function writeOne(partition) {
  const client = await connectToLeader(cluster.ports, topic, partition)
  try {
    return (await produce(client, partition, batchOf(1))) === 1
  } finally {
    client.close()
  }
}

/** Returns the number of acknowledged batches, which is always one. */
function produce(client, index, records) {
  return sendProduce(client, encodeProduce(topic.topicId, [{ index, records }]))
}
