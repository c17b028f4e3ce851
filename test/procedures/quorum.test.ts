// Uses real processes to test the procedures for changing voters in docs/operate/recover.md. Each test ends by killing
// one more node.
import { readdir, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { LocalBrokerLayout } from '@gregor/server'
import { afterEach, expect, test } from '@jest/globals'
import {
  directoryId,
  killBroker,
  startTestCluster,
  stopBroker,
  type TestCluster,
  type TestClusterOptions
} from '../support/brokers/cluster.ts'
import { down, HealthWatch } from '../support/brokers/health-watch.ts'
import { kafkaClient, sendByPartition, withAdmin } from '../support/clients/kafka.ts'
import { run, type RunResult } from '../support/run.ts'
import { repository } from '../support/sources.ts'
import { until } from '../support/until.ts'

const waitMs = 120_000
const testMs = 400_000
const command = join(repository, 'node_modules/.bin/gregor')

let cluster: TestCluster
let health: HealthWatch
/** The values that were acknowledged in the topic `orders`. */
let written: string[]
afterEach(() => cluster?.dispose(), 60_000)

const node = (id: number): LocalBrokerLayout => cluster.layout.brokers[id - 1]!
const wipe = (id: number): Promise<void> => rm(node(id).dataFolder, { recursive: true })
const logOf = (id: number): string =>
  cluster.output.flatMap(({ broker, line }) => (broker === id ? [line] : [])).join('\n')

function gregor(args: readonly string[], input = ''): Promise<RunResult> {
  return run(command, args, { input, timeoutMs: waitMs, environment: { GREGOR_BOOTSTRAP: cluster.bootstrap } })
}

async function succeed(args: readonly string[], input = ''): Promise<string> {
  const { code, stdout, stderr } = await gregor(args, input)
  if (code !== 0) throw new Error(`gregor ${args.join(' ')} ended with ${code}: ${stdout}${stderr}`)
  return stdout
}

async function begin(options: TestClusterOptions = {}): Promise<void> {
  cluster = await startTestCluster(options)
  health = new HealthWatch(cluster)
  written = []
  await succeed(['topics', 'create', 'orders', '--partitions', '6', '--replication-factor', '3'])
  await write()
}

async function write(): Promise<void> {
  const values = Array.from({ length: 60 }, (_, index) => `order ${written.length + index}`)
  const producer = kafkaClient(cluster.bootstrap).producer()
  await producer.connect()
  const messages = values.map((value, index) => ({ partition: index % 6, value }))
  try {
    await sendByPartition(producer, { topic: 'orders', acks: -1, messages })
  } finally {
    await producer.disconnect()
  }
  written.push(...values)
}

/**
 * Returns the sorted values of a topic. Duplicates are removed, because a retrying producer may write a value twice.
 */
async function read(topic: string): Promise<string[]> {
  const lines = await succeed(['consume', topic])
  return [...new Set(lines.trim().split('\n'))].toSorted()
}

interface Quorum {
  readonly leader: number
  readonly members: readonly { readonly id: number; readonly role: string; readonly directoryId: string }[]
}

/** Waits until the voters are exactly these nodes, with their current directory ids. */
async function untilVoters(ids: readonly number[]): Promise<Quorum> {
  return until(
    `the voters are ${ids.join(', ')}`,
    async () => {
      const { code, stdout } = await gregor(['quorum', '--json'])
      if (code !== 0) return undefined
      const { quorum } = JSON.parse(stdout) as { quorum: Quorum }
      const voters = quorum.members
        .filter(({ role }) => role !== 'observer')
        .map((each) => `${each.id} ${each.directoryId}`)
      const wanted = await Promise.all(ids.map(async (id) => `${id} ${await directoryId(node(id)).catch(() => '')}`))
      return voters.join() === wanted.join() ? quorum : undefined
    },
    waitMs
  )
}

async function untilCaughtUp(ids: readonly number[]): Promise<void> {
  for (const id of ids) {
    const probe = (): Promise<boolean> =>
      fetch(`http://127.0.0.1:${node(id).adminPort}/caught-up`).then(
        ({ ok }) => ok,
        () => false
      )
    await until(`node ${id} has caught up`, probe, waitMs)
  }
}

/**
 * Kills the active controller. Then checks that the cluster still accepts writes and metadata changes, and that it
 * serves every record.
 */
async function expectWhole(voters: readonly number[], brokers = voters): Promise<void> {
  await untilVoters(voters)
  await untilCaughtUp([...new Set([...voters, ...brokers])])
  await health.untilSilent()
  const { leader } = await untilVoters(voters)
  await killBroker(cluster, leader)
  await succeed(['topics', 'create', 'after-the-kill', '--replication-factor', '2', '--timeout', '60'])
  await write()
  expect(await read('orders')).toEqual(written.toSorted())
}

test(
  'a voter that lost its disk starts with an empty directory and becomes a voter again',
  async () => {
    await begin()
    await killBroker(cluster, 3)
    await health.expectNamed(down(3))
    await wipe(3)
    await write()
    await cluster.start(3)
    await expectWhole([1, 2, 3])
  },
  testMs
)

test(
  'a new node replaces a permanently lost voter',
  async () => {
    await begin({ brokers: 4, later: [4] })
    await killBroker(cluster, 3)
    await cluster.start(4)
    await untilCaughtUp([4])
    await succeed(['brokers', 'drain', '3'])
    expect(await succeed(['brokers', 'remove', '3'])).toContain('from the cluster and the metadata quorum')
    await expectWhole([1, 2, 4])
  },
  testMs
)

test(
  'after a voter is drained and removed, another node with the controller role replaces it',
  async () => {
    const settings = ({ id }: LocalBrokerLayout) => (id === 4 ? { 'process.roles': 'broker' } : {})
    await begin({ brokers: 5, later: [4, 5], settings })
    await cluster.start(4)
    await untilCaughtUp([4])
    await succeed(['brokers', 'drain', '3'])
    await stopBroker(cluster, 3)
    const removed = await until(
      'broker 3 is removed',
      async () => {
        const { code, stdout } = await gregor(['brokers', 'remove', '3'])
        return code === 0 ? stdout : undefined
      },
      waitMs
    )
    expect(removed).toMatch(
      /The voters are now 1, 2\.\nWith fewer than three voters, the cluster cannot survive the loss of one/
    )
    await health.expectNamed({
      conditions: ['voter-missing'],
      text: /only 2 voters instead of 3.*node 4 does not vote/
    })
    await cluster.start(5)
    await expectWhole([1, 2, 5], [1, 2, 4])
  },
  testMs
)

test(
  'a single-replica partition is available again once its broker returns with the original volume',
  async () => {
    await begin()
    const topic = { topic: 'single', replicaAssignment: [{ partition: 0, replicas: [3] }] }
    await withAdmin(kafkaClient(cluster.bootstrap), (admin) => admin.createTopics({ topics: [topic] }))
    await succeed(['produce', 'single'], 'a\nb\n')
    const { dataFolder } = node(3)
    await killBroker(cluster, 3)
    await rename(dataFolder, `${dataFolder}.volume`)
    await cluster.start(3)
    await untilVoters([1, 2, 3])
    await untilCaughtUp([3])
    await write()
    await killBroker(cluster, 3)
    await wipe(3)
    await rename(`${dataFolder}.volume`, dataFolder)
    await cluster.start(3)
    await untilCaughtUp([3])
    expect(await read('single')).toEqual(['a', 'b'])
    await expectWhole([1, 2, 3])
  },
  testMs
)

test(
  'recover-quorum restores three voters from the only remaining disk',
  async () => {
    await begin()
    const recover = (id: number, ...flags: string[]) => gregor(['recover-quorum', node(id).propertiesFile, ...flags])
    const refusal = (text: string) => ({ code: 1, stderr: expect.stringContaining(text) })
    await until(
      'all replicas are in sync',
      async () => (await gregor(['doctor'])).stdout.includes('ok       partitions'),
      waitMs
    )
    await Promise.all([killBroker(cluster, 2), killBroker(cluster, 3)])
    for (const id of [2, 3]) {
      await wipe(id)
      await cluster.start(id)
    }
    await health.expectNamed({ conditions: ['no-active-controller'], text: /voters 2, 3 have lost their metadata/ })
    await until(
      'the logs name the command',
      () => [1, 2, 3].every((id) => logOf(id).includes('gregor recover-quorum')),
      waitMs
    )
    await until('node 1 knows of both', () => logOf(1).includes('voters 2, 3 have lost'), waitMs)
    const { stdout: findings } = await gregor(['doctor'])
    expect(findings).toMatch(/voters 2, 3 have lost their metadata.*\n.*gregor recover-quorum/)
    expect(findings).not.toMatch(/start broker|advertised\.listeners|ok +partitions/)

    const dryRun = await recover(1, '--dry-run')
    expect(dryRun).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/Voter 3 has lost[^]*What may be lost[^]*Nothing was changed/)
    })
    expect(await recover(1)).toMatchObject(refusal('node 1 is running'))
    expect(await recover(2, '--dry-run')).toMatchObject(refusal('node 2 has no metadata'))
    await killBroker(cluster, 1)
    expect(await recover(1)).toMatchObject({ code: 0, stdout: expect.stringContaining('Node 1 is now the only voter') })
    await cluster.start(1)
    await expectWhole([1, 2, 3])
  },
  testMs
)

