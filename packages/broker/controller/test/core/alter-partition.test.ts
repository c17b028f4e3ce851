import { BrokerEpoch, BrokerId, LeaderEpoch, PartitionEpoch, PartitionIndex, TopicId } from '@gregor/base'
import { describe, expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import { alterPartition } from '../../src/core/alter-partition.ts'
import { allocateProducerIds } from '../../src/core/producer-ids.ts'
import type { IsrChange } from '../../src/types.ts'
import { CoreHarness } from '../support/core-harness.ts'

function cluster(): CoreHarness {
  const controller = new CoreHarness()
  controller.up(1, 2, 3)
  controller.createTopic('t', [[1, 2, 3]])
  return controller
}

/**
 * Returns the error code for an ISR change request from broker 1. The request starts out valid, and `change` overrides
 * some of its fields.
 */
function outcome(controller: CoreHarness, change: Partial<IsrChange>, broker = 1): number {
  const { topicId, partition, leaderEpoch, partitionEpoch } = controller.partition('t')
  const members = [1, 2].map((id) => ({ brokerId: BrokerId(id), brokerEpoch: controller.epoch(id) }))
  const wish = { topicId, partition, leaderEpoch, partitionEpoch, isr: members, ...change }
  const request = { brokerId: BrokerId(broker), brokerEpoch: controller.epoch(broker), changes: [wish] }
  const response = controller.ask(alterPartition(request))
  return response.ok ? response.outcomes[0]!.errorCode : response.refusal.code
}

describe('an ISR change requested by the leader', () => {
  test('shrinks or expands the ISR and bumps the partition epoch each time', () => {
    const controller = cluster()
    expect(controller.wishIsr('t', [1, 2])).toBe(ErrorCode.NONE)
    expect(controller.state('t')).toBe('leader 1 epoch 0 isr 1,2')
    expect(controller.wishIsr('t', [1, 2, 3])).toBe(ErrorCode.NONE)
    expect(controller.state('t')).toBe('leader 1 epoch 0 isr 1,2,3')
    expect(controller.partition('t').partitionEpoch).toBe(2)
  })

  test('elects a new leader and makes the old one ineligible if the leader removes itself after a disk failure', () => {
    const controller = new CoreHarness()
    controller.up(1, 2)
    controller.createTopic('t', [[1, 2]], { 'min.insync.replicas': '2' })
    expect(controller.wishIsr('t', [2])).toBe(ErrorCode.NONE)
    expect(controller.state('t')).toBe('leader 2 epoch 1 isr 2')
  })

  test('gets a response that lists the replicas that have become eligible', () => {
    const controller = new CoreHarness()
    controller.up(1, 2)
    controller.createTopic('t', [[1, 2]], { 'min.insync.replicas': '2' })
    const self = { brokerId: BrokerId(1), brokerEpoch: controller.epoch(1) }
    const changes = [{ ...controller.partition('t'), isr: [self] }]
    expect(controller.ask(alterPartition({ ...self, changes }))).toMatchObject({ outcomes: [{ isr: [1], elr: [2] }] })
  })

  test('succeeds and changes nothing if the ISR already matches', () => {
    const controller = cluster()
    const { index } = controller
    expect(controller.wishIsr('t', [3, 2, 1])).toBe(ErrorCode.NONE)
    expect(controller.index).toBe(index)
  })

  const member = (id: number, epoch: number): IsrChange['isr'][number] => {
    return { brokerId: BrokerId(id), brokerEpoch: BrokerEpoch(epoch) }
  }
  const refused: [string, Partial<IsrChange>, number][] = [
    ['an unknown topic', { topicId: TopicId('unknown') }, ErrorCode.UNKNOWN_TOPIC_ID],
    ['an unknown partition', { partition: PartitionIndex(7) }, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
    ['a leader epoch that this controller has not heard of', { leaderEpoch: LeaderEpoch(5) }, ErrorCode.NOT_CONTROLLER],
    ['an old leader epoch', { leaderEpoch: LeaderEpoch(-1) }, ErrorCode.FENCED_LEADER_EPOCH],
    ['a non-replica in the ISR', { isr: [member(1, -1), member(9, -1)] }, ErrorCode.INVALID_REQUEST],
    ['an empty ISR', { isr: [] }, ErrorCode.INVALID_REQUEST],
    ['a member that has since restarted', { isr: [member(1, -1), member(2, 1)] }, ErrorCode.INELIGIBLE_REPLICA]
  ]
  test.each(refused)('is rejected for %s', (_, change, code) => {
    expect(outcome(cluster(), change)).toBe(code)
  })

  test('is rejected if it is based on an older partition epoch', () => {
    const controller = cluster()
    controller.wishIsr('t', [1, 2])
    const { partitionEpoch } = controller.partition('t')
    expect(outcome(controller, { partitionEpoch: PartitionEpoch(partitionEpoch - 1) })).toBe(
      ErrorCode.INVALID_UPDATE_VERSION
    )
    expect(controller.state('t')).toBe('leader 1 epoch 0 isr 1,2')
  })

  test('is rejected if it adds a fenced member', () => {
    const controller = cluster()
    controller.fence(2)
    expect(controller.wishIsr('t', [1, 2, 3])).toBe(ErrorCode.INELIGIBLE_REPLICA)
  })

  test('is rejected if it comes from a non-leader or a replaced incarnation', () => {
    const controller = cluster()
    expect(outcome(controller, {}, 2)).toBe(ErrorCode.INVALID_REQUEST)
    const request = { brokerId: BrokerId(1), brokerEpoch: BrokerEpoch(0), changes: [] }
    const response = controller.ask(alterPartition(request))
    expect(response).toMatchObject({ ok: false, refusal: { code: ErrorCode.STALE_BROKER_EPOCH } })
  })
})

describe('withdrawing a damaged replica', () => {
  const withdraw = (controller: CoreHarness, broker: number, change: Partial<IsrChange> = {}): number =>
    outcome(controller, { isr: [], withdraw: true, ...change }, broker)

  test('removes a follower from the ISR and bumps the leader epoch, so that its stale progress cannot bring it back', () => {
    const controller = cluster()
    const { leaderEpoch } = controller.partition('t')
    expect(withdraw(controller, 3)).toBe(ErrorCode.NONE)
    expect(controller.state('t')).toBe('leader 1 epoch 1 isr 1,2')
    const members = [1, 2, 3].map((id) => ({ brokerId: BrokerId(id), brokerEpoch: controller.epoch(id) }))
    expect(outcome(controller, { leaderEpoch, isr: members })).toBe(ErrorCode.FENCED_LEADER_EPOCH)
    expect(controller.wishIsr('t', [1, 2, 3])).toBe(ErrorCode.NONE)
  })

  test('starts a new leader epoch even if the damaged replica is in neither the ISR nor the ELR', () => {
    const controller = cluster()
    controller.wishIsr('t', [1, 2])
    expect(withdraw(controller, 3)).toBe(ErrorCode.NONE)
    expect(controller.state('t')).toBe('leader 1 epoch 1 isr 1,2')
  })

  test('elects another in-sync replica if the damaged replica is the leader', () => {
    const controller = cluster()
    expect(withdraw(controller, 1)).toBe(ErrorCode.NONE)
    expect(controller.state('t')).toBe('leader 2 epoch 1 isr 2,3')
  })

  test('leaves the partition waiting for a leader if the other eligible replicas are offline', () => {
    const controller = new CoreHarness()
    controller.up(1, 2)
    controller.createTopic('t', [[1, 2]], { 'min.insync.replicas': '2' })
    controller.fence(2)
    expect(controller.state('t')).toBe('leader 1 epoch 0 isr 1 elr 2')
    expect(withdraw(controller, 1)).toBe(ErrorCode.NONE)
    expect(controller.state('t')).toBe('leader -1 epoch 1 isr  elr 2')
    controller.up(2)
    expect(controller.state('t')).toBe('leader 2 epoch 2 isr 2')
  })

  test('is rejected and changes nothing if no other replica is complete', () => {
    const controller = cluster()
    controller.fence(2)
    controller.fence(3)
    controller.wishIsr('t', [1])
    expect(controller.state('t')).toBe('leader 1 epoch 0 isr 1')
    expect(withdraw(controller, 1)).toBe(ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE)
    expect(controller.state('t')).toBe('leader 1 epoch 0 isr 1')
  })

  test('elects another leader even if no other replica is complete, provided that unclean elections are allowed', () => {
    const controller = new CoreHarness()
    controller.up(1, 2)
    controller.createTopic('t', [[1, 2]], { 'unclean.leader.election.enable': 'true' })
    controller.wishIsr('t', [1])
    expect(withdraw(controller, 1)).toBe(ErrorCode.NONE)
    expect(controller.state('t')).toBe('leader 2 epoch 1 isr 2')
  })

  test('is rejected if the broker has no replica of the partition, or if the request has the wrong leader epoch', () => {
    const controller = cluster()
    controller.up(4)
    expect(withdraw(controller, 4)).toBe(ErrorCode.INVALID_REQUEST)
    expect(withdraw(controller, 3, { leaderEpoch: LeaderEpoch(-1) })).toBe(ErrorCode.FENCED_LEADER_EPOCH)
    expect(withdraw(controller, 3, { leaderEpoch: LeaderEpoch(7) })).toBe(ErrorCode.NOT_CONTROLLER)
    expect(controller.state('t')).toBe('leader 1 epoch 0 isr 1,2,3')
  })
})

describe('a leader that is low on disk space', () => {
  const handOver = (controller: CoreHarness, isr: number[]): number => {
    const members = isr.map((id) => ({ brokerId: BrokerId(id), brokerEpoch: controller.epoch(id) }))
    return outcome(controller, { isr: members, handOver: true })
  }

  test('transfers leadership to an in-sync replica with free space', () => {
    const controller = cluster()
    controller.beat(2, { lacksRoom: true })
    expect(handOver(controller, [1, 2, 3])).toBe(ErrorCode.NONE)
    expect(controller.state('t')).toBe('leader 3 epoch 1 isr 1,2,3')
  })

  test('leaves the ISR if it cannot replicate', () => {
    const controller = cluster()
    expect(handOver(controller, [2, 3])).toBe(ErrorCode.NONE)
    expect(controller.state('t')).toBe('leader 2 epoch 1 isr 2,3')
  })

  test('keeps the leadership while no other broker has space', () => {
    const controller = cluster()
    for (const id of [1, 2, 3]) controller.beat(id, { lacksRoom: true })
    const { index } = controller
    expect(handOver(controller, [1, 2, 3])).toBe(ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE)
    expect(handOver(controller, [2, 3])).toBe(ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE)
    expect(controller.index).toBe(index)
    controller.beat(3)
    expect(handOver(controller, [1, 2, 3])).toBe(ErrorCode.NONE)
    expect(controller.state('t')).toBe('leader 3 epoch 1 isr 1,2,3')
  })

  test('does not regain leadership until it has disk space', () => {
    const controller = cluster()
    handOver(controller, [1, 2, 3])
    const passMinutes = (minutes: number, lacksRoom: boolean): void => {
      for (let second = 0; second < 60 * minutes; second++) {
        controller.pass(1000)
        controller.beat(1, { lacksRoom })
        for (const id of [2, 3]) controller.beat(id)
      }
    }
    passMinutes(11, true)
    expect(controller.state('t')).toBe('leader 2 epoch 1 isr 1,2,3')
    passMinutes(6, false)
    expect(controller.state('t')).toBe('leader 1 epoch 2 isr 1,2,3')
  })
})

describe('producer ids', () => {
  test('are never handed out twice', () => {
    const controller = cluster()
    const ask = (broker: number): unknown => {
      const request = { brokerId: BrokerId(broker), brokerEpoch: controller.epoch(broker) }
      return controller.ask((state) => allocateProducerIds(state, request))
    }
    expect(ask(1)).toEqual({ ok: true, first: 0, count: 1000 })
    expect(ask(2)).toEqual({ ok: true, first: 1000, count: 1000 })
    expect(ask(9)).toMatchObject({ ok: false, refusal: { code: ErrorCode.STALE_BROKER_EPOCH } })
  })
})
