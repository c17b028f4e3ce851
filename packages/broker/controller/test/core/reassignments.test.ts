import { BrokerId } from '@gregor/base'
import { describe, expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import { alterPartitionReassignments } from '../../src/core/admin/alter-partition-reassignments.ts'
import { createPartitions } from '../../src/core/admin/create-partitions.ts'
import { electLeaders } from '../../src/core/admin/elect-leaders.ts'
import { deleteTopics } from '../../src/core/admin/delete-topics.ts'
import { incrementalAlterConfigs } from '../../src/core/admin/alter-configs.ts'
import { CoreHarness } from '../support/core-harness.ts'

/** Creates five brokers and a partition with replicas on three of them. */
function cluster(replicas = [1, 2, 3], configs: Readonly<Record<string, string>> = {}): CoreHarness {
  const controller = new CoreHarness()
  controller.up(1, 2, 3, 4, 5)
  controller.createTopic('t', [replicas], configs)
  return controller
}

interface Answer {
  readonly code: number
  readonly message: string | null
}

function move(
  controller: CoreHarness,
  replicas: number[] | null,
  more: { factor?: boolean; topic?: string } = {}
): Answer {
  const topics = [{ name: more.topic ?? 't', partitions: [{ partitionIndex: 0, replicas }] }]
  const request = { timeoutMs: 1000, allowReplicationFactorChange: more.factor ?? true, topics }
  const { errorCode, errorMessage } = controller.ask(alterPartitionReassignments(request, { byHand: true }))
    .responses[0]!.partitions[0]!
  return { code: errorCode, message: errorMessage! }
}

const done: Answer = { code: ErrorCode.NONE, message: null }

/** Formats the partition, such as "replicas 4,2,3,1 from 1,2,3 to 4,2,3; leader 1 epoch 0 isr 1,2,3". */
function state(controller: CoreHarness): string {
  const { topicId, partition, replicas } = controller.partition('t')
  const moving = controller.image.reassignment(topicId, partition)
  const way = moving === undefined ? '' : ` from ${moving.original.join()} to ${moving.target.join()}`
  return `replicas ${replicas.join()}${way}; ${controller.state('t')}`
}

describe('a reassignment', () => {
  test('removes the old replicas in a new leader epoch once the new replicas are in sync', () => {
    const controller = cluster()
    expect(move(controller, [4, 2, 3])).toEqual(done)
    expect(state(controller)).toBe('replicas 4,2,3,1 from 1,2,3 to 4,2,3; leader 1 epoch 0 isr 1,2,3')
    expect(controller.wishIsr('t', [1, 2, 3, 4])).toBe(ErrorCode.NONE)
    expect(state(controller)).toBe('replicas 4,2,3; leader 4 epoch 1 isr 4,2,3')
  })

  test('can replace all replicas, and it keeps the leader for as long as possible', () => {
    const controller = cluster([1, 2])
    move(controller, [4, 5])
    controller.wishIsr('t', [1, 2, 5])
    expect(state(controller)).toBe('replicas 4,5,1,2 from 1,2 to 4,5; leader 1 epoch 0 isr 5,1,2')
    controller.wishIsr('t', [1, 2, 4, 5])
    expect(state(controller)).toBe('replicas 4,5; leader 4 epoch 1 isr 4,5')
  })

  test('completes immediately, without a new leader epoch, if it only reorders replicas', () => {
    const controller = cluster()
    expect(move(controller, [3, 2, 1])).toEqual(done)
    expect(state(controller)).toBe('replicas 3,2,1; leader 1 epoch 0 isr 1,2,3')
    const { index } = controller
    expect(move(controller, [3, 2, 1])).toEqual(done)
    expect(controller.index).toBe(index)
  })

  test('that lowers the replication factor completes as soon as all remaining replicas are in sync', () => {
    const controller = cluster()
    controller.wishIsr('t', [1, 2])
    move(controller, [1, 3])
    expect(state(controller)).toBe('replicas 1,3,2 from 1,2,3 to 1,3; leader 1 epoch 0 isr 1,2')
    controller.wishIsr('t', [1, 2, 3])
    expect(state(controller)).toBe('replicas 1,3; leader 1 epoch 1 isr 1,3')
    move(controller, [1])
    expect(state(controller)).toBe('replicas 1; leader 1 epoch 2 isr 1')
  })

  test('does not complete while the ISR is below min.insync.replicas (unlike in Kafka)', () => {
    const controller = cluster([1, 2, 3], { 'min.insync.replicas': '2' })
    controller.wishIsr('t', [1])
    move(controller, [4, 2, 3])
    controller.wishIsr('t', [1, 4])
    expect(state(controller)).toBe('replicas 4,2,3,1 from 1,2,3 to 4,2,3; leader 1 epoch 0 isr 4,1')
    controller.wishIsr('t', [1, 4, 2])
    expect(state(controller)).toBe('replicas 4,2,3; leader 4 epoch 1 isr 4,2')
  })

  test('completes without waiting for more in-sync replicas once min.insync.replicas is lowered', () => {
    const controller = cluster([1, 2, 3], { 'min.insync.replicas': '2' })
    controller.wishIsr('t', [1])
    move(controller, [4, 2, 3])
    controller.wishIsr('t', [1, 4])
    const configs = [{ name: 'min.insync.replicas', configOperation: 0, value: '1' }]
    const resources = [{ resourceType: 2, resourceName: 't', configs }]
    controller.ask(incrementalAlterConfigs({ resources, validateOnly: false }))
    controller.pass(250)
    expect(state(controller)).toBe('replicas 4,2,3; leader 4 epoch 1 isr 4')
  })

  test('does not raise the required ISR size until the added replicas have caught up', () => {
    const controller = cluster([1], { 'min.insync.replicas': '2' })
    move(controller, [1, 2, 3])
    controller.wishIsr('t', [1, 2])
    controller.fence(2)
    // If the minimum ISR were 2, broker 2 would be assumed to have all committed records, even though broker 1 kept
    // committing records without it.
    expect(state(controller)).toBe('replicas 1,2,3 from 1 to 1,2,3; leader 1 epoch 0 isr 1')
  })
})

describe('changing the target of a reassignment', () => {
  test('reverting to the original replicas completes the reassignment immediately, as in a kafka-reassign-partitions rollback', () => {
    const controller = cluster()
    move(controller, [1, 2, 4])
    controller.wishIsr('t', [1, 2, 3])
    expect(move(controller, [1, 2, 3])).toEqual(done)
    expect(state(controller)).toBe('replicas 1,2,3; leader 1 epoch 1 isr 1,2,3')
  })

  test('immediately removes any newly added replica that is not in the new target', () => {
    const controller = cluster()
    move(controller, [4, 2, 3])
    move(controller, [5, 2, 3])
    expect(state(controller)).toBe('replicas 5,2,3,1 from 1,2,3 to 5,2,3; leader 1 epoch 1 isr 1,2,3')
  })

  test('a null target cancels the reassignment and restores the original replica order', () => {
    const controller = cluster()
    move(controller, [4, 3, 1])
    expect(move(controller, null)).toEqual(done)
    expect(state(controller)).toBe('replicas 1,2,3; leader 1 epoch 1 isr 1,2,3')
    expect(move(controller, null).code).toBe(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS)
  })

  test('if a cancellation leaves no in-sync replica, an eligible replica with a complete log is elected', () => {
    const controller = cluster([1, 2], { 'min.insync.replicas': '2' })
    move(controller, [4, 5])
    controller.wishIsr('t', [1, 2, 4])
    controller.fence(1)
    controller.beat(1)
    controller.wishIsr('t', [1, 2, 4])
    controller.wishIsr('t', [4])
    expect(controller.state('t')).toBe('leader 4 epoch 1 isr 4 elr 1,2')
    expect(move(controller, null)).toEqual(done)
    expect(state(controller)).toBe('replicas 1,2; leader 1 epoch 2 isr 1 elr 2')
  })

  test.each([[null], [[1, 2, 5]]])('keeps a new replica while acknowledged records need its copy (to %j)', (target) => {
    const controller = cluster([1, 2, 3], { 'min.insync.replicas': '2' })
    move(controller, [4, 2, 3])
    controller.wishIsr('t', [1])
    controller.wishIsr('t', [1, 4])
    const before = state(controller)
    const { code, message } = move(controller, target)
    expect(code).toBe(ErrorCode.INVALID_REPLICA_ASSIGNMENT)
    expect(message).toContain('fewer than 2 (min.insync.replicas) would have all acknowledged records')
    expect(state(controller)).toBe(before)
  })

  test('a cancellation is rejected if the only complete replica is a newly added one', () => {
    const controller = cluster([1])
    move(controller, [4, 5])
    controller.wishIsr('t', [1, 4])
    controller.fence(1)
    expect(controller.state('t')).toBe('leader 4 epoch 1 isr 4')
    const before = state(controller)
    const { code, message } = move(controller, null)
    expect(code).toBe(ErrorCode.INVALID_REPLICA_ASSIGNMENT)
    expect(message).toContain('only a newly added replica is in sync')
    expect(state(controller)).toBe(before)
    // The cancellation is also rejected while that broker is down, since it would delete the only copy.
    controller.fence(4)
    expect(controller.state('t')).toBe('leader -1 epoch 2 isr  elr 4')
    expect(move(controller, null).code).toBe(ErrorCode.INVALID_REPLICA_ASSIGNMENT)
    expect(move(controller, [1, 2]).code).toBe(ErrorCode.INVALID_REPLICA_ASSIGNMENT)
  })
})

describe('a reassignment whose replica list stays the same', () => {
  test('still bumps the partition epoch if its target changes', () => {
    const controller = cluster()
    move(controller, [4])
    expect(move(controller, [4, 1])).toEqual(done)
    expect(state(controller)).toBe('replicas 4,1,2,3 from 1,2,3 to 4,1; leader 1 epoch 0 isr 1,2,3')
    // The required ISR size depends on the new target. The leader notices a change only if the partition epoch changes.
    expect(controller.partition('t').partitionEpoch).toBe(2)
  })

  test('is updated when it completes, even if min.insync.replicas was the only thing holding it up', () => {
    const controller = cluster([1, 2], { 'min.insync.replicas': '3' })
    move(controller, [1, 2, 3])
    controller.fence(2)
    controller.wishIsr('t', [1, 3])
    expect(state(controller)).toBe('replicas 1,2,3 from 1,2 to 1,2,3; leader 1 epoch 0 isr 1,3')
    const configs = [{ name: 'min.insync.replicas', configOperation: 0, value: '2' }]
    controller.ask(
      incrementalAlterConfigs({
        resources: [{ resourceType: 2, resourceName: 't', configs }],
        validateOnly: false
      })
    )
    controller.pass(250)
    expect(state(controller)).toBe('replicas 1,2,3; leader 1 epoch 0 isr 1,3')
  })

  test('is updated when the only new replica is elected because all other replicas were lost', () => {
    const controller = cluster([1])
    controller.fence(1)
    expect(move(controller, [4])).toEqual(done)
    expect(state(controller)).toBe('replicas 4,1 from 1 to 4; leader -1 epoch 1 isr  elr 1')
    const topicPartitions = [{ topic: 't', partitions: [0] }]
    controller.ask(electLeaders({ electionType: 1, topicPartitions, timeoutMs: 1000 }))
    controller.pass(250)
    expect(state(controller)).toBe('replicas 4; leader 4 epoch 3 isr 4')
  })
})

describe('an invalid reassignment request', () => {
  const refused: [string, number[] | null, Answer][] = [
    ['nobody', [], { code: 39, message: 'The manual partition assignment includes an empty replica list.' }],
    [
      'a duplicate broker',
      [1, 1],
      { code: 39, message: 'The manual partition assignment includes broker 1 more than once.' }
    ],
    [
      'an unknown broker',
      [1, 9],
      {
        code: 39,
        message:
          'The manual partition assignment includes broker 9, but no such broker is registered. Running brokers: 1, 2, 3, 4'
      }
    ],
    [
      'a new replica on a broker that is down',
      [1, 5],
      {
        code: 39,
        message:
          'The manual partition assignment includes broker 5, which is down: start it first. Running brokers: 1, 2, 3, 4'
      }
    ]
  ]
  test.each(refused)('is rejected with a reason and a suggested fix: %s', (_, replicas, response) => {
    const controller = cluster()
    controller.fence(5)
    const { index } = controller
    expect(move(controller, replicas)).toEqual(response)
    expect(controller.index).toBe(index)
  })

  test('is rejected if it would change the replication factor and the client has disallowed such changes', () => {
    const controller = cluster()
    expect(move(controller, [1, 2], { factor: false }).code).toBe(ErrorCode.INVALID_REPLICATION_FACTOR)
    expect(move(controller, [1, 2, 4], { factor: false })).toEqual(done)
  })

  test('fails only for the second entry if a partition is listed twice', () => {
    const controller = cluster()
    const partitions = [
      [4, 2, 3],
      [3, 2, 1]
    ].map((replicas) => ({ partitionIndex: 0, replicas }))
    const request = { timeoutMs: 1000, allowReplicationFactorChange: true, topics: [{ name: 't', partitions }] }
    const { responses } = controller.ask(alterPartitionReassignments(request, { byHand: true }))
    expect(responses[0]!.partitions).toMatchObject([
      { errorCode: ErrorCode.NONE },
      { errorCode: ErrorCode.INVALID_REQUEST, errorMessage: 'The request contains t-0 more than once.' }
    ])
    expect(state(controller)).toBe('replicas 4,2,3,1 from 1,2,3 to 4,2,3; leader 1 epoch 0 isr 1,2,3')
  })

  test('is rejected for a topic that does not exist', () => {
    expect(move(cluster(), [1], { topic: 'x' }).code).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
  })
})

describe('during a reassignment', () => {
  test("new partitions get the topic's original replication factor", () => {
    const controller = cluster()
    move(controller, [4, 5, 2])
    const topics = [{ name: 't', count: 2, assignments: null }]
    controller.ask(createPartitions({ topics, timeoutMs: 1000, validateOnly: false }))
    expect(controller.partition('t', 1).replicas).toHaveLength(3)
  })

  test('the topic can be deleted, which ends the reassignment', () => {
    const controller = cluster()
    move(controller, [4, 5, 2])
    controller.ask(deleteTopics({ topics: [], topicNames: ['t'], timeoutMs: 1000 }))
    expect(controller.image.reassignments.size).toBe(0)
  })

  test('a new leader continues the reassignment if the leader dies', () => {
    const controller = cluster()
    move(controller, [4, 2, 3])
    controller.fence(1)
    expect(state(controller)).toBe('replicas 4,2,3,1 from 1,2,3 to 4,2,3; leader 2 epoch 1 isr 2,3')
    controller.wishIsr('t', [2, 3, 4])
    expect(state(controller)).toBe('replicas 4,2,3; leader 2 epoch 2 isr 4,2,3')
    expect(controller.image.brokers.get(BrokerId(1))?.fenced).toBe(true)
  })
})
