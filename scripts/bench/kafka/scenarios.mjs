import { setTimeout as pause } from 'node:timers/promises'
import { eventually } from '../eventually.mjs'
import { writeOne } from '../first-record.mjs'
import { costOf } from '../measured.mjs'
import { createShareGroup } from '../share-group.mjs'
import { createTopic } from '../topics.mjs'
import { consume, oneInFlight, produce, shareConsume } from './clients.mjs'

const IDLE_MS = 5000
const small = { topic: 'small', records: 1_000_000, recordBytes: 100 }
const large = { topic: 'large', records: 100_000, recordBytes: 1024 }
const steady = { topic: 'steady', records: 300_000, recordBytes: 100, rate: 20_000 }
const single = { topic: 'single', records: 2000 }
/** The data that `warmUp` writes and the consumers read. */
const stored = { ...small, records: 3_000_000 }
const jobs = { ...small, topic: 'jobs', partitions: 64, members: 4 }

/**
 * Each `measure` function returns its metrics, keyed by name. It receives the result of the `ceiling` function, which
 * runs against no-op brokers.
 */
export const loads = {
  produce100: fullSpeed('100 B', small),
  produce1k: fullSpeed('1 KiB', large),
  consume: {
    measure: async (cluster) => {
      const { perSecond, cpuMicros } = await withCost(consume, cluster, stored)
      return { 'read 100 B: records per second': perSecond, 'read 100 B: CPU time, µs per record': cpuMicros }
    }
  },
  rate: {
    measure: async (cluster) => {
      const { p99Ms, cpuMicros } = await withCost(produce, cluster, steady)
      return { '20,000 per second: CPU time, µs per record': cpuMicros, '20,000 per second: p99, ms': p99Ms }
    }
  },
  ack: {
    measure: async (cluster) => {
      const { p50Micros, p99Micros } = await oneInFlight(cluster, single)
      return { 'one record in flight: p50, µs': p50Micros, 'one record in flight: p99, µs': p99Micros }
    }
  }
}

/** In each run, a new share group reads 64 partitions. */
export const shareLoad = {
  measure: async (cluster) => {
    const group = await createShareGroup(cluster, { name: jobs.topic, partitions: jobs.partitions })
    const { perSecond, cpuMicros } = await withCost(shareConsume, cluster, { ...jobs, group })
    return {
      'share group, Kafka 4.4: records per second': perSecond,
      'share group, Kafka 4.4: CPU time, µs per record': cpuMicros
    }
  }
}

function fullSpeed(size, load) {
  return {
    ceiling: (cluster) => produce(cluster, load),
    measure: async (cluster, most) => {
      const { perSecond, cpuMicros } = await withCost(produce, cluster, load)
      return {
        [`write ${size}: records per second`]: perSecond,
        [`write ${size}: share of the ceiling`]: perSecond / most.perSecond,
        [`write ${size}: CPU time, µs per record`]: cpuMicros
      }
    }
  }
}

async function withCost(client, cluster, load) {
  let result
  const { cpuMicrosPerRecord } = await costOf(cluster, async () => (result = await client(cluster, load)).records)
  return { ...result, cpuMicros: cpuMicrosPerRecord }
}

/** Creates the topics and warms up the JIT compilers of both systems. */
export async function warmUp({ kafka, gregor }, wanted) {
  for (const cluster of [kafka, gregor]) {
    for (const { topic } of [small, large, steady, single])
      await eventually(() => createTopic(cluster, { name: topic }))
    await produce(cluster, stored)
    // The first consumer triggers the creation of the offsets topic.
    if (wanted.includes(loads.consume)) await consume(cluster, small)
  }
}

/** Like `warmUp`, but for `shareLoad`. */
export async function warmUpShare({ kafka, gregor }) {
  for (const cluster of [kafka, gregor]) {
    await eventually(() => createTopic(cluster, { name: jobs.topic, partitions: jobs.partitions }))
    await produce(cluster, jobs)
    await shareLoad.measure(cluster)
  }
}

/**
 * Measures a new cluster's startup time and its memory usage when idle. If `failover` is set, also kills a leader and
 * measures how long writes are paused.
 */
export async function lifeOfCluster(start, failover) {
  const cluster = await start()
  try {
    let topic
    await eventually(async () => (topic = await createTopic(cluster, { name: 'first', partitions: 1 })))
    const written = () => eventually(() => writeOne(cluster.ports, topic))
    await written()
    const figures = { 'start to the first acknowledged record, s': (performance.now() - cluster.startMs) / 1000 }
    await pause(IDLE_MS)
    figures['memory of an idle broker, MB'] = await cluster.memoryMb()
    if (!failover) return figures
    const leader = 1 + cluster.ports.findIndex((port) => topic.byLeader.get(port)?.length > 0)
    const killMs = performance.now()
    await cluster.endOne(leader, 'SIGKILL')
    await written()
    return { ...figures, 'pause of writes when the leader is killed, ms': performance.now() - killMs }
  } finally {
    await cluster.discard()
  }
}
