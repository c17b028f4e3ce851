// Uses complete nodes to test how a call reaches the share coordinator and its log.
import { LeaderEpoch, PartitionIndex } from '@gregor/base'
import { partitionFor, type SharePartitionKey, type ShareStates, type StateChange } from '@gregor/coordinator'
import { ErrorCode } from '@gregor/protocol'
import { ApiVersionsApi } from '@gregor/protocol/messages/api-versions'
import { FindCoordinatorApi } from '@gregor/protocol/messages/find-coordinator'
import { ReadShareGroupStateApi } from '@gregor/protocol/messages/read-share-group-state'
import { expect, test } from '@jest/globals'
import { Stage } from '../support/stage.ts'

const topic = '__share_group_state'
const prefix = 'share.coordinator.state.topic'
const onePartition = { [`${prefix}.num.partitions`]: 1 }
const alone = { [`${prefix}.replication.factor`]: 1, [`${prefix}.min.isr`]: 1 }
const ticket = { coordinatorPartition: 0, coordinatorEpoch: 0, sequence: 0 }

const change = (more: Partial<StateChange>): StateChange => ({
  stateEpoch: 1,
  leaderEpoch: 0,
  startOffset: 0,
  deliveryCompleteCount: 0,
  stateBatches: [],
  logEpochs: [],
  notes: [],
  ...more
})

/** Makes a call on a node and advances time until it completes. */
async function call<Reply>(stage: Stage, node: number, ask: (states: ShareStates) => Promise<Reply>) {
  const startMs = stage.cluster.time.nowMs
  let response: Reply | undefined
  void ask(stage.node(node).shareStates).then((given) => (response = given))
  await stage.until(() => response !== undefined)
  return { ...response!, tookMs: stage.cluster.time.nowMs - startMs }
}

async function keyIn(stage: Stage): Promise<SharePartitionKey> {
  await stage.createTopic('jobs')
  await stage.pass(100)
  return {
    groupId: 'workers',
    topicId: stage.node().controller.image.topicByName('jobs')!.id,
    partition: PartitionIndex(0)
  }
}

/** Starts a cluster with one share partition. A leader has already read the partition's state. */
async function inUse(settings: Readonly<Record<string, number>>, nodeCount: number) {
  const stage = await Stage.start(settings, nodeCount)
  const key = await keyIn(stage)
  const made = await call(stage, 1, (states) => states.initialize(key, { stateEpoch: 1, startOffset: 0, ticket }))
  const read = await call(stage, 1, (states) => states.read(key, LeaderEpoch(0)))
  expect([made.errorCode, read.errorCode]).toEqual([ErrorCode.NONE, ErrorCode.NONE])
  const { partitions } = stage.node().controller.image.topicByName(topic)!
  const { leader, replicas } = partitions[0]!
  return { stage, key, partitions, coordinator: leader, followers: replicas.filter((id) => id !== leader) }
}

test('share.coordinator.state.topic.num.partitions, share.coordinator.state.topic.replication.factor, share.coordinator.state.topic.segment.bytes, share.coordinator.state.topic.min.isr: these settings apply to __share_group_state', async () => {
  const { stage, key, partitions } = await inUse(
    {
      [`${prefix}.num.partitions`]: 3,
      [`${prefix}.replication.factor`]: 2,
      [`${prefix}.segment.bytes`]: 1234,
      [`${prefix}.min.isr`]: 1
    },
    2
  )
  expect(partitions.map(({ replicas }) => replicas.length)).toEqual([2, 2, 2])
  expect(stage.log(topic).config).toMatchObject({
    'segment.bytes': 1234,
    'retention.ms': -1,
    'cleanup.policy': ['delete']
  })
  expect(stage.node().controller.image.configOverrides(2, topic).get('min.insync.replicas')).toBe('1')

  const name = `workers:${key.topicId}:0`
  const found = await stage.ask(FindCoordinatorApi, { keyType: 2, coordinatorKeys: [name, 'workers'] })
  expect(found!.coordinators).toMatchObject([
    { errorCode: ErrorCode.NONE, nodeId: partitions[partitionFor(name, 3)]!.leader },
    { errorCode: ErrorCode.INVALID_REQUEST, nodeId: -1 }
  ])
})

