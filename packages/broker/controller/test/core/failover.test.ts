import { describe, expect, test } from '@jest/globals'
import { createPartitions } from '../../src/core/admin/create-partitions.ts'
import { PreferredLeaders } from '../../src/core/preferred-leaders.ts'
import { CoreHarness } from '../support/core-harness.ts'

/** Creates three brokers and a single-partition topic with a replica on each. */
function threeBrokers(configs: Readonly<Record<string, string>> = { 'min.insync.replicas': '2' }): CoreHarness {
  const controller = new CoreHarness()
  controller.up(1, 2, 3)
  controller.createTopic('t', [[1, 2, 3]], configs)
  return controller
}

describe('when a broker dies', () => {
  test('the next in-sync replica takes over as leader in a new epoch', () => {
    const controller = threeBrokers()
    expect(controller.state('t')).toBe('leader 1 epoch 0 isr 1,2,3')
    controller.fence(1)
    expect(controller.state('t')).toBe('leader 2 epoch 1 isr 2,3')
  })

  test('a dead follower leaves the ISR, and the leader epoch is unchanged', () => {
    const controller = threeBrokers()
    controller.fence(3)
    expect(controller.state('t')).toBe('leader 1 epoch 0 isr 1,2')
    expect(controller.partition('t').partitionEpoch).toBe(1)
  })

  test('a replica stays eligible to lead if removing it from the ISR makes the ISR smaller than min.insync.replicas', () => {
    const controller = threeBrokers()
    controller.fence(3)
    controller.fence(2)
    expect(controller.state('t')).toBe('leader 1 epoch 0 isr 1 elr 2')
    controller.fence(1)
    expect(controller.state('t')).toBe('leader -1 epoch 1 isr  elr 1,2')
    controller.beat(3)
    expect(controller.state('t')).toBe('leader -1 epoch 1 isr  elr 1,2')
    controller.beat(2)
    expect(controller.state('t')).toBe('leader 2 epoch 2 isr 2 elr 1')
    expect(controller.wishIsr('t', [2, 3])).toBe(0)
    expect(controller.state('t')).toBe('leader 2 epoch 2 isr 2,3')
  })

  test('unclean.leader.election.enable: an unclean election happens only if this config allows it', () => {
    const controller = new CoreHarness()
    controller.up(1, 2)
    controller.createTopic('safe', [[1, 2]])
    controller.createTopic('loose', [[1, 2]], { 'unclean.leader.election.enable': 'true' })
    controller.fence(2)
    for (const topic of ['safe', 'loose']) expect(controller.state(topic)).toBe('leader 1 epoch 0 isr 1')
    controller.fence(1)
    controller.beat(2)
    expect(controller.state('safe')).toBe('leader -1 epoch 1 isr  elr 1')
    expect(controller.state('loose')).toBe('leader 2 epoch 2 isr 2')
  })

  test('broker.session.timeout.ms: a broker is fenced after the timeout unless it sends heartbeats', () => {
    const controller = threeBrokers()
    for (let second = 0; second < 12; second++) {
      controller.pass(1000)
      controller.beat(2)
      controller.beat(3)
    }
    expect(controller.state('t')).toBe('leader 2 epoch 1 isr 2,3')
  })

  test('the controller does not fence brokers if it missed their heartbeats because the controller itself was paused', () => {
    const controller = threeBrokers()
    controller.pass(500)
    controller.nowMs += 60_000
    controller.pass(250)
    expect(controller.state('t')).toBe('leader 1 epoch 0 isr 1,2,3')
  })
})

