// Tests recovering the quorum from a single lagging node while the other nodes are down. Those nodes later return with
// their old disks.
import { CreatePartitionsApi } from '@gregor/protocol/messages/create-partitions'
import { DeleteTopicsApi } from '@gregor/protocol/messages/delete-topics'
import { expect, test } from '@jest/globals'
import { allVote, createOn, recover } from '../support/quorum-recovery.ts'
import { Stage } from '../support/stage.ts'

const stateOf = (stage: Stage, topic: string) => stage.node(2).controller.image.topicByName(topic)!.partitions[0]!

/**
 * Node 1 dies. The other nodes then accept new records, a new topic and a new partition. Node 1 never learns about
 * these changes.
 */
async function survivorBehind(): Promise<Stage> {
  const stage = await Stage.start({ 'min.insync.replicas': 2, 'auto.leader.rebalance.enable': 'false' }, 3)
  await createOn(stage, 'orders', [1, 2, 3])
  await createOn(stage, 'grown', [2])
  expect(await stage.produce('orders')).toBe(0)
  await stage.pass(1_000)
  stage.cluster.node(1).kill()
  await stage.until(() => stateOf(stage, 'orders').leader === 2)
  await stage.pass(1_000)
  await createOn(stage, 'forgotten', [2])
  const topics = [{ name: 'grown', count: 2, assignments: [{ brokerIds: [2] }] }]
  await stage.ask(CreatePartitionsApi, { topics, timeoutMs: 10_000, validateOnly: false }, { node: 2 })
  for (const topic of ['orders', 'orders', 'forgotten']) expect(await stage.produce(topic, { node: 2 })).toBe(0)
  return stage
}

test.each(['were stopped', 'kept running'])(
  'if the other nodes %s, quorum recovery keeps their records, logs and epochs',
  async (how) => {
    const stage = await survivorBehind()
    const { cluster } = stage
    const before = { ...stateOf(stage, 'orders'), brokerEpoch: stage.node(2).controller.image.appliedIndex }
    const allocating = stage.node(2).controller.client.allocateProducerIds()
    await stage.pass(1_000)
    const { first, count } = await allocating
    if (how === 'were stopped') for (const id of [2, 3]) cluster.node(id).kill()
    await recover(stage)
    for (const node of cluster.nodes) node.boot()
    await stage.until(() => allVote(stage))

    expect([1, 2, 3].map((id) => stage.log('orders', id).logEndOffset)).toEqual([3, 3, 3])
    const { image, lifecycle } = stage.node(1).controller
    expect(stateOf(stage, 'orders').leaderEpoch).toBeGreaterThan(before.leaderEpoch)
    expect(lifecycle.brokerEpoch).toBeGreaterThan(before.brokerEpoch)
    expect(image.nextProducerId).toBeGreaterThanOrEqual(first + count)
    expect(image.topicByName('forgotten')).toBeUndefined()
    await stage.pass(120_000)
    const names = await cluster.node(2).disk.list('/data')
    const stray = names.find((name) => /^forgotten-0\..*-stray$/.test(name))!
    expect((await cluster.node(2).disk.stat(`/data/${stray}/00000000000000000000.log`))!.size).toBeGreaterThan(0)
    expect(names).not.toContain('grown-1')

    // From now on, deleting a topic frees its disk space again.
    await stage.ask(DeleteTopicsApi, { topicNames: ['orders'], topics: [], timeoutMs: 10_000 }, { version: 5 })
    await stage.pass(120_000)
    expect((await cluster.node(2).disk.list('/data')).filter((name) => name.startsWith('orders'))).toEqual([])
  }
)

test('the surviving node serves clients on its own if the other nodes never return', async () => {
  const stage = await survivorBehind()
  for (const id of [2, 3]) stage.cluster.node(id).kill()
  await recover(stage)
  // Run the recovery again, as an operator would if a crash had hidden the result of the first run.
  await recover(stage)
  stage.cluster.node(1).boot()
  await stage.until(() => stage.cluster.node(1).running?.readiness.ready === true, 15_000)
  await stage.pass(100)
  expect(stage.node(1).controller.image.topicByName('orders')!.partitions[0]!.leader).toBe(1)
  expect(stage.log('orders').logEndOffset).toBe(1)
})
