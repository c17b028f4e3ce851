import { join } from 'node:path'
import { prepareZstd } from '@gregor/protocol'
import { avoidNodeAbort, nodeRandom } from '@gregor/server/node'
import { PeerWorld, SeededRandom, SimNetwork, SimProcess } from '@gregor/simulator/world'
import { BrokerMachine } from './broker.ts'
import { TestCluster, type TopicOptions } from './cluster.ts'
import { FaultPlan } from './faults/fault-plan.ts'
import { makeTemporaryDirectory } from './io/directory-files.ts'
import { HostTime } from './io/host-time.ts'
import { keepAlive } from './io/keep-alive.ts'
import { reservePort } from './io/reserved-port.ts'
import { KeptLog } from './kept-log.ts'
import { checkCount, checkName } from './misuse.ts'
import { type BrokerSettings, nodeConfigOf } from './settings.ts'

export interface ClusterOptions {
  /** Number of brokers. Defaults to 1. */
  readonly brokers?: number
  /** Configs for all brokers, or a function that returns the configs for a broker id. */
  readonly config?: BrokerSettings | ((broker: number) => BrokerSettings)
  /** Topics to create at startup and after each `clear()`. */
  readonly topics?: Readonly<Record<string, TopicOptions>>
  /** Where records are stored. The default is memory. For larger amounts of data, use a temporary directory. */
  readonly disk?: 'memory' | 'folder'
  /** Receives every broker log line. Brokers never print their logs. `cluster.logs` holds the most recent lines. */
  readonly onLog?: (line: string) => void
}

const host = '127.0.0.1'

/** A network without delays or packet loss. */
const profile = {
  delayMs: { least: 0, most: 0 },
  raftLoss: 0,
  raftDuplication: 0,
  raftReordering: 0,
  windowBytes: 8 * 1024 * 1024
}

/** Starts a cluster of real brokers in this process, on free ports. Resolves when the cluster is ready for clients. */
export function createCluster(options: ClusterOptions = {}): Promise<TestCluster> {
  avoidNodeAbort()
  return keepAlive(startCluster(options))
}

async function startCluster(options: ClusterOptions): Promise<TestCluster> {
  const { brokers = 1, config = {}, topics = {}, disk = 'memory', onLog } = options
  checkCount('createCluster', 'brokers', brokers, 1)
  checkName('createCluster', 'disk', disk, ['memory', 'folder'])
  const time = new HostTime()
  const log = new KeptLog(() => time.nowMs, onLog)
  const network = new SimNetwork({ time, random: new SeededRandom(nodeRandom.int(2 ** 32)), profile })
  const faults = new FaultPlan(brokers)
  const environment = {
    time,
    log,
    peers: new PeerWorld({ network, onRaftSent: () => {} }),
    faults: faults.faults,
    host: new SimProcess({ name: 'host', host: 0, time })
  }
  const directory = disk === 'folder' ? await makeTemporaryDirectory() : undefined
  const reserved = await Promise.all(Array.from({ length: brokers }, () => reservePort(host)))
  const ports = reserved.map(({ port }) => port)
  const machines: BrokerMachine[] = []
  const close = async (): Promise<void> => {
    for (const port of reserved) port.release()
    await Promise.all(machines.map((machine) => machine.end()))
    time.clear()
    await directory?.remove()
  }
  try {
    for (const [index, port] of reserved.entries()) {
      const id = index + 1
      const settings = typeof config === 'function' ? config(id) : config
      const dataFolder = join(directory?.path ?? '/', `broker-${id}`)
      machines.push(
        new BrokerMachine({
          config: nodeConfigOf({ id, host, ports, dataFolder, settings }),
          port,
          onHostDisk: directory !== undefined,
          environment
        })
      )
    }
    await Promise.all([prepareZstd(), ...machines.map((machine) => machine.start())])
    const cluster = new TestCluster({ machines, network, faults, log, time, close, topics })
    await Promise.all(Object.entries(topics).map(([name, topic]) => cluster.createTopic(name, topic)))
    return cluster
  } catch (error) {
    await close()
    throw error
  }
}
