// `npm run bench -- link` copies a topic from one Apache Kafka broker to one Gregor broker, once with a link and once
// with MirrorMaker 2. It prints the tables for docs/reference/performance.md, and needs the tools of the interop suite:
//   eval "$(scripts/install/interop.sh)"
//   npm run bench -- link [--routes near,far,tuned] [--only link,mirrorMaker,recovery] [--seconds 10] [--profile DIRECTORY]
// The routes are:
//   near   no delay
//   far    a round trip of 80 ms, and the 200 KiB that Linux allots for Kafka's default socket.send.buffer.bytes
//   tuned  a round trip of 80 ms, and the 4 MiB that Linux allows with socket.send.buffer.bytes=-1
import { setTimeout as pause } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { ListOffsetsApi } from '../../../packages/shared/protocol/dist/messages/list-offsets.js'
import { fastNode } from '../../fast-node.mjs'
import { batchOf } from '../batches.mjs'
import { startCluster } from '../cluster.mjs'
import { withConnection } from '../connection.mjs'
import { eventually } from '../eventually.mjs'
import { systems } from '../kafka/systems.mjs'
import { machine } from '../machine.mjs'
import { rounded } from '../measured.mjs'
import { openPacedProducers } from '../paced.mjs'
import { freePorts } from '../ports.mjs'
import { produceLoop } from '../produce.mjs'
import { createTopic } from '../topics.mjs'
import { copiers, installMirrorMaker } from './copiers.mjs'
import { startDistance } from './distance.mjs'

const RECORD_BYTES = 500
const BACKLOG_RECORDS = 4_000_000
const RATE = 20_000
/**
 * The JIT compilers need to warm up, so the measurement begins after this time or after this fraction of the backlog.
 */
const WARM_UP = { ms: 10_000, part: 0.25 }
const routes = {
  near: undefined,
  far: { roundTripMs: 80, windowBytes: 200 << 10 },
  tuned: { roundTripMs: 80, windowBytes: 4 << 20 }
}

const { values } = parseArgs({
  options: {
    routes: { type: 'string', default: Object.keys(routes).join() },
    only: { type: 'string', default: 'link,mirrorMaker,recovery' },
    seconds: { type: 'string', default: '10' },
    profile: { type: 'string' }
  }
})
const [wantedRoutes, wanted, seconds] = [values.routes.split(','), values.only.split(','), Number(values.seconds)]
const unknown = [
  ...wantedRoutes.filter((name) => !(name in routes)),
  ...wanted.filter((name) => name !== 'recovery' && !(name in copiers))
]
if (unknown.length > 0) throw new Error(`unknown name ${unknown.join(', ')}; see scripts/bench/link/main.mjs`)
if (wanted.includes('mirrorMaker')) await installMirrorMaker()

const [farPort, proxyPort] = await freePorts(2)
const currentRoute = {}
await startDistance(proxyPort, farPort, currentRoute)
const source = await systems.kafka(
  ({ kafkaPort, rpcPort }) => ({
    listeners: `PLAINTEXT://127.0.0.1:${kafkaPort},FAR://127.0.0.1:${farPort},CONTROLLER://127.0.0.1:${rpcPort}`,
    'advertised.listeners': `PLAINTEXT://127.0.0.1:${kafkaPort},FAR://127.0.0.1:${proxyPort}`,
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,FAR:PLAINTEXT,CONTROLLER:PLAINTEXT'
  }),
  1
)
try {
  await eventually(() => createTopic(source, { name: 'ready', replicas: 1 }))
  const wantedCopiers = wanted.filter((name) => name in copiers)
  if (wantedCopiers.length > 0) {
    const backlog = await writeBacklog()
    printRow('route', 'copier', 'records per second', 'CPU time, µs per record', 'memory, MB')
    for (const route of wantedRoutes)
      for (const name of wantedCopiers)
        printRow(route, name, ...(await copying(name, route, backlog, (...args) => measureCopy(backlog, ...args))))
  }
  if (wanted.includes('recovery')) {
    printRow(
      'route',
      `recovery point at ${RATE} records per second: median, ms`,
      'highest, ms',
      'CPU time, % of a core'
    )
    for (const route of wantedRoutes) {
      const topic = await createTopic(source, { name: `live-${route}`, replicas: 1 })
      printRow(route, ...(await copying('link', route, topic, (target) => measureRecoveryPoint(topic, target))))
    }
  }
  console.log(JSON.stringify(machine()))
} finally {
  await source.discard()
}
process.exit(0)

