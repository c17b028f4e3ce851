import { rmSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startLocalCluster } from '../../packages/apps/server/dist/index.js'
import { freePorts } from './ports.mjs'
import { processUsage } from './process-usage.mjs'

const host = '127.0.0.1'
const READY_MS_MAX = 60_000

for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1))

/**
 * Starts brokers (three by default), each with its own directory and ports, and waits until they are ready. Options:
 * - `profileDirectory`: each broker writes a CPU profile there on exit.
 * - `settings`: additional broker configs.
 * - `onLine`: called with the broker id and each log line.
 * - `command`, `compileCacheDirectory`: another build's `gregor` command and its compile cache.
 * - `node`: another Node executable.
 * - `prepare`: called for each broker before it starts. It receives the layout and the broker.
 * - `waits`: if false, this function does not wait for the brokers, so they need no admin port.
 * - `imports`: the brokers preload these files from this directory.
 */
export async function startCluster({
  brokers: count = 3,
  profileDirectory,
  settings = {},
  onLine = () => {},
  command,
  compileCacheDirectory,
  node,
  prepare = async () => {},
  waits = true,
  imports = profileDirectory === undefined ? [] : ['profile.mjs']
} = {}) {
  const folder = await mkdtemp(join(tmpdir(), 'gregor-bench-'))
  const given = await freePorts(count * 3)
  const brokers = Array.from({ length: count }, (_, index) => ({
    id: index + 1,
    kafkaPort: given[index],
    rpcPort: given[count + index],
    adminPort: given[2 * count + index],
    propertiesFile: join(folder, `broker-${index + 1}`, 'server.properties'),
    dataFolder: join(folder, `broker-${index + 1}`, 'log')
  }))
  const environment = {
    ...(node !== undefined && { GREGOR_NODE: node }),
    ...(compileCacheDirectory !== undefined && { NODE_COMPILE_CACHE: compileCacheDirectory }),
    ...(imports.length > 0 && {
      NODE_OPTIONS: imports.map((file) => `--import ${new URL(file, import.meta.url)}`).join(' ')
    }),
    ...(profileDirectory !== undefined && { PROFILE_FOLDER: profileDirectory })
  }
  const layout = { host, folder, brokers }
  await Promise.all(brokers.map((broker) => prepare(layout, broker)))
  const startMs = performance.now()
  const cluster = await startLocalCluster({ layout, settings, environment, onLine, commandOf: () => command })
  // The brokers have their own process groups, so neither Ctrl-C nor the exit of this process would stop them.
  const endAtExit = () => {
    for (const { id } of brokers) cluster.process(id).signal('SIGKILL')
    rmSync(folder, { recursive: true, force: true })
  }
  process.on('exit', endAtExit)
  let stopped = false
  let starting = Promise.resolve()
  const startAgain = async () => {
    if (stopped) throw new Error('the cluster was stopped')
    const started = Promise.all(brokers.map(({ id }) => cluster.start(id)))
    starting = started.catch(() => {})
    await started
  }
  const stop = async (graceMs = 20_000) => {
    stopped = true
    await starting
    await cluster.stop(graceMs)
    process.off('exit', endAtExit)
    await rm(folder, { recursive: true, force: true })
  }
  try {
    if (waits) await cluster.ready(READY_MS_MAX)
  } catch (error) {
    await stop()
    throw error
  }
  const processes = () => brokers.map(({ id }) => cluster.process(id))
  const usages = () => Promise.all(processes().map(({ pid }) => processUsage(pid)))
  return {
    startMs,
    ports: brokers.map(({ kafkaPort }) => kafkaPort),
    adminPorts: brokers.map(({ adminPort }) => adminPort),
    pids: () => processes().map(({ pid }) => pid),
    /** Total CPU seconds of all brokers since they started. */
    cpuSeconds: async () => sum((await usages()).map((usage) => usage.cpuSeconds)),
    /** CPU seconds of each broker. */
    cpuSecondsEach: async () => (await usages()).map((usage) => usage.cpuSeconds),
    /** Mean resident memory per broker, in megabytes. */
    memoryMb: async () => sum((await usages()).map((usage) => usage.residentBytes)) / count / 1e6,
    /** Resident memory of each broker, in megabytes. */
    memoryMbEach: async () => (await usages()).map((usage) => usage.residentBytes / 1e6),
    signal: (id, signal) => cluster.process(id).signal(signal),
    /** Stops one broker. */
    endOne: async (id, signal = 'SIGTERM') => {
      const process = cluster.process(id)
      process.signal(signal)
      await process.ended
    },
    /** Restarts one stopped broker, but does not wait until it is ready. */
    startOne: (id) => cluster.start(id),
    /** Stops all brokers with SIGTERM or SIGKILL. */
    end: async (signal) => {
      for (const process of processes()) process.signal(signal)
      await Promise.all(processes().map(({ ended }) => ended))
    },
    /**
     * Restarts all stopped brokers but does not wait for them. Rejects if it is called after `stop`, so that no broker
     * is leaked.
     */
    startAgain,
    /** Resolves when every broker reports ready. */
    ready: () => cluster.ready(READY_MS_MAX),
    /** Stops the brokers and removes their directory. */
    stop: () => stop(),
    /** Like `stop`, but skips the clean shutdown, because Kafka's last broker would wait for a quorum. */
    discard: () => stop(0)
  }
}

const sum = (values) => values.reduce((total, value) => total + value, 0)
