// In these scenarios, the client neither encodes nor decodes records, so the brokers use most of the CPU time. Topics
// have three replicas. Producers use acks=all without idempotence.
import { statfs } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { setTimeout as pause } from 'node:timers/promises'
import { batchOf, batchOfCount } from '../batches.mjs'
import { openFetchConnection, withConnection } from '../connection.mjs'
import { readAll } from '../consume.mjs'
import { eventually } from '../eventually.mjs'
import { waitForIdleDisk } from '../idle-disk.mjs'
import { costOf } from '../measured.mjs'
import { openPacedProducers } from '../paced.mjs'
import { encodeProduce, produceLoop, sendProduce } from '../produce.mjs'
import { createTopic, deleteTopic, isInSync, leadersOf } from '../topics.mjs'

const LARGE_BATCH_BYTES = 256 << 10
const FETCH_RESPONSE_BYTES_MAX = 2 << 20
const WINDOW_SECONDS = 10
const SEGMENT_BYTES = 1 << 30
/** Six partitions with three replicas each share one disk. */
const LOGS = 18
/** How long a broker takes to remove a deleted topic's files when it uses the `promptDeletion` configs. */
const DELETION_MS = 2000

/**
 * `run(cluster, topic, scale)` returns metrics by name. The other fields are optional:
 * - `topic`: returns options for `createTopic`.
 * - `fill`: writes the data that each run will read.
 * - `fillsDisk`: if true, the topic is deleted after every run. Otherwise all runs share one topic.
 * - `warmUpScale`: the size of the warm-up relative to a run.
 */
export const lightLoads = {
  batch16k: fullSpeed({ records: 3_000_000, recordBytes: 100, batchBytes: 16 << 10 }),
  batch256k: fullSpeed({ records: 6_000_000, recordBytes: 100, batchBytes: LARGE_BATCH_BYTES }),
  backlog: backlog({ records: 6_000_000, passes: 5 }),
  bulk1k: fullSpeed({ records: 300_000, recordBytes: 1024, batchBytes: 1_000_000 }),
  trickle: paced({ records: 1500, recordBytes: 100, rate: 300, clients: 3, partitions: 6 }),
  services: paced({ records: 12_000, recordBytes: 500, rate: 2000, clients: 50, partitions: 24 }),
  wide: paced({ records: 60_000, recordBytes: 500, rate: 10_000, clients: 4, partitions: 300 }),
  minute: sustained({ seconds: 60 })
}

/** Runs one scenario repeatedly on one cluster. */
export class LightRuns {
  #cluster
  #name
  #load
  #scale
  #topic
  #topicsCreated = 0

  constructor(cluster, name, scale) {
    this.#cluster = cluster
    this.#name = name
    this.#load = lightLoads[name]
    this.#scale = scale
  }

