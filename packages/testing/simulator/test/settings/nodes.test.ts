import { describe, expect, test } from '@jest/globals'
import { ZERO_TOPIC_ID } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { FindCoordinatorApi } from '@gregor/protocol/messages/find-coordinator'
import { InitProducerIdApi } from '@gregor/protocol/messages/init-producer-id'
import { OffsetCommitApi } from '@gregor/protocol/messages/offset-commit'
import { Stage } from '../support/stage.ts'

/** Triggers creation of the offsets topic (key type 0) or the transaction state topic (key type 1). */
async function findCoordinator(stage: Stage, keyType: number): Promise<void> {
  for (let attempts = 0; attempts < 20; attempts++) {
    const response = await stage.ask(FindCoordinatorApi, { keyType, coordinatorKeys: ['x'] })
    if (response?.coordinators[0]?.errorCode === ErrorCode.NONE) return
    await stage.pass(100)
  }
  throw new Error('there is no coordinator')
}

describe('internal topics', () => {
  test('offsets.topic.num.partitions, offsets.topic.replication.factor, offsets.topic.segment.bytes: these settings apply to __consumer_offsets', async () => {
    const settings = {
      'offsets.topic.num.partitions': 3,
      'offsets.topic.replication.factor': 2,
      'offsets.topic.segment.bytes': 1234
    }
    const stage = await Stage.start(settings, 2)
    await findCoordinator(stage, 0)
    const { partitions } = stage.node().controller.image.topicByName('__consumer_offsets')!
    expect(partitions.map(({ replicas }) => replicas.length)).toEqual([2, 2, 2])
    expect(stage.log('__consumer_offsets').config['segment.bytes']).toBe(1234)
  })

  test('transaction.state.log.num.partitions, transaction.state.log.replication.factor, transaction.state.log.segment.bytes, transaction.state.log.min.isr: these settings apply to __transaction_state', async () => {
    const settings = {
      'transaction.state.log.num.partitions': 3,
      'transaction.state.log.replication.factor': 2,
      'transaction.state.log.segment.bytes': 1234,
      'transaction.state.log.min.isr': 1
    }
    const stage = await Stage.start(settings, 2)
    await findCoordinator(stage, 1)
    const { image } = stage.node().controller
    const { partitions } = image.topicByName('__transaction_state')!
    expect(partitions.map(({ replicas }) => replicas.length)).toEqual([2, 2, 2])
    expect(stage.log('__transaction_state').config['segment.bytes']).toBe(1234)
    expect(image.configOverrides(2, '__transaction_state').get('min.insync.replicas')).toBe('1')
  })
})

test('transaction.max.timeout.ms: a producer cannot request a longer timeout', async () => {
  const small = { 'transaction.state.log.replication.factor': 1, 'transaction.state.log.min.isr': 1 }
  const stage = await Stage.start({ ...small, 'transaction.max.timeout.ms': 5000 })
  await findCoordinator(stage, 1)
  const init = async (transactionTimeoutMs: number): Promise<unknown> =>
    (await stage.ask(InitProducerIdApi, { transactionalId: 'x', transactionTimeoutMs }, { version: 4 }))?.errorCode
  expect([await init(5001), await init(5000)]).toEqual([ErrorCode.INVALID_TRANSACTION_TIMEOUT, ErrorCode.NONE])
})

test.each([
  [100, ErrorCode.COORDINATOR_NOT_AVAILABLE],
  [10_000, ErrorCode.NONE]
])(
  'offsets.commit.timeout.ms: with a timeout of %i ms, a commit returns error code %i if a follower is unresponsive',
  async (timeoutMs, code) => {
    const settings = { 'offsets.topic.num.partitions': 1, 'offsets.topic.replication.factor': 2 }
    const stage = await Stage.start({ ...settings, 'offsets.commit.timeout.ms': timeoutMs }, 3)
    await findCoordinator(stage, 0)
    await stage.createTopic('t')
    const { leader, replicas } = stage.node().controller.image.topicByName('__consumer_offsets')!.partitions[0]!
    stage.cluster.node(replicas.find((id) => id !== leader)!).freeze()
    const partitions = [{ partitionIndex: 0, committedOffset: 1, committedMetadata: null }]
    const topics = [{ name: 't', topicId: ZERO_TOPIC_ID, partitions }]
    const response = await stage.ask(
      OffsetCommitApi,
      { groupId: 'g', memberId: '', topics },
      { node: leader, version: 8 }
    )
    expect(response!.topics[0]!.partitions[0]!.errorCode).toBe(code)
  }
)

describe('liveness', () => {
  test('broker.heartbeat.interval.ms: a broker whose heartbeat interval is too long is fenced', async () => {
    const elections = async (intervalMs: number): Promise<number> => {
      const stage = await Stage.start({ 'broker.session.timeout.ms': 3000, 'broker.heartbeat.interval.ms': intervalMs })
      await stage.createTopic('t')
      await stage.pass(10_000)
      return stage.node().controller.image.topicByName('t')!.partitions[0]!.leaderEpoch
    }
    // A fenced broker immediately sends a heartbeat and is unfenced again, so the test counts leader changes instead of
    // fencings.
    expect(await elections(1000)).toBe(0)
    expect(await elections(8000)).toBeGreaterThan(0)
  })

  test.each([true, false])(
    'controlled.shutdown.enable: determines whether leadership moves before a broker stops (%s)',
    async (enable) => {
      const stage = await Stage.start({ 'controlled.shutdown.enable': String(enable) }, 3)
      await stage.createTopic('t', {}, 3)
      await stage.pass(1000)
      const partition = () => stage.cluster.active?.controller.image.topicByName('t')?.partitions[0]
      const { leader } = partition()!
      const node = stage.cluster.node(leader)
      node.stop()
      let moved = false
      await stage.cluster.run(10_000, () => {
        if (node.up) moved ||= partition()?.leader !== leader && partition()?.leader !== undefined
        return !node.up
      })
      expect(moved).toBe(enable)
    }
  )

  test('controller.quorum.election.timeout.ms: an active controller steps down if it does not hear from a majority within the timeout', async () => {
    const stepsDownAfterMs = async (timeoutMs: number): Promise<number> => {
      const stage = await Stage.start({ 'controller.quorum.election.timeout.ms': timeoutMs }, 3)
      const active = stage.cluster.nodes.find(({ running }) => running?.controller.isActive === true)!
      for (const node of stage.cluster.nodes) if (node !== active) node.freeze()
      const { nowMs } = stage.cluster.time
      await stage.until(() => !active.running!.controller.isActive)
      return stage.cluster.time.nowMs - nowMs
    }
    expect(await stepsDownAfterMs(500)).toBeLessThan(1500)
    expect(await stepsDownAfterMs(5000)).toBeGreaterThan(3000)
  })
})

test('log.dirs, metadata.log.dir: logs are spread over log.dirs, and the metadata is stored in metadata.log.dir', async () => {
  const stage = await Stage.start({ 'log.dirs': '/a,/b', 'metadata.log.dir': '/m' })
  await stage.createTopic('t')
  await stage.createTopic('u')
  const { disk } = stage.cluster.node(1)
  const places = await Promise.all(['/a', '/b', '/m'].map((directory) => disk.list(directory)))
  expect(places.map((names) => names.filter((name) => /^[tu]-0$/.test(name)).length)).toEqual([1, 1, 0])
  expect(places[2]).toContain('meta.properties')
})
