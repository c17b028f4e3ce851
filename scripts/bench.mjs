// `npm run bench`: measures the cost of startup and of the record paths. It compares the results with the stored
// baseline. Results from different or busy machines are not comparable, so the baseline says which machine it came
// from. The parts are:
//   micro     individual steps, in microseconds
//   macro     three brokers with lightweight clients: throughput, broker CPU time per record, throughput relative to
//             no-op brokers, and latency (both with one record in flight and at a steady rate)
//   tests     a gregor/testing cluster: time until ready, and memory
//   dev       `npx gregor dev`: time until a client has written a record, and memory
//   copy      producer latency before and during a full-speed reassignment
//   plan      the balancer's planner on 100,000 partitions
//   security  the CPU cost of TLS and ACLs; needs openssl
//   host      throughput of two brokers on two cores relative to one broker on one core; needs Linux
//   cores     like host, but simulates more cores than this machine has
//   console   producer p99 during a console search, and the time to list 5,000 topics
//   queue     share group throughput with and without key ordering, and the cost of 100,000 delayed records
//   tier      the CPU and memory cost of uploads, and read speed from the bucket versus disk; installs SeaweedFS
//
//   npm run bench -- [PART]… [--seconds 10] [--save] [--profile DIRECTORY]
//   --save               store the results as the baseline (scripts/bench/baseline.json)
//   --profile DIRECTORY  write broker CPU profiles for speedscope or browser developer tools (macro, queue and tier)
//
//   npm run bench -- --compare COMMIT [--pairs 5] [--limit 220]
// This form alternates between another build and this one, and reports changes that exceed the noise. It stops after
// --limit seconds. Use --compare-node FILE to compare with another Node executable.
//
// These commands have their own options, which are described in scripts/bench/NAME/main.mjs:
//   npm run bench -- kafka [--only NAME,…]  compares Gregor with Apache Kafka
//   npm run bench -- connect [--only NAME]  measures the connectors, and compares the Postgres source with Debezium
//   npm run bench -- link [--only NAME,…]   compares a link with MirrorMaker 2
//   npm run bench -- scale [--only NAME]    measures how Gregor behaves as the load and the cluster grow
//   npm run bench -- sql [--only NAME,…]    measures SQL over topics, and compares it with Flink
//   npm run bench -- streams [--rounds 3]   compares streams groups with those of Apache Kafka 4.4
//   npm run bench -- soak [--minutes 30]    runs a long mixed load, verifies the data and reports memory growth
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { machine } from './bench/machine.mjs'
import { runComparison } from './bench/compare.mjs'
import { runConsole } from './bench/console.mjs'
import { runCopy } from './bench/copy.mjs'
import { runCores } from './bench/cores.mjs'
import { runDevCluster } from './bench/dev-cluster.mjs'
import { runHost } from './bench/host.mjs'
import { runMacro } from './bench/macro.mjs'
import { runMicro } from './bench/micro.mjs'
import { runPlan } from './bench/plan.mjs'
import { runQueue } from './bench/queue.mjs'
import { runSecurity } from './bench/security.mjs'
import { runTestCluster } from './bench/test-cluster.mjs'
import { runTier } from './bench/tier.mjs'

const baselineFile = new URL('bench/baseline.json', import.meta.url)
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seconds: { type: 'string', default: '10' },
    save: { type: 'boolean', default: false },
    profile: { type: 'string' },
    compare: { type: 'string' },
    'compare-node': { type: 'string' },
    pairs: { type: 'string', default: '5' },
    limit: { type: 'string', default: '220' }
  }
})
if (values.compare !== undefined || values['compare-node'] !== undefined) {
  const { compare: commit, 'compare-node': node, pairs, limit } = values
  await runComparison({ commit, node, pairs: Number(pairs), limitSeconds: Number(limit) })
  process.exit(0)
}
const seconds = Number(values.seconds)
const benchmarks = {
  micro: { title: 'micro, microseconds per call', run: runMicro },
  macro: { title: 'macro', run: () => runMacro({ seconds, profileDirectory }) },
  tests: { title: 'a cluster inside a test', run: runTestCluster },
  dev: { title: 'npx gregor dev', run: runDevCluster },
  copy: { title: 'a producer while a broker copies', run: () => runCopy({ seconds }) },
  plan: { title: 'plans for 100,000 partitions', run: runPlan },
  security: { title: 'security, relative CPU time', run: () => runSecurity({ seconds }) },
  host: { title: 'several brokers of a host', run: () => runHost({ seconds }) },
  cores: { title: 'hosts × cores, simulated', run: runCores },
  console: { title: 'the console', run: runConsole },
  queue: { title: 'queues', run: () => runQueue({ seconds, profileDirectory }) },
  tier: { title: 'tiered storage', run: () => runTier({ profileDirectory }) }
}
const allParts = Object.keys(benchmarks)
const parts = positionals.length > 0 ? positionals : allParts
const unknown = parts.filter((part) => !allParts.includes(part))
if (unknown.length > 0) throw new Error(`unknown part ${unknown.join(', ')}; valid parts are ${allParts.join(', ')}`)
const profileDirectory = values.profile === undefined ? undefined : resolve(values.profile)
if (profileDirectory !== undefined) await mkdir(profileDirectory, { recursive: true })

const baseline = JSON.parse(await readFile(baselineFile, 'utf8').catch(() => '{}'))
const measured = { machine: machine() }
for (const part of parts) {
  const { title, run } = benchmarks[part]
  measured[part] = await run()
  report(title, flatten(measured[part]), flatten(baseline[part]))
}
console.log(`now:      ${JSON.stringify(measured.machine)}\nbaseline: ${JSON.stringify(baseline.machine ?? null)}`)
if (profileDirectory !== undefined) console.log(`CPU profiles: ${profileDirectory}`)
if (values.save) await writeFile(baselineFile, `${JSON.stringify({ ...baseline, ...measured }, undefined, 2)}\n`)

/** Prints one line per metric, with the current value, the baseline and their ratio. */
function report(title, now, before) {
  const names = Object.keys(now)
  if (names.length === 0) return
  console.log(`${title}\n${' '.repeat(62)}${'now'.padStart(10)}${'baseline'.padStart(10)}${'ratio'.padStart(8)}`)
  for (const name of names) {
    const known = before[name]
    const ratio = known === undefined ? '' : (now[name] / known).toFixed(2)
    const columns = [String(now[name]).padStart(10), String(known ?? '').padStart(10), ratio.padStart(8)]
    console.log(`  ${name.padEnd(60)}${columns.join('')}`)
  }
}

function flatten(results = {}) {
  const flat = {}
  for (const [name, value] of Object.entries(results)) {
    if (typeof value === 'number') flat[name] = value
    else for (const [figure, number] of Object.entries(value)) flat[`${name}: ${figure}`] = number
  }
  return flat
}