  async warmUp() {
    await this.measure(this.#scale * (this.#load.warmUpScale ?? 1))
  }

  async measure(scale = this.#scale) {
    this.#topic ??= await this.#createTopic()
    await waitForIdleDisk()
    const metrics = await this.#load.run(this.#cluster, this.#topic, scale)
    metrics['memory of a broker, MB'] = await this.#cluster.memoryMb()
    if (this.#load.fillsDisk) await this.deleteTopic()
    return Object.fromEntries(Object.entries(metrics).map(([metric, value]) => [`${this.#name}: ${metric}`, value]))
  }

  async deleteTopic() {
    if (this.#topic === undefined) return
    await deleteTopic(this.#cluster, this.#topic)
    this.#topic = undefined
    await pause(DELETION_MS)
  }

  async #createTopic() {
    const name = `${this.#name}-${++this.#topicsCreated}`
    const topic = await createTopic(this.#cluster, { name, ...(await this.#load.topic?.()) })
    // An acknowledged write to each partition proves that its followers have started to replicate.
    const records = batchOfCount(100, 1)
    await onEachLeader(topic, (connection, partitions) => {
      const partitionData = partitions.map((index) => ({ index, records }))
      return sendProduce(connection, encodeProduce(topic.topicId, partitionData))
    })
    await this.#load.fill?.(topic, this.#scale)
    return topic
  }
}

/**
 * Waits until all three brokers have in-sync replicas, so that the leaders of any topics created later are evenly
 * distributed.
 */
export async function waitForBrokers(cluster) {
  await eventually(async () => isInSync(cluster, await createTopic(cluster, { name: 'ready', partitions: 1 })))
}

function fullSpeed({ records, recordBytes, batchBytes }) {
  const batch = batchOf(recordBytes, batchBytes)
  return {
    fillsDisk: true,
    run: (cluster, topic, scale) =>
      throughputOf(cluster, () => writeBatches(topic, batch, { over: (written) => written >= records * scale }))
  }
}

/** Reads each partition `passes` times, using one connection per partition. Only the batch headers are parsed. */
function backlog({ records, passes }) {
  const readPartition = async ({ topicId }, { port, partition }) => {
    const connection = await openFetchConnection(port, FETCH_RESPONSE_BYTES_MAX)
    let read = 0
    for (let pass = 0; pass < passes; pass++) read += await readAll(connection, { topicId, partitions: [partition] })
    connection.close()
    return read
  }
  return {
    fill: (topic, scale) =>
      writeBatches(topic, batchOf(100, LARGE_BATCH_BYTES), { over: (written) => written >= records * scale }),
    run: (cluster, topic) =>
      throughputOf(cluster, async () => {
        const counts = await Promise.all(leadersOf(topic).map((leader) => readPartition(topic, leader)))
        return sum(counts)
      })
  }
}

function paced({ records, recordBytes, rate, clients, partitions }) {
  return {
    topic: () => ({ partitions }),
    run: async (cluster, topic, scale) => {
      const producers = await openPacedProducers(topic, { clients, recordBytes })
      // The first request on a connection is slower than the others, so it is not measured.
      await producers.write(clients * 10, rate)
      let latenciesMs
      const { cpuMicrosPerRecord } = await costOf(cluster, async () => {
        latenciesMs = await producers.write(Math.ceil(records * scale), rate)
        return latenciesMs.length
      })
      producers.close()
      const percentile = (part) => latenciesMs[Math.floor(latenciesMs.length * part)]
      return { 'p50, ms': percentile(0.5), 'p99, ms': percentile(0.99), 'CPU time, µs per record': cpuMicrosPerRecord }
    }
  }
}

/** Writes large batches for a fixed time. */
function sustained({ seconds }) {
  return {
    topic: async () => ({ configs: { 'retention.bytes': String(await largestRetentionBytes()) } }),
    fillsDisk: true,
    warmUpScale: 0.1,
    run: async (cluster, topic, scale) => {
      const batch = batchOf(100, LARGE_BATCH_BYTES)
      const bySecond = Array.from({ length: Math.ceil(seconds * scale) }, () => 0)
      const startMs = performance.now()
      const second = () => Math.floor((performance.now() - startMs) / 1000)
      const over = () => second() >= bySecond.length
      const onWritten = (count) => {
        const now = second()
        if (now < bySecond.length) bySecond[now] += count
      }
      const metrics = await throughputOf(cluster, () => writeBatches(topic, batch, { over, onWritten }))
      const width = Math.min(WINDOW_SECONDS, bySecond.length)
      const windows = bySecond.slice(width - 1).map((_, from) => sum(bySecond.slice(from, from + width)) / width)
      return { ...metrics, [`records per second in the slowest ${WINDOW_SECONDS} s`]: Math.min(...windows) }
    }
  }
}

/**
 * A minute of writes can fill a fast disk. Retention starts as late as possible, because deleting files slows down
 * writes, and because Kafka could otherwise delete records before it has written them to the disk.
 */
async function largestRetentionBytes() {
  await waitForIdleDisk()
  const { bavail, bsize } = await statfs(tmpdir())
  // A log grows one segment beyond its retention limit, and it keeps growing until the segment's file is deleted.
  const bytes = Math.floor((0.85 * bavail * bsize) / LOGS) - SEGMENT_BYTES
  if (bytes < SEGMENT_BYTES) throw new Error(`the minute scenario needs 46 GB of free space in ${tmpdir()}`)
  return bytes
}

/** Keeps writing the batch to all partitions until `over(recordsWritten)` is true. Returns the record count. */
async function writeBatches(topic, { records, count }, { over, onWritten }) {
  let written = 0
  const onAcknowledged = (batches) => {
    written += batches * count
    onWritten?.(batches * count)
  }
  const loop = produceLoop(topic, records, { onAcknowledged })
  await onEachLeader(topic, (connection, partitions) => loop(connection, partitions, () => over(written)))
  return written
}

function onEachLeader({ byLeader }, work) {
  const leaders = Array.from(byLeader).filter(([, partitions]) => partitions.length > 0)
  return Promise.all(leaders.map(([port, led]) => withConnection(port, (connection) => work(connection, led))))
}

async function throughputOf(cluster, work) {
  const { recordsPerSecond, cpuMicrosPerRecord } = await costOf(cluster, work)
  return { 'records per second': recordsPerSecond, 'CPU time, µs per record': cpuMicrosPerRecord }
}

const sum = (values) => values.reduce((total, value) => total + value, 0)
