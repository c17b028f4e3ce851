import { join } from 'node:path'
import { prepareZstd } from '@gregor/protocol'
import { avoidNodeAbort, nodeRandom } from '@gregor/server/node'
import { PeerWorld, SeededRandom, SimNetwork, SimProcess } from '@gregor/simulator/world'
import { BrokerMachine } from './broker.ts'
import { TestCluster, type TopicOptions } from './cluster.ts'
import { FaultPlan } from './faults/fault-plan.ts'
import { makeTemporaryFolder } from './io/folder-files.ts'
import { HostTime } from './io/host-time.ts'
import { keepAlive } from './io/keep-alive.ts'
import { reservePort } from './io/reserved-port.ts'
import { KeptLog } from './kept-log.ts'
import { checkCount, checkName } from './misuse.ts'
import { type BrokerSettings, nodeConfigOf } from './settings.ts'

export interface ClusterOptions {
  /** How many brokers; default 1. */
  readonly brokers?: number
  /** Configs of all brokers, or of each by its id. */
  readonly config?: BrokerSettings | ((broker: number) => BrokerSettings)
  /** Topics that exist from the beginning, and again after each `clear()`. */
  readonly topics?: Readonly<Record<string, TopicOptions>>
  /** Where records are: in memory (default), or in a temporary folder, for more than fits there. */
  readonly disk?: 'memory' | 'folder'
  /** Gets each log line of the brokers. They print nothing; `cluster.logs` has the last lines. */
  readonly onLog?: (line: string) => void
}

const host = '127.0.0.1'

/** A network without delays, in which nothing gets lost. */
const temper = {
  delayMs: { least: 0, most: 0 },
  raftLoss: 0,
  raftDuplication: 0,
  raftReordering: 0,
  windowBytes: 8 * 1024 * 1024
}

/** Starts a cluster of real brokers in this process, on free ports. Resolves when it serves clients. */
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
  const network = new SimNetwork({ time, random: new SeededRandom(nodeRandom.int(2 ** 32)), temper })
  const faults = new FaultPlan(brokers)
  const surroundings = {
    time,
    log,
    peers: new PeerWorld({ network, onRaftSent: () => {} }),
    faults: faults.faults,
    host: new SimProcess({ name: 'host', host: 0, time })
  }
  const folder = disk === 'folder' ? await makeTemporaryFolder() : undefined
  const reserved = await Promise.all(Array.from({ length: brokers }, () => reservePort(host)))
  const ports = reserved.map(({ port }) => port)
  const machines: BrokerMachine[] = []
  const close = async (): Promise<void> => {
    for (const port of reserved) port.release()
    await Promise.all(machines.map((machine) => machine.end()))
    time.clear()
    await folder?.remove()
  }
  try {
    for (const [index, port] of reserved.entries()) {
      const id = index + 1
      const settings = typeof config === 'function' ? config(id) : config
      const dataFolder = join(folder?.path ?? '/', `broker-${id}`)
      machines.push(
        new BrokerMachine({
          config: nodeConfigOf({ id, host, ports, dataFolder, settings }),
          port,
          onHostDisk: folder !== undefined,
          surroundings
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
