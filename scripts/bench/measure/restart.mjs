// Measures how soon a cluster accepts writes after all its brokers were down: `node scripts/bench/measure/restart.mjs`.
// Each round uses a new cluster. It measures four cases: the first start, a restart after SIGTERM, a restart after
// SIGKILL, and a restart after SIGKILL in which one broker stays down. Timing starts when the processes are launched
// and stops when an acks=all write succeeds.
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { layOutCluster, startLocalCluster } from '../../../packages/apps/server/dist/index.js'
import { eventually } from '../eventually.mjs'
import { writeOne } from '../first-record.mjs'
import { freePorts } from '../ports.mjs'
import { createTopic } from '../topics.mjs'

const { values: options } = parseArgs({
  options: {
    rounds: { type: 'string', default: '5' },
    partitions: { type: 'string', default: '6' },
    verbose: { type: 'boolean', default: false }
  }
})
const host = '127.0.0.1'
const count = 3
const lines = []
const measured = new Map()

for (let round = 1; round <= Number(options.rounds); round++) await measureRound()
for (const [what, times] of measured) {
  const [all, sinceOpen] = [times.map((each) => each.all), times.map((each) => each.sinceOpen)].map(median)
  console.log(`${what.padEnd(30)} ${all.padEnd(24)} of these after two brokers had opened their logs: ${sinceOpen}`)
}

async function measureRound() {
  const folder = await mkdtemp(join(tmpdir(), 'gregor-restart-'))
  const given = await freePorts(count * 3)
  const layout = layOutCluster({ host, folder, count, ports: { kafka: 0, rpc: 0, admin: 0 } })
  const brokers = layout.brokers.map((broker, index) => ({
    ...broker,
    kafkaPort: given[index],
    rpcPort: given[count + index],
    adminPort: given[2 * count + index]
  }))
  const ports = brokers.map(({ kafkaPort }) => kafkaPort)
  const onLine = (broker, line) => lines.push({ broker, line, atMs: performance.now() })
  const topic = { name: 'written' }
  lines.length = 0
  const startMs = performance.now()
  const cluster = await startLocalCluster({ layout: { ...layout, brokers }, onLine })
  try {
    await eventually(async () => {
      const created = await createTopic({ ports }, { name: topic.name, partitions: Number(options.partitions) })
      topic.topicId = created.topicId
      return true
    })
    await eventually(() => writeOne(ports, topic))
    note('first start', startMs)
    for (const { what, signal, started } of [
      { what: 'after SIGTERM', signal: 'SIGTERM', started: brokers },
      { what: 'after kill -9', signal: 'SIGKILL', started: brokers },
      { what: 'after kill -9, one stays away', signal: 'SIGKILL', started: brokers.slice(1) }
    ]) {
      await cluster.ready(60_000)
      await Promise.all(brokers.map(({ id }) => end(cluster.process(id), signal)))
      lines.length = 0
      const againMs = performance.now()
      await Promise.all(started.map(({ id }) => cluster.start(id)))
      await eventually(() =>
        writeOne(
          started.map(({ kafkaPort }) => kafkaPort),
          topic
        )
      )
      note(what, againMs)
    }
  } finally {
    await cluster.stop(20_000)
    await rm(folder, { recursive: true, force: true })
  }
}

async function end(process, signal) {
  process.signal(signal)
  await process.ended
}

/**
 * Records the time since `startMs`, and the time since a majority of the brokers opened their logs. The second figure
 * excludes process startup, so it is less noisy on a busy machine.
 */
function note(what, startMs) {
  const endMs = performance.now()
  const opened = lines.filter(({ line }) => line.includes('waiting for the quorum'))
  const openMs = opened[1]?.atMs ?? startMs
  const times = { all: endMs - startMs, sinceOpen: endMs - openMs }
  measured.set(what, [...(measured.get(what) ?? []), times])
  if (!options.verbose) return
  console.log(
    `${what}: ${Math.round(times.all)} ms, ${Math.round(times.sinceOpen)} ms after two brokers had opened their logs`
  )
  for (const { broker, line, atMs } of lines) {
    const { time: _time, node: _node, level: _level, msg, ...fields } = JSON.parse(line)
    console.log(`  ${Math.round(atMs - openMs)} ms, broker ${broker}: ${msg} ${JSON.stringify(fields)}`)
  }
}

function median(values) {
  const sorted = values.map(Math.round).toSorted((one, other) => one - other)
  return `${sorted[sorted.length >> 1]} ms (${sorted[0]} to ${sorted.at(-1)})`
}