describe('when a broker returns', () => {
  test('the broker is unfenced only once it has applied the changes made while it was down', () => {
    const controller = threeBrokers()
    controller.fence(3)
    expect(controller.beat(3, { appliedIndex: controller.index - 1 }).fenced).toBe(true)
    expect(controller.beat(3).fenced).toBe(false)
  })

  test('the broker gets its leaderships back shortly after it rejoins the ISR', () => {
    const controller = threeBrokers()
    controller.fence(1)
    controller.beat(1)
    expect(controller.wishIsr('t', [1, 2, 3])).toBe(0)
    controller.pass(500)
    expect(controller.state('t')).toBe('leader 2 epoch 1 isr 1,2,3')
    controller.pass(1000)
    expect(controller.state('t')).toBe('leader 1 epoch 2 isr 1,2,3')
  })

  test('leader.imbalance.check.interval.seconds: a new controller restores preferred leaders within that interval', () => {
    const controller = new CoreHarness({ 'leader.imbalance.check.interval.seconds': '7' })
    controller.up(1, 2)
    controller.createTopic('t', [[1, 2]])
    controller.fence(1)
    controller.beat(1)
    controller.wishIsr('t', [1, 2])
    const { state } = controller.core
    const next = new PreferredLeaders(0, state.config.values)
    expect(next.due(state, 6999)).toEqual([])
    expect(next.due(state, 7000)).toMatchObject([{ leader: 1 }])
  })

  test('auto.leader.rebalance.enable: leaderships do not move back if this config is false', () => {
    const controller = new CoreHarness({ 'auto.leader.rebalance.enable': 'false' })
    controller.up(1, 2)
    controller.createTopic('t', [[1, 2]])
    controller.fence(1)
    controller.beat(1)
    controller.wishIsr('t', [1, 2])
    controller.pass(5000)
    expect(controller.state('t')).toBe('leader 2 epoch 1 isr 1,2')
  })

  test('a new incarnation gets a new epoch, and the old epoch becomes invalid', () => {
    const controller = threeBrokers()
    const before = controller.epoch(1)
    expect(controller.register(1).type).toBe('conflict')
    controller.fence(1)
    expect(controller.register(1)).toEqual({ type: 'registered', brokerEpoch: controller.index })
    expect(controller.epoch(1)).toBeGreaterThan(before)
    controller.beat(1)
    expect(controller.state('t')).toBe('leader 2 epoch 1 isr 2,3')
  })

  test('an incarnation keeps its epoch if it registers again', () => {
    const controller = new CoreHarness()
    controller.register(1, { incarnationId: 'same' })
    const epoch = controller.epoch(1)
    expect(controller.register(1, { incarnationId: 'same' })).toEqual({ type: 'registered', brokerEpoch: epoch })
  })

  test('the last replica is not elected if it comes back with an empty disk', () => {
    const controller = threeBrokers()
    for (const id of [3, 2, 1]) controller.fence(id)
    expect(controller.state('t')).toBe('leader -1 epoch 1 isr  elr 1,2')
    controller.register(1, { storageId: 'new disk' })
    controller.beat(1)
    expect(controller.state('t')).toBe('leader -1 epoch 1 isr  elr 2')
    controller.register(2)
    controller.beat(2)
    expect(controller.state('t')).toBe('leader 2 epoch 2 isr 2')
  })

  test('after an unclean shutdown, the broker becomes ineligible to lead, but only for topics that acknowledge records before flushing them', () => {
    const controller = new CoreHarness()
    controller.up(1, 2)
    controller.createTopic('flushed', [[1, 2]], { 'min.insync.replicas': '2' })
    controller.createTopic('cached', [[1, 2]], { 'min.insync.replicas': '2', 'flush.before.ack': 'false' })
    controller.fence(2)
    controller.fence(1)
    controller.register(1)
    expect(controller.state('flushed')).toBe('leader -1 epoch 1 isr  elr 1,2')
    expect(controller.state('cached')).toBe('leader -1 epoch 1 isr  elr 2')
    controller.register(2)
    expect(controller.state('cached')).toBe('leader -1 epoch 1 isr  last 2')
    controller.beat(2)
    expect(controller.state('cached')).toBe('leader 2 epoch 2 isr 2')
  })

  test('a broker that was restored from an older copy leads only partitions that have no other replica', () => {
    const controller = new CoreHarness()
    controller.up(1, 2)
    const copied = controller.epoch(1)
    controller.fence(1)
    controller.register(1, { previousBrokerEpoch: copied })
    controller.beat(1)
    controller.createTopic('default', [[1, 2]])
    controller.createTopic('safe', [[1, 2]], { 'min.insync.replicas': '2' })
    controller.createTopic('single', [[1]])
    for (const id of [2, 1]) controller.fence(id)
    controller.register(1, { previousBrokerEpoch: copied })
    // The election of a last known leader is reported as unclean.
    expect(controller.state('single')).toBe('leader -1 epoch 1 isr  last 1')
    controller.beat(1)
    controller.up(2)
    expect(['default', 'safe', 'single'].map((topic) => controller.state(topic))).toEqual([
      'leader -1 epoch 1 isr ',
      'leader 2 epoch 2 isr 2',
      'leader 1 epoch 2 isr 1'
    ])
  })

  test('the broker stays eligible to lead after a clean shutdown', () => {
    const controller = new CoreHarness()
    controller.up(1, 2)
    controller.createTopic('cached', [[1, 2]], { 'min.insync.replicas': '2', 'flush.before.ack': 'false' })
    controller.fence(2)
    const epoch = controller.epoch(2)
    controller.register(2, { previousBrokerEpoch: epoch })
    expect(controller.state('cached')).toBe('leader 1 epoch 0 isr 1 elr 2')
  })
})