test('if there are too few brokers to create the state topic, the error names the config key', async () => {
  const stage = await Stage.start()
  const key = await keyIn(stage)
  const refusal = {
    errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE,
    errorMessage: expect.stringMatching(
      /when 3 brokers are alive\. Only 1 is alive.*lower share.coordinator.state.topic.replication.factor in .* restart them$/
    )
  }
  expect(
    await call(stage, 1, (states) => states.initialize(key, { stateEpoch: 1, startOffset: 0, ticket }))
  ).toMatchObject(refusal)
  const found = await stage.ask(FindCoordinatorApi, { keyType: 2, coordinatorKeys: [`workers:${key.topicId}:0`] })
  expect(found!.coordinators).toMatchObject([refusal])
  expect(await call(stage, 1, (states) => states.readSummary(key))).toMatchObject({ errorCode: 0, startOffset: -1 })
  expect(await call(stage, 1, (states) => states.delete(key, ticket))).toMatchObject({ errorCode: 0 })
})

test('the share state APIs are not available to clients', async () => {
  const stage = await Stage.start()
  const versions = await stage.ask(ApiVersionsApi, { clientSoftwareName: 'test', clientSoftwareVersion: '1' })
  expect(versions!.apiKeys.filter(({ apiKey }) => apiKey >= 83 && apiKey <= 87)).toEqual([])
  expect(await stage.ask(ReadShareGroupStateApi, { groupId: 'workers', topics: [] })).toBeUndefined()
})

test.each(['kill', 'freeze'] as const)('a write reaches the new coordinator after a %s', async (fault) => {
  const { stage, key, coordinator, followers } = await inUse(onePartition, 3)
  const caller = followers[0]!
  await call(stage, caller, (states) => states.write(key, change({ startOffset: 5 })))
  stage.cluster.node(coordinator)[fault]()
  const written = call(stage, caller, (states) => states.write(key, change({ startOffset: 9 })))
  let movedAtMs = Infinity
  stage.node(caller).controller.onDelta(({ partitions }) => {
    if (partitions.some(({ after }) => after.topic === topic && after.leader !== coordinator)) {
      movedAtMs = Math.min(movedAtMs, stage.cluster.time.nowMs)
    }
  })
  expect((await written).errorCode).toBe(ErrorCode.NONE)
  expect(stage.cluster.time.nowMs - movedAtMs).toBeLessThan(200)
  expect((await call(stage, caller, (states) => states.readSummary(key))).startOffset).toBe(9)
})

test('a call times out if no coordinator becomes available, and fails if the calling broker stops', async () => {
  const { stage, key, coordinator } = await inUse({ ...onePartition, ...alone }, 3)
  const caller = (coordinator % 3) + 1
  stage.cluster.node(coordinator).freeze()
  const { errorCode, tookMs } = await call(stage, caller, (states) => states.write(key, change({})))
  expect(errorCode).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE)
  expect(tookMs).toBeGreaterThanOrEqual(10_000)
  expect(tookMs).toBeLessThanOrEqual(15_000)
  const stopped = await call(stage, caller, (states) => {
    stage.cluster.node(caller).stop()
    return states.write(key, change({}))
  })
  expect(stopped.errorMessage).toBe('This broker is shutting down')
})

test.each([
  [100, true],
  [10_000, false]
])(
  'share.coordinator.write.timeout.ms: determines whether a write is retried when a follower is unresponsive (%i)',
  async (timeoutMs, again) => {
    const settings = { ...onePartition, 'share.coordinator.write.timeout.ms': timeoutMs }
    const { stage, key, coordinator, followers } = await inUse(settings, 3)
    const before = stage.log(topic, coordinator).logEndOffset
    stage.cluster.node(followers[0]!).freeze()
    expect((await call(stage, coordinator, (states) => states.write(key, change({})))).errorCode).toBe(ErrorCode.NONE)
    expect(stage.log(topic, coordinator).logEndOffset - before > 1).toBe(again)
  }
)

test('share state larger than 1 MB is saved, pruned on all replicas, and loaded by the next coordinator', async () => {
  const { stage, key, coordinator, followers } = await inUse(
    { ...onePartition, [`${prefix}.prune.interval.ms`]: 1000 },
    3
  )
  const caller = followers[0]!
  const stateBatches = Array.from({ length: 70_000 }, (_, offset) => ({
    firstOffset: offset,
    lastOffset: offset,
    deliveryState: offset % 2 === 0 ? 0 : 2,
    deliveryCount: 1
  }))
  expect((await call(stage, caller, (states) => states.write(key, change({ stateBatches })))).errorCode).toBe(0)
  const logs = [coordinator, ...followers].map((id) => stage.log(topic, id))
  await stage.until(() =>
    logs.every(({ logStartOffset, logEndOffset }) => logStartOffset >= 3 && logEndOffset - logStartOffset === 1)
  )
  stage.cluster.node(coordinator).kill()
  const read = await call(stage, caller, (states) => states.read(key, LeaderEpoch(1)))
  expect([read.stateBatches.length, read.stateBatches.at(-1)]).toEqual([stateBatches.length, stateBatches.at(-1)])
}, 60_000)
