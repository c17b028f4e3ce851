// `npm run bench -- soak [--minutes 30]`: runs three brokers under a steady mixed load, and reports how their resident
// memory grows. It exits with an error if a request fails, or if a consumer finds a damaged batch or a missing record.
// The load uses about half a core and less than 3 GB of disk space. The brokers inherit the environment.
import { setTimeout as pause } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { fastNode } from '../../fast-node.mjs'
import { startCluster } from '../cluster.mjs'
import { eventually } from '../eventually.mjs'
import { median } from '../moved.mjs'
import { createTopic, promptDeletion } from '../topics.mjs'
import { abandonFetches, fillCaches, readBacklog, tail, writeLarge, writeSmall } from './clients.mjs'

const WARM_UP_SECONDS_MAX = 300

const { values } = parseArgs({ options: { minutes: { type: 'string', default: '30' } } })
const seconds = Math.round(Number(values.minutes) * 60)
if (!(seconds >= 4)) throw new Error('--minutes must be a number, and at least 0.1')

// A deleted segment must be kept until the slowest reader has received its response. The clients do not follow a change
// of leader, so the balancer must not move partitions.
const settings = { ...promptDeletion, 'log.segment.delete.delay.ms': '10000', 'gregor.balance.enable': 'false' }
// These lines show the cause if a run fails.
const onLine = (_broker, line) => {
  if (/"level":[4-6]0,|is fenced/.test(line)) console.error(line)
}
const cluster = await startCluster({ node: fastNode(), settings, onLine })
const retention = (segmentMib, retentionMib) => ({
  'segment.bytes': String(segmentMib << 20),
  'retention.bytes': String(retentionMib << 20)
})
const large = await createTopic(cluster, { name: 'large', configs: retention(16, 64) })
const small = await createTopic(cluster, { name: 'small', partitions: 60, configs: retention(1, 1) })

const progress = { writing: true, reading: true, written: 0, tailed: 0 }
const readers = Promise.all([
  tail(large, progress),
  tail(small, progress),
  readBacklog(large, progress, { fetchBytes: 1 << 20, intervalMs: 150 }),
  // A response of this size does not fit in the socket buffers, so the broker must hold it until the client reads it.
  readBacklog(large, progress, { fetchBytes: 16 << 20, intervalMs: 3000, readsLate: true }),
  abandonFetches(large, progress)
])
// If a client fails, the unhandled rejection terminates this process and its brokers.
await fillCaches(small, progress)
const writers = Promise.all([writeLarge(large, progress), writeSmall(small, progress)])

const samples = await sampleMemory()
progress.writing = false
await writers
await eventually(() => {
  if (progress.tailed === progress.written) return true
  throw new Error(`${progress.written} records were acknowledged, but the tailing consumers read ${progress.tailed}`)
})
progress.reading = false
await readers
await cluster.stop()
reportGrowth(samples.slice(Math.min(WARM_UP_SECONDS_MAX, Math.floor(seconds / 4))))
console.log(
  `All ${progress.written.toLocaleString('en')} records were read back with valid CRCs and contiguous offsets.`
)

/** Samples the brokers' RSS every second and returns the samples. Prints the RSS once a minute. */
async function sampleMemory() {
  const cpuSeconds = async () => {
    const { user, system } = process.cpuUsage()
    return (await cluster.cpuSeconds()) + (user + system) / 1e6
  }
  const taken = []
  const startMs = performance.now()
  let last = { second: 0, cpu: await cpuSeconds() }
  for (let second = 1; second <= seconds; second++) {
    await pause(Math.max(0, startMs + second * 1000 - performance.now()))
    taken.push(await cluster.memoryMbEach())
    if (second % 60 !== 0 && second !== seconds) continue
    const cpu = await cpuSeconds()
    const cores = ((cpu - last.cpu) / (second - last.second)).toFixed(2)
    const rss = taken.at(-1).map(Math.round).join(', ')
    console.log(`minute ${(second / 60).toFixed(1)}: RSS ${rss} MB; brokers and clients use ${cores} cores`)
    last = { second, cpu }
  }
  return taken
}

function reportGrowth(warm) {
  const third = Math.floor(warm.length / 3)
  console.log('Median RSS in the first and last third of the run, excluding the warm-up:')
  for (const index of cluster.ports.keys()) {
    const [first, last] = [warm.slice(0, third), warm.slice(-third)].map((part) => median(part.map((mb) => mb[index])))
    const growth = (100 * (last / first - 1)).toFixed(1)
    console.log(`  broker ${index + 1}: ${first.toFixed(0)} MB, then ${last.toFixed(0)} MB (growth ${growth}%)`)
  }
}
