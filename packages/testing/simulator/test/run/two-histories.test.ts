// Tests what happens to acknowledged records that the cluster has continued without, after a quorum recovery or an
// unclean election.
import { PartitionIndex, ZERO_TOPIC_ID } from '@gregor/base'
import { ConfigResourceType } from '@gregor/config'
import { batchesOf, buildRecordBatch, recordsOf } from '@gregor/protocol'
import { AlterPartitionReassignmentsApi } from '@gregor/protocol/messages/alter-partition-reassignments'
import { CreatePartitionsApi } from '@gregor/protocol/messages/create-partitions'
import { DeleteTopicsApi } from '@gregor/protocol/messages/delete-topics'
import { ElectLeadersApi } from '@gregor/protocol/messages/elect-leaders'
import { ProduceApi } from '@gregor/protocol/messages/produce'
import { describe, expect, test } from '@jest/globals'
import { allVote, createOn, recover } from '../support/quorum-recovery.ts'
import { Stage } from '../support/stage.ts'

const start = (): Promise<Stage> =>
  Stage.start({ 'min.insync.replicas': 1, 'auto.leader.rebalance.enable': 'false' }, 3)

/** `name` is `topic-partition`. */
function stateOf(stage: Stage, node: number, name: string) {
  const [topic, partition] = name.split('-')
  return stage.cluster.node(node).running?.controller.image.topicByName(topic!)?.partitions[Number(partition)]
}

/** Writes a record to the leader that `node` knows, and returns once it is acknowledged. The value is also the key. */
async function write(stage: Stage, node: number, name: string, value: string, key = value): Promise<void> {
  for (let attempt = 0; attempt < 60; attempt++) {
    const state = stateOf(stage, node, name)
    if (state !== undefined && state.leader > 0 && stage.cluster.node(state.leader).running !== undefined) {
      const record = { timestamp: stage.cluster.clock.wallMs(), key: Buffer.from(key), value: Buffer.from(value) }
      const partitionData = [{ index: state.partition, records: buildRecordBatch({ records: [record] }) }]
      const topicData = [{ name: state.topic, topicId: ZERO_TOPIC_ID, partitionData }]
      const request = { acks: -1, timeoutMs: 20_000, topicData }
      const response = await stage.ask(ProduceApi, request, { node: state.leader, version: 12 })
      if (response?.responses[0]!.partitionResponses[0]!.errorCode === 0) return
    }
    await stage.pass(500)
  }
  throw new Error(`${name} does not accept ${value}`)
}

async function valuesIn(stage: Stage, node: number, directory: string): Promise<string[]> {
  const { disk } = stage.cluster.node(node)
  const values: string[] = []
  for (const file of (await disk.list(directory)).filter((name) => name.endsWith('.log'))) {
    const bytes = await disk.readFile(`${directory}/${file}`)
    for (const { position } of batchesOf(bytes))
      for (const { value } of recordsOf(bytes, { at: position, decompressedBytesMax: 1 << 20 }))
        values.push(value!.toString())
  }
  return values
}

/** Returns the values in the stray directories that a node reports, by partition. */
async function saved(stage: Stage, node: number): Promise<Record<string, string[]>> {
  const listing = stage.node(node).logs.strayLogs()
  await stage.pass(1_500)
  const found: Record<string, string[]> = {}
  for (const { partition, path } of await listing)
    (found[partition] ??= []).push(...(await valuesIn(stage, node, path)))
  return found
}

async function expectReplicas(stage: Stage, name: string, values: readonly string[]): Promise<void> {
  await stage.until(() => stateOf(stage, 3, name)?.isr.length === stateOf(stage, 3, name)!.replicas.length)
  await stage.pass(3_000)
  const state = stateOf(stage, 3, name)!
  for (const node of state.replicas) expect(await valuesIn(stage, node, `/data/${name}`)).toEqual(values)
  expect(
    (stage.node(3).controller.image.unreconciled.get(state.topicId, state.partition) ?? []).filter((id) =>
      state.isr.includes(id)
    )
  ).toEqual([])
}

