// Tests that all brokers agree on the coordinator of every group and transaction, regardless of whether a broker runs
// the previous release or the current version.
import { afterEach, expect, test } from '@jest/globals'
import {
  activeController,
  killBroker,
  startTestCluster,
  stopBroker,
  type TestCluster
} from '../../support/brokers/cluster.ts'
import { CoordinatorClient, overSockets, type Producer } from '../../support/clients/coordinator-client.ts'
import { inSyncReplicas, kafkaClient, withAdmin } from '../../support/clients/kafka.ts'
import { type Load, startLoad } from '../../support/clients/load.ts'
import { hasRelease, previousRelease, releaseCommand } from '../../support/brokers/releases.ts'
import { readAll } from '../../support/clients/reader.ts'
import { until } from '../../support/until.ts'

const names = (kind: string, count: number): string[] => Array.from({ length: count }, (_, n) => `${n * 7919}-${kind}`)

/** The `gregor` command of each broker. Undefined means the current version. */
const commands = new Map<number, string | undefined>()
let cluster: TestCluster
let load: Load | undefined
let coordinatorLoad: CoordinatorLoad | undefined
afterEach(async () => {
  await Promise.allSettled([load?.stop(), coordinatorLoad?.stop()])
  load = coordinatorLoad = undefined
  await cluster?.dispose()
  commands.clear()
}, 240_000)

/**
 * Commits offsets for 100 groups and runs transactions for 12 producers. Before each step, it checks that the result of
 * the previous step was persisted.
 */
class CoordinatorLoad {
  readonly committedValues: string[] = []
  readonly #client: CoordinatorClient
  readonly #offsets = new Map<string, number>()
  readonly #producers = new Map<string, Producer>()
  readonly #loops: Promise<unknown>
  readonly #steps = [0, 0]
  #isRunning = true

  constructor(client: CoordinatorClient) {
    this.#client = client
    this.#loops = Promise.all([
      this.#repeat(0, names('readers', 100), (group, step) => this.#commit(group, step)),
      this.#repeat(1, names('payer', 12), (id, step) => this.#transact(id, step))
    ])
    this.#loops.catch(() => (this.#isRunning = false))
  }

  /** Waits until every group and every producer has completed one more step. */
  async round(): Promise<void> {
    const [commits, transactions] = this.#steps as [number, number]
    const isDone = (): boolean => this.#steps[0]! > commits + 100 && this.#steps[1]! > transactions + 12
    await until('all groups and producers have taken a step', () => isDone() || !this.#isRunning, 240_000)
    if (!this.#isRunning) await this.#loops
  }

  async stop(): Promise<void> {
    this.#isRunning = false
    await this.#loops
  }

  async #repeat(loop: number, keys: string[], act: (key: string, step: number) => Promise<void>): Promise<void> {
    for (let step = 0; this.#isRunning; this.#steps[loop] = ++step) await act(keys[step % keys.length]!, step)
  }

  async #checkOffset(group: string): Promise<void> {
    expect([group, (await this.#client.offsetsOf(group))[0]]).toEqual([group, this.#offsets.get(group)])
  }

  async #commit(group: string, offset: number): Promise<void> {
    await this.#checkOffset(group)
    await this.#client.commit(group, { 0: offset })
    this.#offsets.set(group, offset)
  }

  async #transact(id: string, step: number): Promise<void> {
    const client = this.#client
    const group = `input of ${id}`
    await this.#checkOffset(group)
    const producer = this.#producers.get(id) ?? (await client.startProducer(id))
    this.#producers.set(id, producer)
    await client.send(producer, String(step))
    await client.sendOffsets(producer, group, { 0: step })
    if (step % 7 === 0) return client.endTransaction(producer, 'abort')
    await client.endTransaction(producer, 'commit')
    this.committedValues.push(String(step))
    this.#offsets.set(group, step)
  }
}

async function start(): Promise<CoordinatorClient> {
  cluster = await startTestCluster({ commandOf: (id) => commands.get(id) })
  const ports = cluster.layout.brokers.map(({ kafkaPort }) => kafkaPort)
  const client = new CoordinatorClient(overSockets(ports), 'events')
  await client.createTopic(2)
  return client
}

/** Restarts a broker and waits until it is safe to restart the next one. */
async function replace(id: number, command: string | undefined): Promise<void> {
  await stopBroker(cluster, id)
  commands.set(id, command)
  await cluster.start(id)
  await cluster.ready(120_000)
  const areInSync = () =>
    withAdmin(kafkaClient(cluster.bootstrap), async (admin) => {
      const lists = await Promise.all((await admin.listTopics()).map((topic) => inSyncReplicas(admin, topic)))
      return lists.flat().every((isr) => isr.length === 3)
    })
  await until('all replicas are in sync', () => areInSync().catch(() => false), 120_000)
}

const mixing = hasRelease(previousRelease) ? test : test.skip

mixing(
  'a rolling upgrade from the previous release loses no record, offset or transaction, and a broker can be downgraded',
  async () => {
    const old = await releaseCommand(previousRelease)
    for (const id of [1, 2, 3]) commands.set(id, old)
    const client = await start()
    const kafka = kafkaClient(cluster.bootstrap)
    const topics = [{ topic: 'plain', numPartitions: 6, replicationFactor: 3 }]
    await withAdmin(kafka, (admin) => admin.createTopics({ topics }))
    load = startLoad(kafka, cluster.layout, 'plain')
    coordinatorLoad = new CoordinatorLoad(client)
    await coordinatorLoad.round()

    const controller = await activeController(cluster.layout)
    const [first, second] = [1, 2, 3].filter((id) => id !== controller) as [number, number]
    await replace(first, undefined)
    // This step creates __share_group_state. Some of its partitions are led by brokers of one version, and some by
    // brokers of the other.
    const shareGroups = names('workers', 20)
    for (const group of shareGroups) await client.setShareOffsets(group, { 0: 3, 1: 4 })
    await coordinatorLoad.round()
    for (const [id, command] of [[second], [controller], [first, old]] as [number, string?][]) {
      await replace(id, command)
      await coordinatorLoad.round()
    }
    await killBroker(cluster, second)
    await coordinatorLoad.round()

    await Promise.all([load.stop(), coordinatorLoad.stop()])
    expect(await client.committedValues()).toEqual(coordinatorLoad.committedValues)
    for (const group of shareGroups) expect(await client.shareOffsetsOf(group)).toEqual({ 0: 3, 1: 4 })
    expect(load.failures).toEqual([])
    const found = await readAll(cluster.layout, 'plain', { partitions: 6 })
    expect(found.map(({ value }) => value ?? '').toSorted()).toEqual([...load.acknowledged.keys()].toSorted())
  },
  900_000
)

mixing(
  'a new cluster whose initial voters run different versions keeps its offsets when a broker fails',
  async () => {
    commands.set(3, await releaseCommand(previousRelease))
    coordinatorLoad = new CoordinatorLoad(await start())
    await coordinatorLoad.round()
    await killBroker(cluster, 1)
    await coordinatorLoad.round()
  },
  600_000
)
