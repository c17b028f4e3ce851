// Each engine gets a fresh copy of the same batches. It first processes some of them to warm up. The measurement covers
// the remaining batches, and ends when the engine has committed their offsets. It therefore excludes the cost of
// starting a job.
import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { setTimeout as pause } from 'node:timers/promises'
import { fetchCommitted } from '../../../packages/clients/client/dist/index.js'
import { startFlink } from '../../tools/flink.mjs'
import { startCluster } from '../cluster.mjs'
import { eventually } from '../eventually.mjs'
import { rounded } from '../measured.mjs'
import { freePorts } from '../ports.mjs'
import { processUsage } from '../process-usage.mjs'
import { createTopic, deleteTopic } from '../topics.mjs'
import { auctionChunks, clientContext, eventTopic, jobStatus, sql } from './clients.mjs'
import { shapes } from './shapes.mjs'

const WARM_UP_SHARE = 0.4
const CHUNKS_PER_WRITE = 25
const run = promisify(execFile)
const inRepository = (path) => fileURLToPath(new URL(`../../../${path}`, import.meta.url))

/** Mini-batches are Flink's usual tuning for throughput. Like Gregor, Flink runs one task and commits once a second. */
const flinkSettings = {
  'table.exec.mini-batch.enabled': 'true',
  'table.exec.mini-batch.allow-latency': '200 ms',
  'table.exec.mini-batch.size': '50000',
  'pipeline.object-reuse': 'true'
}

export async function compareShapes(names, { records, node }) {
  await run(inRepository('scripts/install/flink.sh'))
  const cluster = await startCluster({ brokers: 1, node })
  const flink = await startFlink(freePorts, { javaOptions: ['-Xmx1500m'], settings: flinkSettings })
  try {
    const chunks = auctionChunks(records * (1 + WARM_UP_SHARE))
    const bench = { cluster, flink, chunks, context: clientContext(cluster) }
    console.log(
      '\nCPU time in µs a record. "With the broker" adds all of its CPU time, including that for the input.\n'
    )
    console.log(
      '| shape | Gregor | Flink | ratio | Gregor with the broker | Flink with the broker | ratio | Gregor, MB | Flink, MB |'
    )
    console.log('|---|--:|--:|--:|--:|--:|--:|--:|--:|')
    for (const name of names) {
      const ours = await measure(bench, `${name}_gregor`, shapes[name], startOnGregor)
      const theirs = await measure(bench, `${name}_flink`, shapes[name], startOnFlink)
      const compared = (figure) => [ours[figure], theirs[figure], ours[figure] / theirs[figure]]
      const figures = [...compared('micros'), ...compared('microsWithBroker'), ours.peakMb, theirs.peakMb]
      console.log(`| ${[name, ...figures.map(rounded)].join(' | ')} |`)
    }
  } finally {
    await Promise.all([flink.dispose(), cluster.stop()])
  }
}

async function measure(bench, name, { select, key, table }, start) {
  const { cluster, chunks, context } = bench
  const kinds = ['bid', 'auction'].filter((kind) => select.includes(`$${kind}`))
  const topics = await Promise.all(kinds.map((kind) => eventTopic(cluster, `${name}_${kind}`, kind)))
  const streams = table ? topics.slice(0, 1) : topics
  const write = async (part) => {
    let count = 0
    for (let at = 0; at < part.length; at += CHUNKS_PER_WRITE)
      for (const topic of streams) count += await topic.write(part.slice(at, at + CHUNKS_PER_WRITE))
    return count
  }
  if (table) await topics[1].write(chunks)
  const split = Math.ceil((chunks.length * WARM_UP_SHARE) / (1 + WARM_UP_SHARE))
  const warmUpCount = await write(chunks.slice(0, split))
  const job = await start(bench, { name, key, select: select.replaceAll('$', `${name}_`) })
  const partitions = streams.flatMap(({ name: topic, partitions: length }) =>
    Array.from({ length }, (_, partition) => ({ topic, partition }))
  )
  let peakBytes = 0
  const committed = (count) =>
    eventually(async () => {
      await pause(100)
      peakBytes = Math.max(peakBytes, (await processUsage(job.pid)).residentBytes)
      const { offsets } = await fetchCommitted(await context.cluster.coordinator(job.group, context.pause), job.group, {
        partitions
      })
      return offsets.reduce((sum, { offset }) => sum + offset, 0) >= count
    })
  const cpuSeconds = async () => [(await processUsage(job.pid)).cpuSeconds, await cluster.cpuSeconds()]
  await committed(warmUpCount)
  const before = await cpuSeconds()
  const count = await write(chunks.slice(split))
  await committed(warmUpCount + count)
  const [micros, brokerMicros] = (await cpuSeconds()).map((seconds, index) => ((seconds - before[index]) * 1e6) / count)
  await job.stop()
  for (const topic of topics) await deleteTopic(cluster, topic)
  return { micros, microsWithBroker: micros + brokerMicros, peakMb: peakBytes / 1e6 }
}

async function startOnGregor({ cluster }, { name, key, select }) {
  const kind = key === undefined ? 'STREAM' : 'MATERIALIZED VIEW'
  await sql(cluster, `CREATE ${kind} ${name} WITH (partitions = 2) AS ${select}`)
  await eventually(async () => (await jobStatus(cluster, name)).state === 'running')
  const { stdout } = await run('ps', ['-A', '-o', 'pid=,ppid=,args='])
  const task = new RegExp(`^ *(\\d+) +${cluster.pids()[0]} .*query-task`, 'm').exec(stdout)
  if (task === null) throw new Error(`cannot find the process of ${name}`)
  const { groupId: group } = await jobStatus(cluster, name)
  return { pid: Number(task[1]), group, stop: () => sql(cluster, `DROP ${kind} ${name}`) }
}

async function startOnFlink({ cluster, flink }, { name, key, select }) {
  await createTopic(cluster, { name, partitions: 2, replicas: 1, configs: key ? { 'cleanup.policy': 'compact' } : {} })
  const servers = ['--bootstrap', `127.0.0.1:${cluster.ports[0]}`, '--admin', `127.0.0.1:${cluster.adminPorts[0]}`]
  const job = [name, '--select', select, ...(key ? ['--key', key] : []), '--gateway', flink.gatewayUrl, '--json']
  const { stdout } = await run(process.execPath, [inRepository('bin/gregor.cjs'), 'sql', 'flink', ...job, ...servers])
  const { jobId, group } = JSON.parse(stdout)
  return { pid: flink.pid, group, stop: () => flink.cancel(jobId) }
}