test(
  'if a dedicated controller is behind, recover-quorum uses the newer metadata from the running brokers',
  async () => {
    const controllers = [1, 2, 3]
    const settings = ({ id, rpcPort }: LocalBrokerLayout) => ({
      'process.roles': controllers.includes(id) ? 'controller' : 'broker',
      ...(controllers.includes(id)
        ? { listeners: `CONTROLLER://127.0.0.1:${rpcPort}`, 'advertised.listeners': '' }
        : {})
    })
    cluster = await startTestCluster({ brokers: 6, later: [4, 5, 6], settings })
    health = new HealthWatch(cluster)
    written = []
    for (const id of [4, 5, 6]) await cluster.start(id)
    await untilCaughtUp([4, 5, 6])
    await killBroker(cluster, 1)
    await health.expectNamed({ conditions: ['quorum-at-risk'], text: /voter 1 is silent/ })
    await succeed(['topics', 'create', 'orders', '--partitions', '6', '--replication-factor', '3', '--timeout', '60'])
    await write()
    await Promise.all([killBroker(cluster, 2), killBroker(cluster, 3)])
    await health.expectNamed({ conditions: ['no-active-controller'] })
    const recover = ['recover-quorum', node(1).propertiesFile]
    expect(await gregor(recover)).toMatchObject({ code: 1, stderr: expect.stringContaining('--accept-loss') })
    expect(await succeed([...recover, '--accept-loss'])).toMatch(/newest metadata is on node [456]/)
    await wipe(3)
    // Node 2 restarts with its old disk.
    for (const id of controllers) await cluster.start(id)
    await expectWhole(controllers, [4, 5, 6])
    expect((await readdir(node(4).dataFolder)).filter((name) => name.endsWith('-stray'))).toEqual([])
  },
  testMs
)