async function electUnclean(stage: Stage, node: number, topic: string): Promise<void> {
  await stage.until(() => stateOf(stage, node, `${topic}-0`)?.leader === -1)
  await stage.pass(2_000)
  const topicPartitions = [{ topic, partitions: [0] }]
  await stage.ask(ElectLeadersApi, { electionType: 1, topicPartitions, timeoutMs: 10_000 }, { node })
}

async function grow(stage: Stage, node: number): Promise<void> {
  const topics = [{ name: 'orders', count: 2, assignments: [{ brokerIds: [1, 2, 3] }] }]
  const response = await stage.ask(CreatePartitionsApi, { topics, timeoutMs: 10_000, validateOnly: false }, { node })
  expect(response!.results[0]!.errorCode).toBe(0)
}

const kill = (stage: Stage, ...nodes: number[]): void => nodes.forEach((id) => stage.cluster.node(id).kill())

async function boot(stage: Stage, ...nodes: number[]): Promise<void> {
  for (const id of nodes) stage.cluster.node(id).boot()
  await stage.until(() => nodes.every((id) => stage.cluster.node(id).running?.readiness.ready === true))
}

describe('after a quorum recovery', () => {
  async function stoppedCluster(): Promise<Stage> {
    const stage = await start()
    for (const topic of ['orders', 'dropped']) {
      await createOn(stage, topic, [1, 2, 3])
      await write(stage, 1, `${topic}-0`, 'shared')
    }
    await stage.pass(1_000)
    kill(stage, 1, 2, 3)
    return stage
  }

  test.each(['keep running', 'are killed'])(
    'two old nodes that %s save what their own quorum accepted',
    async (how) => {
      const stage = await stoppedCluster()
      const diverge = async (node: number, values: readonly string[]): Promise<void> => {
        await grow(stage, node)
        await createOn(stage, 'twice', [1, 2, 3], node)
        for (const name of ['orders-0', 'orders-1', 'twice-0'])
          for (const value of values) await write(stage, node, name, value)
      }
      await recover(stage)
      await boot(stage, 1)
      await diverge(1, ['won', 'won again'])
      kill(stage, 1)
      await boot(stage, 2, 3)
      await createOn(stage, 'forgotten', [2, 3])
      await write(stage, 2, 'forgotten-0', 'lost')
      await stage.ask(
        DeleteTopicsApi,
        { topicNames: ['dropped'], topics: [], timeoutMs: 10_000 },
        { node: 2, version: 5 }
      )
      await diverge(2, ['lost'])
      if (how === 'are killed') kill(stage, 2, 3)
      for (const node of stage.cluster.nodes) node.boot()
      await stage.until(() => allVote(stage))

      await expectReplicas(stage, 'orders-0', ['shared', 'won', 'won again'])
      for (const name of ['orders-1', 'twice-0']) await expectReplicas(stage, name, ['won', 'won again'])
      await expectReplicas(stage, 'dropped-0', ['shared'])
      const lost = { 'orders-0': ['lost'], 'orders-1': ['lost'], 'twice-0': ['lost'], 'forgotten-0': ['lost'] }
      expect([await saved(stage, 1), await saved(stage, 3)]).toEqual([{}, lost])
      kill(stage, 2)
      await boot(stage, 2)
      expect(await saved(stage, 2)).toEqual(lost)
    }
  )

  test('the records of an earlier recovery from the same metadata are saved', async () => {
    const stage = await stoppedCluster()
    for (const node of [1, 2]) {
      await recover(stage, node)
      await boot(stage, node)
      await write(stage, node, 'orders-0', `on ${node}`)
      if (node === 1) kill(stage, 1)
      await stage.pass(60_000)
    }
    await boot(stage, 1, 3)
    await expectReplicas(stage, 'orders-0', ['shared', 'on 2'])
    expect([await saved(stage, 1), await saved(stage, 3)]).toEqual([{ 'orders-0': ['on 1'] }, {}])
  })
})