function printRow(...cells) {
  console.log(
    `| ${cells.map((cell) => (typeof cell === 'number' ? rounded(cell).toLocaleString('en') : cell)).join(' | ')} |`
  )
}

async function writeBacklog() {
  const topic = await createTopic(source, { name: 'backlog', replicas: 1 })
  const { records, count } = batchOf(RECORD_BYTES)
  let written = 0
  const loop = produceLoop(topic, records, { onAcknowledged: (batches) => (written += batches * count) })
  const [[port, partitions]] = topic.byLeader
  await withConnection(port, (connection) => loop(connection, partitions, () => written >= BACKLOG_RECORDS))
  return { ...topic, records: written }
}

/** Runs `measure` while a copier copies the topic into a new broker. */
async function copying(name, route, topic, measure) {
  Object.assign(currentRoute, routes[route])
  const target = await startCluster({ brokers: 1, node: fastNode(), profileDirectory: values.profile })
  let copier
  try {
    copier = await copiers[name](target, { topic, sourcePort: route === 'near' ? source.ports[0] : proxyPort })
    return await measure(target, copier)
  } finally {
    await copier?.stop()
    await target.stop()
  }
}

function measureCopy(topic, target, copier) {
  return withConnection(target.ports[0], async (connection) => {
    let memoryMb = 0
    const sample = async () => {
      const partitions = Array.from({ length: topic.partitions }, (_, partitionIndex) => ({
        partitionIndex,
        timestamp: -1
      }))
      const request = { replicaId: -1, isolationLevel: 0, topics: [{ name: topic.name, partitions }] }
      const { topics } = await connection.request(ListOffsetsApi, 7, request)
      const records = topics[0].partitions.reduce((sum, { offset }) => sum + Math.max(0, offset), 0)
      const usage = await copier.usage()
      memoryMb = Math.max(memoryMb, usage.memoryMb)
      return { records, cpuSeconds: usage.cpuSeconds, atMs: performance.now() }
    }
    const sampleUntil = async (records, durationMs) => {
      for (const endMs = performance.now() + durationMs; ; await pause(100)) {
        const last = await sample()
        if (last.records >= records || last.atMs >= endMs) return last
      }
    }
    if ((await sampleUntil(1, 120_000)).records === 0) throw new Error('no record was copied within two minutes')
    const first = await sampleUntil(topic.records * WARM_UP.part, WARM_UP.ms)
    const last = await sampleUntil(topic.records, seconds * 1000)
    const records = last.records - first.records
    return [
      (records * 1000) / (last.atMs - first.atMs),
      ((last.cpuSeconds - first.cpuSeconds) * 1e6) / records,
      memoryMb
    ]
  })
}

async function measureRecoveryPoint(topic, target) {
  const recoveryPointMs = async () => {
    const text = await (await fetch(`http://127.0.0.1:${target.adminPorts[0]}/metrics`)).text()
    return Number(/^gregor_link_recovery_point_seconds\S* (\S+)$/m.exec(text)?.[1]) * 1000
  }
  const producers = await openPacedProducers(topic, { clients: 1, recordBytes: RECORD_BYTES })
  await eventually(async () => (await recoveryPointMs()) > 0)
  await producers.write(RATE * 5, RATE)
  const [samples, cpuBefore] = [[], await target.cpuSeconds()]
  const writing = producers.write(RATE * seconds, RATE)
  // A random interval keeps the samples from falling into step with the fetches.
  for (
    const endMs = performance.now() + seconds * 1000;
    performance.now() < endMs;
    await pause(100 + Math.random() * 100)
  )
    samples.push(await recoveryPointMs())
  await writing
  producers.close()
  samples.sort((left, right) => left - right)
  return [samples[samples.length >> 1], samples.at(-1), (((await target.cpuSeconds()) - cpuBefore) * 100) / seconds]
}
