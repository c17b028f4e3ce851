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
 * Starts brokers (three) with a folder and ports of their own, and waits until they are ready. With `profileFolder` each writes a
 * CPU profile when it ends; `settings` are added to its configs; `onLine` gets the id of a broker and a line that it logs.
 * `command` is the `gregor` command of another build, `compiledFolder` where it keeps its compiled code, `node` another Node to run
 * it. `prepare` gets the layout and each broker before the start. Unless it `waits`, the brokers need no admin port. `imports` are
 * files of this folder that they load first.
 */
export async function startCluster({
  brokers: count = 3,
  profileFolder,
  settings = {},
  onLine = () => {},
  command,
  compiledFolder,
  node,
  prepare = async () => {},
  waits = true,
  imports = profileFolder === undefined ? [] : ['profile.mjs']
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
    ...(compiledFolder !== undefined && { NODE_COMPILE_CACHE: compiledFolder }),
    ...(imports.length > 0 && {
      NODE_OPTIONS: imports.map((file) => `--import ${new URL(file, import.meta.url)}`).join(' ')
    }),
    ...(profileFolder !== undefined && { PROFILE_FOLDER: profileFolder })
  }
  const layout = { host, folder, brokers }
  await Promise.all(brokers.map((broker) => prepare(layout, broker)))
  const startMs = performance.now()
  const cluster = await startLocalCluster({ layout, settings, environment, onLine, commandOf: () => command })
  // Brokers have process groups of their own: Ctrl-C, or the end of this process, does not reach them.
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
    /** Seconds of processor time that all brokers have taken since each was started. */
    cpuSeconds: async () => sum((await usages()).map((usage) => usage.cpuSeconds)),
    /** Seconds of processor time of each broker. */
    cpuSecondsEach: async () => (await usages()).map((usage) => usage.cpuSeconds),
    /** Megabytes of memory of a broker, the mean. */
    memoryMb: async () => sum((await usages()).map((usage) => usage.residentBytes)) / count / 1e6,
    signal: (id, signal) => cluster.process(id).signal(signal),
    /** Stops one broker. */
    endOne: async (id, signal = 'SIGTERM') => {
      const process = cluster.process(id)
      process.signal(signal)
      await process.ended
    },
    /** Ends all brokers, by SIGTERM or SIGKILL. */
    end: async (signal) => {
      for (const process of processes()) process.signal(signal)
      await Promise.all(processes().map(({ ended }) => ended))
    },
    /** Starts all brokers that were ended; does not wait until they are ready. Rejects after `stop`, so that none is left over. */
    startAgain,
    /** Resolves when every broker answers ready. */
    ready: () => cluster.ready(READY_MS_MAX),
    /** Stops the brokers and removes their folder. */
    stop: () => stop(),
    /** The same without a clean shutdown, in which Kafka's last broker would wait for a quorum. */
    discard: () => stop(0)
  }
}

const sum = (values) => values.reduce((total, value) => total + value, 0)
