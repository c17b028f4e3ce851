import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { availableParallelism, tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'
import { brokerReady } from '../../packages/apps/server/dist/index.js'
import { medians } from './measured.mjs'
import { freePortsOfHost } from './ports.mjs'
import { processUsage } from './process-usage.mjs'
import { createTopic } from './topics.mjs'

const gregor = fileURLToPath(new URL('../../packages/apps/server/bin/gregor.cjs', import.meta.url))
const client = fileURLToPath(new URL('host-client.mjs', import.meta.url))
const PAIRS = 5
const PARTITIONS_OF_BROKER = 6

/**
 * Measures how throughput scales with the number of cores. It alternates between two setups: one broker on one core,
 * and a `gregor server` that runs two brokers on two cores. Each broker shares its core with its client, so the ratio
 * does not depend on an estimate of the client's cost. A second ratio is derived from CPU time, so it is not affected
 * by other load on the machine. Records are 100 B and use acks=all. The last ratio is for a topic with a replica on
 * each broker, where every record is written twice.
 */
export async function runHost({ seconds }) {
  if (process.platform !== 'linux' || availableParallelism() < 2) throw new Error('host needs Linux and two cores')
  const rounds = []
  for (let pair = 0; pair < PAIRS; pair++) {
    const one = await onHost(1, (host) => produced(host, { replicas: 1, seconds }))
    const two = await onHost(2, async (host) => ({
      apart: await produced(host, { replicas: 1, seconds }),
      copied: await produced(host, { replicas: 2, seconds })
    }))
    rounds.push({
      'one core, records/s': one.recordsPerSecond,
      'two cores, records/s': two.apart.recordsPerSecond,
      'two cores to one, times the records': two.apart.recordsPerSecond / one.recordsPerSecond,
      'the same, from the CPU time per record': (2 * one.cpuMicros) / two.apart.cpuMicros,
      'two replicas on two cores to one on one, times the records': two.copied.recordsPerSecond / one.recordsPerSecond
    })
  }
  return medians(rounds)
}

/** Runs `work` against a `gregor server` whose brokers are each pinned to a core. */
async function onHost(processes, work) {
  const directory = await mkdtemp(join(tmpdir(), 'gregor-bench-'))
  const { kafka: kafkaPort, rpc: rpcPort, admin: adminPort } = await freePortsOfHost(processes)
  const file = join(directory, 'server.properties')
  const settings = [
    'process.roles=broker,controller',
    'node.id=1',
    `controller.quorum.voters=1@127.0.0.1:${rpcPort}`,
    `listeners=PLAINTEXT://127.0.0.1:${kafkaPort},CONTROLLER://127.0.0.1:${rpcPort}`,
    'controller.listener.names=CONTROLLER',
    `log.dirs=${join(directory, 'data')}`,
    `admin.port=${adminPort}`,
    `gregor.processes=${processes}`,
    'gregor.balance.enable=false'
  ]
  await writeFile(file, settings.join('\n'))
  const server = spawn(process.execPath, [gregor, 'server', file], { stdio: 'ignore' })
  const ended = once(server, 'exit')
  const isRunning = () => server.exitCode === null && server.signalCode === null
  try {
    await brokerReady({ id: 1, adminPort }, { host: '127.0.0.1', timeoutMs: 60_000, isRunning })
    const pids = processes === 1 ? [server.pid] : childrenOf(server.pid)
    for (const [core, pid] of pids.entries()) execFileSync('taskset', ['-acp', String(core), String(pid)])
    return await work({ pids, ports: pids.map((_, index) => kafkaPort + index) })
  } finally {
    server.kill('SIGTERM')
    await ended
    await rm(directory, { recursive: true, force: true })
  }
}

/** Returns the child processes in start order. */
function childrenOf(pid) {
  const pids = execFileSync('ps', ['-o', 'pid=', '--ppid', String(pid)], { encoding: 'utf8' })
  return pids.trim().split(/\s+/).map(Number)
}

/**
 * Runs one client per core. Each client produces to the broker for that core. Returns the throughput, as well as the
 * CPU time of the clients and of the brokers.
 */
async function produced({ pids, ports }, { replicas, seconds }) {
  const ids = pids.map((_, index) => index + 1)
  const assignments = ids.flatMap((id) => {
    const others = ids.filter((other) => other !== id)
    return Array.from({ length: PARTITIONS_OF_BROKER }, () => [id, ...others].slice(0, replicas))
  })
  const topic = await createTopic({ ports }, { name: `replicas-${replicas}`, assignments })
  const cpuSeconds = async () => {
    const usages = await Promise.all(pids.map(processUsage))
    return usages.reduce((sum, usage) => sum + usage.cpuSeconds, 0)
  }
  const run = async (duration) => {
    const before = await cpuSeconds()
    const clients = await Promise.all(
      ports.map((port, core) => write({ core, port, topic, partitions: topic.byLeader.get(port), seconds: duration }))
    )
    const records = clients.reduce((sum, each) => sum + each.records, 0)
    const cpuMicros = clients.reduce((sum, each) => sum + each.cpuMicros, ((await cpuSeconds()) - before) * 1e6)
    return {
      recordsPerSecond: Math.round(records / duration),
      cpuMicros: cpuMicros / records
    }
  }
  await run(seconds / 2)
  return run(seconds)
}

async function write({ core, port, topic, partitions, seconds }) {
  const work = JSON.stringify({ port, topicId: topic.topicId, partitions, seconds })
  const child = spawn('taskset', ['-c', String(core), process.execPath, client, work], {
    stdio: ['ignore', 'pipe', 'inherit']
  })
  const said = await text(child.stdout)
  if (said === '') throw new Error(`the client of port ${port} has failed`)
  return JSON.parse(said)
}
