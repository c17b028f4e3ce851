import { BrokerId, silentLogger } from '@gregor/base'
import { parseBrokerConfig } from '@gregor/config'
import { supportedFeatures } from '@gregor/metadata'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import { planRecovery, type RecoveryPlan } from '../../src/index.ts'
import { firstPort } from '../support/memory-network.ts'
import { TestCluster } from '../support/test-cluster.ts'

let cluster: TestCluster
beforeEach(async () => {
  cluster = new TestCluster()
  await cluster.start()
  await cluster.untilReady()
  await cluster.createTopic(1, 'orders')
})
afterEach(() => cluster.stop())

/** Returns the recovery plan for a stopped node, or the reason why no recovery can be planned. */
async function plan(id: number): Promise<RecoveryPlan | string> {
  const identity = { nodeId: id, incarnationId: 'recovery', features: supportedFeatures }
  const planned = await cluster.finish(
    planRecovery({
      nodeId: BrokerId(id),
      stored: await cluster.disks.get(id)!.load(),
      address: { host: '127.0.0.1', port: firstPort + id },
      configured: [],
      bootstrapServers: [],
      createPeers: (clusterId) => cluster.network.join({ ...identity, clusterId: () => clusterId }).peers,
      config: parseBrokerConfig(new Map([['node.id', String(id)]])).config,
      wallMs: Date.UTC(2026, 0) + cluster.time.nowMs,
      logger: silentLogger
    })
  )
  cluster.network.kill(id)
  return planned.ok ? planned.value : planned.error
}

async function loseDisks(...ids: number[]): Promise<void> {
  for (const id of ids) await cluster.kill(id)
  for (const id of ids) cluster.wipe(id)
  await cluster.start(...ids)
}

test('recovery is rejected while the other voters have a leader', async () => {
  await cluster.kill(1)
  await cluster.untilReady()
  expect(await plan(1)).toMatch(/^the quorum is working/)
})

test('recovery warns the operator if the unresponsive voters might still form a majority', async () => {
  await cluster.kill(1)
  await cluster.kill(2)
  await loseDisks(3)
  expect(await plan(1)).toMatchObject({ mayBeNeedless: true, nodes: [{ metadata: 'unknown' }, { metadata: 'lost' }] })
})

test('if the surviving replica of a partition was out of sync, recovery lists the partition and makes that replica the leader', async () => {
  // Node 1 restarts as a controller only. This lets it learn that its own broker is fenced and out of sync.
  await cluster.kill(1)
  cluster.controllersOnly.add(1)
  await cluster.start(1)
  await cluster.time.pass(15_000)
  await loseDisks(2, 3)
  await cluster.kill(1)
  const found = (await plan(1)) as RecoveryPlan
  expect(found.mayBeNeedless).toBe(false)
  expect(found.partitionsAtRisk).toEqual(
    [0, 1, 2].map((partition) => ({ topic: 'orders', partition, waitsFor: [], outOfSyncOn: [1] }))
  )
  await cluster.disks.get(1)!.write(found.write)
  cluster.controllersOnly.clear()
  await cluster.start(1)
  await cluster.untilReady()
  await cluster.time.until(() => cluster.voterIds().length === 3)
  expect(
    cluster
      .node(2)
      .image.topicByName('orders')!
      .partitions.map(({ leader }) => leader)
  ).toEqual([1, 1, 1])
})

test('if two nodes are recovered separately, the later recovery wins', async () => {
  for (const id of [1, 2, 3]) await cluster.kill(id)
  for (const id of [2, 1]) {
    await cluster.time.pass(60_000)
    await cluster.disks.get(id)!.write(((await plan(id)) as RecoveryPlan).write)
  }
  await cluster.start()
  await cluster.time.pass(20_000)
  await cluster.untilReady()
  expect([1, 2, 3].map((id) => cluster.voterIds(id))).toEqual([1, 2, 3].map(() => [1, 2, 3]))
  expect(cluster.failures).toEqual([])
})
