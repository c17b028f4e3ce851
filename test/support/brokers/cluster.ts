import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import {
  type LocalBrokerLayout,
  type LocalCluster,
  type LocalClusterLayout,
  type LocalClusterOptions,
  startLocalCluster
} from '@gregor/server'
import { freePorts } from './ports.ts'
import { SecuredCluster } from './secured-cluster.ts'

const spaciousDisk = fileURLToPath(new URL('spacious-disk.cjs', import.meta.url))

/** A cluster of real broker processes with its own directory and ports. */
export interface TestCluster extends LocalCluster {
  /** The brokers' output so far. */
  readonly output: readonly { readonly broker: number; readonly line: string }[]
  /** Stops the processes and removes the directory. */
  dispose(): Promise<void>
}

export interface TestClusterOptions {
  readonly brokers?: number
  readonly settings?: LocalClusterOptions['settings']
  /** Returns the `gregor` command to use if the broker should run a different version. */
  readonly commandOf?: LocalClusterOptions['commandOf']
  /** Brokers that the test starts later. They are not voters, and they discover the quorum through the first broker. */
  readonly later?: readonly number[]
  /** Encrypts and authenticates all connections. Test clients need no changes. See `SecuredCluster`. */
  readonly secured?: boolean
  /**
   * Runs after the directory and ports are chosen but before any broker starts. Returns environment variables for the
   * brokers.
   */
  readonly prepare?: (layout: LocalClusterLayout) => Promise<Readonly<Record<string, string>>>
  /** Runs after all brokers have exited but before the directory is removed. */
  readonly cleanUp?: () => Promise<void>
}

/** Starts `brokers` broker processes and waits until they are ready. */
export async function startTestCluster(options: TestClusterOptions = {}): Promise<TestCluster> {
  const count = options.brokers ?? 3
  const folder = await mkdtemp(join(tmpdir(), 'gregor-test-'))
  const ports = await freePorts(count * 3)
  const layout: LocalClusterLayout = {
    host: '127.0.0.1',
    folder,
    brokers: Array.from({ length: count }, (_, index) => ({
      id: index + 1,
      kafkaPort: ports[index]!,
      rpcPort: ports[count + index]!,
      adminPort: ports[2 * count + index]!,
      propertiesFile: join(folder, `broker-${index + 1}`, 'server.properties'),
      dataFolder: join(folder, `broker-${index + 1}`, 'log')
    }))
  }
  const environment = await options.prepare?.(layout)
  const nodeOptions = environment?.['NODE_OPTIONS'] ?? process.env['NODE_OPTIONS'] ?? ''
  const security = options.secured === true ? new SecuredCluster() : undefined
  await security?.open(layout)
  const { settings, commandOf, later = [] } = options
  const output: { broker: number; line: string }[] = []
  const cluster = await startLocalCluster({
    layout,
    later,
    settings: (broker) => ({
      ...(later.length === 0 ? {} : quorumOf(layout, broker, later)),
      ...(typeof settings === 'function' ? settings(broker) : settings),
      ...security?.settings(broker)
    }),
    environment: {
      ...environment,
      NODE_OPTIONS: `--require ${JSON.stringify(spaciousDisk)} ${nodeOptions}`.trim()
    },
    ...(commandOf === undefined ? {} : { commandOf }),
    onLine: (broker, line) => output.push({ broker, line })
  })
  const dispose = async () => {
    await cluster.stop(15_000)
    await options.cleanUp?.()
    security?.close()
    await rm(folder, { recursive: true, force: true })
  }
  try {
    await cluster.ready(60_000)
  } catch (error) {
    await dispose()
    const tail = output.slice(-60).map(({ broker, line }) => `  ${broker} | ${line}`)
    throw new Error(`${(error as Error).message}\n${tail.join('\n')}`, { cause: error })
  }
  return { ...cluster, output, dispose }
}

function quorumOf(
  { host, brokers }: LocalClusterLayout,
  { id }: LocalBrokerLayout,
  later: readonly number[]
): Readonly<Record<string, string>> {
  const first = brokers.filter((broker) => !later.includes(broker.id))
  if (later.includes(id)) {
    const servers = first.map(({ rpcPort }) => `${host}:${rpcPort}`).join(',')
    return { 'controller.quorum.voters': '', 'controller.quorum.bootstrap.servers': servers }
  }
  return { 'controller.quorum.voters': first.map((broker) => `${broker.id}@${host}:${broker.rpcPort}`).join(',') }
}

/** Sends SIGTERM and waits for the process to exit. */
export async function stopBroker(cluster: LocalCluster, id: number): Promise<void> {
  cluster.process(id).signal('SIGTERM')
  await cluster.process(id).ended
}

/** Sends SIGKILL and waits for the process to exit. */
export async function killBroker(cluster: LocalCluster, id: number): Promise<void> {
  cluster.process(id).signal('SIGKILL')
  await cluster.process(id).ended
}

/** Returns the id of the node that reports itself as the active controller. */
export async function activeController(layout: LocalClusterLayout): Promise<number> {
  for (const { id, adminPort } of layout.brokers) {
    const text = await (await fetch(`http://${layout.host}:${adminPort}/metrics`)).text()
    if (/^kafka_controller_kafkacontroller_activecontrollercount 1$/m.test(text)) return id
  }
  throw new Error('no broker is the active controller')
}

/** Returns the id of a node's metadata directory. */
export async function directoryId({ dataFolder }: LocalBrokerLayout): Promise<string> {
  return directoryIdIn(await readFile(join(dataFolder, 'meta.properties'), 'utf8'))
}

/** Extracts the directory id from the text of a meta.properties file. */
export function directoryIdIn(metaProperties: string): string {
  return /^directory\.id=(.*)$/m.exec(metaProperties)![1]!
}