describe('after an unclean election', () => {
  /** Broker 1 is killed right after `writeAlone`, so its checkpoint does not show the records as committed. */
  async function leaderLost(writeAlone: (stage: Stage) => Promise<void>): Promise<Stage> {
    const stage = await start()
    await createOn(stage, 'orders', [1, 2])
    await write(stage, 1, 'orders-0', 'shared')
    kill(stage, 2)
    await writeAlone(stage)
    kill(stage, 1)
    await boot(stage, 2)
    await electUnclean(stage, 2, 'orders')
    await write(stage, 2, 'orders-0', 'won')
    return stage
  }
  const writeLost = (stage: Stage): Promise<void> => write(stage, 1, 'orders-0', 'lost')

  test('the old leader saves the records that only it had', async () => {
    const stage = await leaderLost(writeLost)
    await boot(stage, 1)
    await expectReplicas(stage, 'orders-0', ['shared', 'won'])
    expect(await saved(stage, 1)).toEqual({ 'orders-0': ['lost'] })
  })

  test('the old leader keeps its log if its replica was moved away in the meantime', async () => {
    const stage = await leaderLost(writeLost)
    const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, replicas: [2, 3] }] }]
    await stage.ask(AlterPartitionReassignmentsApi, { timeoutMs: 10_000, topics }, { node: 2 })
    await stage.until(() => stateOf(stage, 2, 'orders-0')!.replicas.join() === '2,3')
    await boot(stage, 1)
    await stage.pass(120_000)
    expect(await saved(stage, 1)).toEqual({ 'orders-0': ['shared', 'lost'] })
  })

  test('the old leader gets back the values that it had compacted away in favor of the lost records', async () => {
    const stage = await leaderLost(async (alone) => {
      await write(alone, 1, 'orders-0', 'lost', 'shared')
      const configs = { 'cleanup.policy': 'compact', 'segment.ms': '1000', 'min.cleanable.dirty.ratio': '0' }
      await alone.configure('orders', configs, ConfigResourceType.topic)
      await alone.pass(2_000)
      await write(alone, 1, 'orders-0', 'last')
      await alone.pass(120_000)
      expect(await valuesIn(alone, 1, '/data/orders-0')).toEqual(['lost', 'last'])
    })
    await boot(stage, 1)
    await expectReplicas(stage, 'orders-0', ['shared', 'won'])
    expect(await saved(stage, 1)).toEqual({ 'orders-0': ['lost', 'last'] })
  })

  test('a replica that has no room for the copy keeps its log until there is room', async () => {
    const stage = await leaderLost(writeLost)
    stage.cluster.node(1).storage.faults.freeBytes = 0
    stage.cluster.node(1).boot()
    await stage.pass(20_000)
    expect(await valuesIn(stage, 1, '/data/orders-0')).toEqual(['shared', 'lost'])
    stage.cluster.node(1).storage.faults.freeBytes = Infinity
    await expectReplicas(stage, 'orders-0', ['shared', 'won'])
    expect(await saved(stage, 1)).toEqual({ 'orders-0': ['lost'] })
  })
})

test('an ordinary failover saves nothing when it truncates a record that was never committed', async () => {
  const stage = await start()
  await createOn(stage, 'orders', [1, 2, 3])
  await write(stage, 1, 'orders-0', 'shared')
  const log = stage.node(1).logs.get(stateOf(stage, 1, 'orders-0')!.topicId, PartitionIndex(0))!
  const records = buildRecordBatch({ records: [{ timestamp: 1, key: null, value: Buffer.from('uncommitted') }] })
  for (const other of [2, 3]) stage.cluster.network.cut(1, other)
  log.appendAsLeader(records, { leaderEpoch: log.lastEpoch, origin: 'client' })
  await stage.until(() => log.flushedOffset === 2)
  kill(stage, 1)
  stage.cluster.network.healAll()
  await write(stage, 2, 'orders-0', 'won')
  await boot(stage, 1)
  await expectReplicas(stage, 'orders-0', ['shared', 'won'])
  expect(await saved(stage, 1)).toEqual({})
})
