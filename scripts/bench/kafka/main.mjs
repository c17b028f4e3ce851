// `npm run bench -- kafka`: runs three Apache Kafka brokers and three Gregor brokers alternately on this machine, with
// the same settings and clients. It prints the table in docs/reference/performance.md, and needs the same tools as the
// interop suite:
//   eval "$(scripts/install/interop.sh)"
//   npm run bench -- kafka [--rounds 5] [--only start,failover,produce100,produce1k,consume,rate,ack,share]
import { parseArgs } from 'node:util'
import { useKafka44 } from './clients.mjs'
import { lifeOfCluster, loads, shareLoad, warmUp, warmUpShare } from './scenarios.mjs'
import { systems } from './systems.mjs'
import { Table } from './table.mjs'
import { machine } from '../machine.mjs'

const all = ['start', 'failover', ...Object.keys(loads), 'share']
const { values } = parseArgs({
  options: { rounds: { type: 'string', default: '5' }, only: { type: 'string', default: all.join() } }
})
const wanted = values.only.split(',')
const unknown = wanted.filter((name) => !all.includes(name))
if (unknown.length > 0) throw new Error(`unknown scenario ${unknown.join(', ')}; valid scenarios are ${all.join(', ')}`)

const table = new Table()
const wantedLoads = wanted.flatMap((name) => loads[name] ?? [])
if (wantedLoads.length > 0) await measureLoads()
if (wanted.includes('start') || wanted.includes('failover')) {
  await inRounds(async (order) => {
    for (const name of order) table.add(name, await lifeOfCluster(systems[name], wanted.includes('failover')))
  })
}
if (wanted.includes('share')) await measureShareGroups()
console.log(`${table.text()}\n\n${JSON.stringify(machine())}`)

function measureLoads() {
  return withClusters(Object.keys(systems), async (clusters) => {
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

function measureShareGroups() {
  useKafka44()
  return withClusters(['kafka', 'gregor'], async (clusters) => {
    await warmUpShare(clusters)
    await inRounds(async (order) => {
      for (const name of order) table.add(name, await shareLoad.measure(clusters[name]))
    })
  })
}

/** The clusters keep running, so that their JIT compilers stay warm. Only one is under load at a time. */
async function withClusters(names, measure) {
  const clusters = {}
  try {
    for (const name of names) clusters[name] = await systems[name]()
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
