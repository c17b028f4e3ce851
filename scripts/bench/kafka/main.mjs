// `npm run bench -- kafka` compares three Apache Kafka brokers with three Gregor brokers. The clusters take turns on
// this machine, with the same settings and clients. The command prints the table for docs/reference/performance.md. It
// needs the same tools as the interop suite:
//   eval "$(scripts/install/interop.sh)"
//   npm run bench -- kafka [--rounds 5] [--only NAME,…] [--scale 1]
// These scenarios use Kafka's Java tools, librdkafka or single requests:
//   start, failover, produce100, produce1k, consume, rate, ack, share
// The following scenarios use a lightweight client, so that the brokers are the bottleneck. --scale multiplies their
// record counts and durations:
//   batch16k, batch256k, backlog, bulk1k, trickle, services, wide
//   minute (runs only if --only names it; needs 46 GB of disk space)
import { parseArgs } from 'node:util'
import { useKafka44 } from './clients.mjs'
import { lightLoads, LightRuns, waitForBrokers } from './light-loads.mjs'
import { lifeOfCluster, loads, shareLoad, warmUp, warmUpShare } from './scenarios.mjs'
import { systems } from './systems.mjs'
import { Table } from './table.mjs'
import { machine } from '../machine.mjs'
import { promptDeletion } from '../topics.mjs'

const all = ['start', 'failover', ...Object.keys(loads), ...Object.keys(lightLoads), 'share']
const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '5' },
    only: { type: 'string', default: all.filter((name) => name !== 'minute').join() },
    scale: { type: 'string', default: '1' }
  }
})
const wanted = values.only.split(',')
const unknown = wanted.filter((name) => !all.includes(name))
if (unknown.length > 0) throw new Error(`unknown scenario ${unknown.join(', ')}; valid scenarios are ${all.join(', ')}`)

const table = new Table()
const wantedLoads = wanted.flatMap((name) => loads[name] ?? [])
if (wantedLoads.length > 0) await measureLoads()
const wantedLightLoads = wanted.filter((name) => name in lightLoads)
if (wantedLightLoads.length > 0) await measureLightLoads()
if (wanted.includes('start') || wanted.includes('failover')) {
  await inRounds(async (order) => {
    for (const name of order) table.add(name, await lifeOfCluster(systems[name], wanted.includes('failover')))
  })
}
if (wanted.includes('share')) await measureShareGroups()
console.log(`${table.text()}\n\n${JSON.stringify(machine())}`)

function measureLoads() {
  return withClusters(Object.keys(systems), {}, async (clusters) => {
    await warmUp(clusters, wantedLoads)
    await inRounds(async (order) => {
      for (const { measure, ceiling } of wantedLoads) {
        const most = await ceiling?.(clusters.ceiling)
        for (const name of order) table.add(name, await measure(clusters[name], most))
      }
      for (const name of order)
        table.add(name, { 'memory of a broker after load, MB': await clusters[name].memoryMb() })
    })
  })
}

function measureLightLoads() {
  return withClusters(['kafka', 'gregor'], promptDeletion, async (clusters) => {
    await Promise.all(Object.values(clusters).map(waitForBrokers))
    for (const load of wantedLightLoads) {
      console.error(`Warming up for ${load} …`)
      const runsOn = (cluster) => new LightRuns(cluster, load, Number(values.scale))
      const runs = { kafka: runsOn(clusters.kafka), gregor: runsOn(clusters.gregor) }
      for (const each of Object.values(runs)) await each.warmUp()
      await inRounds(async (order) => {
        for (const name of order) table.add(name, await runs[name].measure())
      })
      for (const each of Object.values(runs)) await each.deleteTopic()
    }
  })
}

function measureShareGroups() {
  useKafka44()
  return withClusters(['kafka', 'gregor'], {}, async (clusters) => {
    await warmUpShare(clusters)
    await inRounds(async (order) => {
      for (const name of order) table.add(name, await shareLoad.measure(clusters[name]))
    })
  })
}

/** The clusters keep running, so that their JIT compilers stay warm. Only one cluster is under load at a time. */
async function withClusters(names, settings, measure) {
  const clusters = {}
  try {
    for (const name of names) clusters[name] = await systems[name](settings)
    await measure(clusters)
  } finally {
    await Promise.all(Object.values(clusters).map((cluster) => cluster.discard()))
  }
}

/** The order alternates between rounds, because a machine's speed drifts. */
async function inRounds(measure) {
  for (let round = 1; round <= Number(values.rounds); round++) {
    console.error(`Round ${round} of ${values.rounds} …`)
    await measure(round % 2 === 1 ? ['kafka', 'gregor'] : ['gregor', 'kafka'])
  }
}
