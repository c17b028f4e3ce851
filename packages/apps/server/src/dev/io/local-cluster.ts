import { mkdir, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { addressText, within } from '@gregor/base'
import { nodeScheduler } from '../../io/node-ports.ts'
import { type LocalBrokerLayout, type LocalClusterLayout, brokerProperties } from '../layout.ts'
import { type BrokerProcess, spawnBroker } from './broker-process.ts'
import { brokerReady } from './broker-ready.ts'

export interface LocalCluster {
  readonly layout: LocalClusterLayout
  /** `host:port` of every broker, comma-separated. */
  readonly bootstrap: string
  process(id: number): BrokerProcess
  /** Starts a stopped broker, and writes its process id to the `pid` file next to its properties file. */
  start(id: number): Promise<BrokerProcess>
  /** Resolves when every running broker is ready. Rejects if a broker exits first or the timeout expires. */
  ready(timeoutMs: number): Promise<void>
  /** Sends SIGTERM to all brokers. Any broker that is still running after `graceMs` gets SIGKILL. */
  stop(graceMs: number): Promise<void>
}

type Settings = Readonly<Record<string, string>>
type SettingsOfBrokers = Settings | ((broker: LocalBrokerLayout) => Settings)

export interface LocalClusterOptions {
  readonly layout: LocalClusterLayout
  readonly settings?: SettingsOfBrokers
  /** Brokers that are not started until `start` is called. Defaults to none. */
  readonly later?: readonly number[]
  readonly environment?: Readonly<Record<string, string | undefined>>
  /** Returns the `gregor` command for a broker that runs a different version. */
  readonly commandOf?: (id: number) => string | undefined
  readonly onLine: (id: number, line: string) => void
}

export async function startLocalCluster(options: LocalClusterOptions): Promise<LocalCluster> {
  const { layout, later = [] } = options
  const processes = new Map<number, BrokerProcess>()
  const broker = (id: number): LocalBrokerLayout => {
    const found = layout.brokers.find((candidate) => candidate.id === id)
    if (found === undefined) throw new RangeError(`there is no broker ${id} in this cluster`)
    return found
  }

  const cluster: LocalCluster = {
    layout,
    bootstrap: layout.brokers.map(({ kafkaPort: port }) => addressText({ host: layout.host, port })).join(','),
    process(id) {
      const found = processes.get(broker(id).id)
      if (found === undefined) throw new Error(`broker ${id} has not been started`)
      return found
    },
    async start(id) {
      const { settings, environment, commandOf, onLine } = options
      const { propertiesFile } = broker(id)
      const extra = typeof settings === 'function' ? settings(broker(id)) : settings
      await mkdir(dirname(propertiesFile), { recursive: true })
      await writeFile(propertiesFile, brokerProperties(layout, broker(id), extra))
      const started = spawnBroker(propertiesFile, (line) => onLine(id, line), { environment, command: commandOf?.(id) })
      processes.set(id, started)
      await writeFile(join(dirname(propertiesFile), 'pid'), String(started.pid))
      return started
    },
    async ready(timeoutMs) {
      const running = layout.brokers.filter(({ id }) => processes.get(id)?.running)
      await Promise.all(
        running.map((each) => {
          const isRunning = (): boolean => cluster.process(each.id).running
          return brokerReady(each, { host: layout.host, timeoutMs, isRunning })
        })
      )
    },
    async stop(graceMs) {
      await Promise.all([...processes.values()].map((each) => stopProcess(each, graceMs)))
    }
  }
  const first = layout.brokers.filter(({ id }) => !later.includes(id))
  const results = await Promise.allSettled(first.map(({ id }) => cluster.start(id)))
  const failed = results.find((result) => result.status === 'rejected')
  if (failed === undefined) return cluster
  await cluster.stop(0)
  throw failed.reason
}

async function stopProcess(process: BrokerProcess, graceMs: number): Promise<void> {
  if (!process.running) return
  process.signal('SIGTERM')
  if ((await within(nodeScheduler, graceMs, process.ended)) === undefined) process.signal('SIGKILL')
  await process.ended
}