describe('a partition that is created while brokers are down', () => {
  function createdWithout(down: number[], configs: Readonly<Record<string, string>>): CoreHarness {
    const controller = new CoreHarness()
    for (const id of [1, 2, 3]) {
      controller.register(id, { rack: id === 3 ? 'west' : 'east' })
      controller.beat(id)
    }
    for (const id of down) controller.fence(id)
    controller.createTopic('t', [[1, 2, 3]], configs)
    return controller
  }

  test('gets a new leader if its only in-sync replica loses its disk before anything could be committed', () => {
    const controller = createdWithout([2, 3], { 'min.insync.replicas': '2' })
    controller.fence(1)
    controller.register(1, { storageId: 'new disk' })
    controller.beat(1)
    expect(controller.state('t')).toBe('leader -1 epoch 1 isr  elr 2,3')
    controller.up(3)
    expect(controller.state('t')).toBe('leader 3 epoch 2 isr 3 elr 2')
  })

  test.each([
    [[2, 3], { 'min.insync.replicas': '2' }, 'isr 1 elr 2,3'],
    [[2, 3], { 'min.insync.replicas': '1' }, 'isr 1'],
    [[3], { 'min.insync.replicas': '2' }, 'isr 1,2'],
    [[3], { 'min.insync.racks': '2' }, 'isr 1,2 elr 3'],
    [[2], { 'min.insync.racks': '2' }, 'isr 1,3']
  ])('has eligible replicas only if it cannot commit records: %j down, %j', (down, configs, members) => {
    const controller = createdWithout(down, configs)
    const topics = [{ name: 't', count: 2, assignments: [{ brokerIds: [1, 2, 3] }] }]
    controller.ask(createPartitions({ topics, timeoutMs: 1000, validateOnly: false }))
    for (const index of [0, 1]) expect(controller.state('t', index)).toBe(`leader 1 epoch 0 ${members}`)
  })

  test('has no eligible replicas once enough replicas are in sync', () => {
    const controller = createdWithout([2, 3], { 'min.insync.replicas': '2' })
    controller.up(2)
    expect(controller.wishIsr('t', [1, 2])).toBe(0)
    expect(controller.state('t')).toBe('leader 1 epoch 0 isr 1,2')
  })
})

describe('during a controlled shutdown', () => {
  test('the broker is allowed to stop only after its leaderships have moved', () => {
    const controller = threeBrokers()
    expect(controller.beat(1, { wantShutdown: true })).toMatchObject({ mayShutDown: false })
    expect(controller.state('t')).toBe('leader 2 epoch 1 isr 2,3')
    const behind = controller.index - 1
    expect(controller.beat(1, { wantShutdown: true, appliedIndex: behind })).toMatchObject({ mayShutDown: false })
    expect(controller.beat(1, { wantShutdown: true })).toMatchObject({ mayShutDown: true })
  })

  test('the broker gets no new leaderships and joins no ISR', () => {
    const controller = threeBrokers()
    controller.beat(1, { wantShutdown: true })
    expect(controller.wishIsr('t', [1, 2, 3])).toBe(107)
    controller.createTopic('new', [[1, 2]])
    expect(controller.state('new')).toBe('leader 2 epoch 0 isr 2')
  })
})

describe('a new active controller', () => {
  test('completes a change that its predecessor left unfinished', () => {
    const controller = threeBrokers()
    const { image } = controller
    // The previous controller fenced broker 1, and died before it wrote the partition changes.
    const epoch = controller.epoch(1)
    const fencing = {
      type: 'brokerFencing',
      brokerId: 1,
      brokerEpoch: epoch,
      fenced: true,
      inControlledShutdown: false
    }
    image.replay(++controller.index, [fencing as never])
    expect(controller.state('t')).toBe('leader 1 epoch 0 isr 1,2,3')
    controller.ask(controller.core.activate('other cluster'))
    expect(controller.state('t')).toBe('leader 2 epoch 1 isr 2,3')
    expect(image.clusterId).toBe('cluster')
  })
})
