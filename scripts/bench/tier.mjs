import { execFileSync } from 'node:child_process'
import { setTimeout as pause } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { IncrementalAlterConfigsApi } from '../../packages/shared/protocol/dist/messages/incremental-alter-configs.js'
import { ListOffsetsApi } from '../../packages/shared/protocol/dist/messages/list-offsets.js'
import { startSeaweed } from '../tools/seaweedfs.mjs'
import { batchOf } from './batches.mjs'
import { startCluster } from './cluster.mjs'
import { openConnection } from './connection.mjs'
import { readAll } from './consume.mjs'
import { eventually } from './eventually.mjs'
import { rounded } from './measured.mjs'
import { freePorts } from './ports.mjs'
import { encodeProduce, sendProduce } from './produce.mjs'
import { createTopic } from './topics.mjs'

const SEGMENT_BYTES = 128 * 2 ** 20
const UPLOAD_BYTES_PER_SECOND = 20e6
/** This many polls take about as long as the uploads. */
const IDLE_LOOKS = 30
const FULL_CACHE_BYTES = 96 * 2 ** 20
const brokers = { resourceType: 4, resourceName: '' }
/** The special timestamp values that ListOffsets accepts. */
const specs = { localStart: -4, lastTiered: -5 }

/**
 * Runs one broker and SeaweedFS on this machine. Measures the CPU time and memory that the broker needs for uploads.
 * Also measures how fast one consumer reads sequentially from disk and from the bucket.
 */
export async function runTier({ profileDirectory }) {
  execFileSync(fileURLToPath(new URL('../install/seaweedfs.sh', import.meta.url)), { stdio: 'inherit' })
  const store = await startSeaweed(freePorts)
  const lines = []
  const cluster = await startCluster({
    brokers: 1,
    profileDirectory,
    imports: ['live-bytes.mjs', ...(profileDirectory === undefined ? [] : ['profile.mjs'])],
    onLine: (_, line) => lines.push(line),
    settings: {
      ...store.settings,
      'remote.log.manager.task.interval.ms': '1000',
      'remote.log.manager.copy.max.bytes.per.second': String(UPLOAD_BYTES_PER_SECOND),
      'log.retention.check.interval.ms': '1000'
    }
  })
  const connection = await openConnection(cluster.ports[0])
  try {
    const small = await filled(cluster, connection, 'small', 1)
    const large = await filled(cluster, connection, 'large', 3)
    await large.read()
    const local = await large.read()
    const uploadBytes = await memoryOfUpload(small, () => liveBytes(cluster, lines))
    const idle = await spent(cluster, async () => {
      for (let look = 0; look < IDLE_LOOKS; look++) await isUploaded(large)
    })
    const busy = await spent(cluster, () => upload(large))
    const uploadCpuSeconds = busy.cpuSeconds - (idle.cpuSeconds / idle.seconds) * busy.seconds
    const cold = await readCold(small).then(() => readCold(large))
    const cached = await large.read()
    await setConfig(connection, brokers, 'remote.log.index.file.cache.total.size.bytes', String(FULL_CACHE_BYTES))
    // A sequential read gets no cache hits if the cache is smaller than the partition.
    const coldWhenFull = await large.read()
    return {
      'uploads, MB a second': rounded(large.bytes / busy.seconds / 1e6),
      'uploads at 20 MB/s, % of a core': rounded((100 * uploadCpuSeconds * UPLOAD_BYTES_PER_SECOND) / large.bytes),
      'the broker without uploads, % of a core': rounded((100 * idle.cpuSeconds) / idle.seconds),
      'memory of an upload, MB': rounded(uploadBytes / 1e6),
      'reads from the disk, MB a second': rounded(local / 1e6),
      'reads from the bucket, MB a second': rounded(cold / 1e6),
      'reads from the cache of the bucket, MB a second': rounded(cached / 1e6),
      'from the bucket, times the speed from the disk': rounded(cold / local),
      'the same when the cache is full': rounded(coldWhenFull / local)
    }
  } finally {
    connection.close()
    await cluster.stop()
    await store.dispose()
  }
}

/** Creates a partition with `segments` closed segments that are not uploaded yet. */
async function filled(cluster, connection, name, segments) {
  const configs = {
    'remote.storage.enable': 'true',
    'remote.log.copy.disable': 'true',
    'retention.ms': '-1',
    'segment.bytes': String(SEGMENT_BYTES)
  }
  const { topicId } = await createTopic(cluster, { name, partitions: 1, replicas: 1, configs })
  const { records, count } = batchOf(1024, 256 * 1024)
  const request = [Buffer.concat(encodeProduce(topicId, [{ index: 0, records }]))]
  const batches = segments * Math.floor(SEGMENT_BYTES / records.length)
  for (let batch = 0; batch <= batches; batch++) await sendProduce(connection, request)
  const bytes = batches * records.length
  return {
    bytes,
    closedEnd: batches * count,
    set: (key, value) => setConfig(connection, { resourceType: 2, resourceName: name }, key, value),
    offset: (which) => offsetOf(connection, name, specs[which]),
    /** Returns the read speed in bytes per second. */
    read: async () => {
      const startMs = performance.now()
      await readAll(connection, { topicId, partitions: [0] })
      return (1000 * bytes) / (performance.now() - startMs)
    }
  }
}

async function upload(topic, meanwhile = async () => {}) {
  await topic.set('remote.log.copy.disable', 'false')
  await eventually(async () => {
    await meanwhile()
    return isUploaded(topic)
  })
}

/** Poll infrequently, because polling also costs the broker CPU time. The baseline broker is polled just as often. */
async function isUploaded(topic) {
  await pause(500)
  return (await topic.offset('lastTiered')) === topic.closedEnd - 1
}

async function memoryOfUpload(topic, measure) {
  const before = await measure()
  let most = before
  await upload(topic, async () => void (most = Math.max(most, await measure())))
  return most - before
}

async function spent(cluster, work) {
  const [startMs, cpuBefore] = [performance.now(), await cluster.cpuSeconds()]
  await work()
  return { seconds: (performance.now() - startMs) / 1000, cpuSeconds: (await cluster.cpuSeconds()) - cpuBefore }
}

async function readCold(topic) {
  await topic.set('local.retention.bytes', '1')
  await eventually(async () => (await topic.offset('localStart')) === topic.closedEnd)
  return topic.read()
}

/** Returns the size of the broker's live objects and buffers. */
async function liveBytes(cluster, lines) {
  lines.length = 0
  cluster.signal(1, 'SIGUSR2')
  const find = () => /live bytes: (\d+)/.exec(lines.join('\n'))
  await eventually(find)
  return Number(find()[1])
}

async function setConfig(connection, resource, name, value) {
  const resources = [{ ...resource, configs: [{ name, configOperation: 0, value }] }]
  const { responses } = await connection.request(IncrementalAlterConfigsApi, 1, { resources, validateOnly: false })
  if (responses[0].errorCode !== 0) throw new Error(`${name} was rejected: ${responses[0].errorMessage}`)
}

async function offsetOf(connection, name, timestamp) {
  const topics = [{ name, partitions: [{ partitionIndex: 0, timestamp }] }]
  const response = await connection.request(ListOffsetsApi, 9, { replicaId: -1, isolationLevel: 0, topics })
  return response.topics[0].partitions[0].offset
}
