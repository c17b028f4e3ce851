import { BrokerId } from '@gregor/base'
import { describe, expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import { alterPartitionReassignments } from '../../src/core/admin/alter-partition-reassignments.ts'
import { createPartitions } from '../../src/core/admin/create-partitions.ts'
import { electLeaders } from '../../src/core/admin/elect-leaders.ts'
import { deleteTopics } from '../../src/core/admin/delete-topics.ts'
import { incrementalAlterConfigs } from '../../src/core/admin/alter-configs.ts'
import { CoreHarness } from '../support/core-harness.ts'

/** Five brokers, and a partition on three of them. */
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

/** "replicas 4,2,3,1 from 1,2,3 to 4,2,3; leader 1 epoch 0 isr 1,2,3" */
function state(controller: CoreHarness): string {
  const { topicId, partition, replicas } = controller.partition('t')
  const moving = controller.image.reassignment(topicId, partition)
  const way = moving === undefined ? '' : ` from ${moving.original.join()} to ${moving.target.join()}`
  return `replicas ${replicas.join()}${way}; ${controller.state('t')}`
}

describe('a partition moves to other brokers', () => {
  test('it has all replicas, old and new, until the new ones are in sync; then the old ones go in a new leader epoch', () => {
    const controller = cluster()
    expect(move(controller, [4, 2, 3])).toEqual(done)
    expect(state(controller)).toBe('replicas 4,2,3,1 from 1,2,3 to 4,2,3; leader 1 epoch 0 isr 1,2,3')
    expect(controller.wishIsr('t', [1, 2, 3, 4])).toBe(ErrorCode.NONE)
    expect(state(controller)).toBe('replicas 4,2,3; leader 4 epoch 1 isr 4,2,3')
  })

  test('all replicas can be new, and the leader stays as long as it can', () => {
    const controller = cluster([1, 2])
    move(controller, [4, 5])
    controller.wishIsr('t', [1, 2, 5])
    expect(state(controller)).toBe('replicas 4,5,1,2 from 1,2 to 4,5; leader 1 epoch 0 isr 5,1,2')
    controller.wishIsr('t', [1, 2, 4, 5])
    expect(state(controller)).toBe('replicas 4,5; leader 4 epoch 1 isr 4,5')
  })

  test('another order is taken over at once, without a new leader epoch', () => {
    const controller = cluster()
    expect(move(controller, [3, 2, 1])).toEqual(done)
    expect(state(controller)).toBe('replicas 3,2,1; leader 1 epoch 0 isr 1,2,3')
    const { index } = controller
    expect(move(controller, [3, 2, 1])).toEqual(done)
    expect(controller.index).toBe(index)
  })

  test('fewer replicas: at once if all that stay are in sync, else when they are', () => {
    const controller = cluster()
    controller.wishIsr('t', [1, 2])
    move(controller, [1, 3])
    expect(state(controller)).toBe('replicas 1,3,2 from 1,2,3 to 1,3; leader 1 epoch 0 isr 1,2')
    controller.wishIsr('t', [1, 2, 3])
    expect(state(controller)).toBe('replicas 1,3; leader 1 epoch 1 isr 1,3')
    move(controller, [1])
    expect(state(controller)).toBe('replicas 1; leader 1 epoch 2 isr 1')
  })

  test('it does not end below min.insync.replicas, which Kafka allows', () => {
    const controller = cluster([1, 2, 3], { 'min.insync.replicas': '2' })
    controller.wishIsr('t', [1])
    move(controller, [4, 2, 3])
    controller.wishIsr('t', [1, 4])
    expect(state(controller)).toBe('replicas 4,2,3,1 from 1,2,3 to 4,2,3; leader 1 epoch 0 isr 4,1')
    controller.wishIsr('t', [1, 4, 2])
    expect(state(controller)).toBe('replicas 4,2,3; leader 4 epoch 1 isr 4,2')
  })

  test('a lower min.insync.replicas ends a move that waited for more replicas in sync', () => {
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

  test('more replicas do not raise what writes need before they are copied', () => {
    const controller = cluster([1], { 'min.insync.replicas': '2' })
    move(controller, [1, 2, 3])
    controller.wishIsr('t', [1, 2])
    controller.fence(2)
    // With a need of two, broker 2 would count as complete, although broker 1 alone went on committing records.
    expect(state(controller)).toBe('replicas 1,2,3 from 1 to 1,2,3; leader 1 epoch 0 isr 1')
  })
})

describe('a move changes its aim', () => {
  test('back to where it began, as kafka-reassign-partitions tells people to roll back: it ends at once', () => {
    const controller = cluster()
    move(controller, [1, 2, 4])
    controller.wishIsr('t', [1, 2, 3])
    expect(move(controller, [1, 2, 3])).toEqual(done)
    expect(state(controller)).toBe('replicas 1,2,3; leader 1 epoch 1 isr 1,2,3')
  })

  test('to other brokers: what was being added and is not wanted any more goes at once', () => {
    const controller = cluster()
    move(controller, [4, 2, 3])
    move(controller, [5, 2, 3])
    expect(state(controller)).toBe('replicas 5,2,3,1 from 1,2,3 to 5,2,3; leader 1 epoch 1 isr 1,2,3')
  })

  test('to nothing: a cancellation restores the replicas in their order', () => {
    const controller = cluster()
    move(controller, [4, 3, 1])
    expect(move(controller, null)).toEqual(done)
    expect(state(controller)).toBe('replicas 1,2,3; leader 1 epoch 1 isr 1,2,3')
    expect(move(controller, null).code).toBe(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS)
  })

  test('a cancellation that leaves nobody in sync elects an eligible replica, which is complete', () => {
    const controller = cluster([1, 2], { 'min.insync.replicas': '2' })
    move(controller, [4, 5])
    controller.wishIsr('t', [1, 4])
    controller.fence(1)
    expect(controller.state('t')).toBe('leader 4 epoch 1 isr 4 elr 1')
    controller.beat(1)
    expect(move(controller, null)).toEqual(done)
    expect(state(controller)).toBe('replicas 1,2; leader 1 epoch 2 isr 1')
  })

  test('a cancellation is refused if only a new replica has all records', () => {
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
    // Nor while that one is down, which would then delete the only copy.
    controller.fence(4)
    expect(controller.state('t')).toBe('leader -1 epoch 2 isr  elr 4')
    expect(move(controller, null).code).toBe(ErrorCode.INVALID_REPLICA_ASSIGNMENT)
    expect(move(controller, [1, 2]).code).toBe(ErrorCode.INVALID_REPLICA_ASSIGNMENT)
  })
})

describe('a move changes although the partition keeps its replicas', () => {
  test('another aim with the same brokers', () => {
    const controller = cluster()
    move(controller, [4])
    expect(move(controller, [4, 1])).toEqual(done)
    expect(state(controller)).toBe('replicas 4,1,2,3 from 1,2,3 to 4,1; leader 1 epoch 0 isr 1,2,3')
    // The leader needs as many in sync as the new aim says, and looks only at new partition epochs.
    expect(controller.partition('t').partitionEpoch).toBe(2)
  })

  test('the end of a move that only min.insync.replicas held up', () => {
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

  test('an election of the only new replica, when all others are lost', () => {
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

describe('bad input is refused with the reason and what would work', () => {
  const refused: [string, number[] | null, Answer][] = [
    ['nobody', [], { code: 39, message: 'The manual partition assignment includes an empty replica list.' }],
    [
      'a broker twice',
      [1, 1],
      { code: 39, message: 'The manual partition assignment includes the broker 1 more than once.' }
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
  test.each(refused)('%s', (_, replicas, answer) => {
    const controller = cluster()
    controller.fence(5)
    const { index } = controller
    expect(move(controller, replicas)).toEqual(answer)
    expect(controller.index).toBe(index)
  })

  test('another number of replicas, where the client does not allow that', () => {
    const controller = cluster()
    expect(move(controller, [1, 2], { factor: false }).code).toBe(ErrorCode.INVALID_REPLICATION_FACTOR)
    expect(move(controller, [1, 2, 4], { factor: false })).toEqual(done)
  })

  test('a partition that the request names twice: the first wish counts', () => {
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

  test('a topic that does not exist', () => {
    expect(move(cluster(), [1], { topic: 'x' }).code).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
  })
})

describe('meanwhile', () => {
  test('new partitions get as many replicas as the topic had', () => {
    const controller = cluster()
    move(controller, [4, 5, 2])
    const topics = [{ name: 't', count: 2, assignments: null }]
    controller.ask(createPartitions({ topics, timeoutMs: 1000, validateOnly: false }))
    expect(controller.partition('t', 1).replicas).toHaveLength(3)
  })

  test('the topic can be deleted, and the move ends with it', () => {
    const controller = cluster()
    move(controller, [4, 5, 2])
    controller.ask(deleteTopics({ topics: [], topicNames: ['t'], timeoutMs: 1000 }))
    expect(controller.image.reassignments.size).toBe(0)
  })

  test('the leader may die: the move goes on with another', () => {
    const controller = cluster()
    move(controller, [4, 2, 3])
    controller.fence(1)
    expect(state(controller)).toBe('replicas 4,2,3,1 from 1,2,3 to 4,2,3; leader 2 epoch 1 isr 2,3')
    controller.wishIsr('t', [2, 3, 4])
    expect(state(controller)).toBe('replicas 4,2,3; leader 2 epoch 2 isr 4,2,3')
    expect(controller.image.brokers.get(BrokerId(1))?.fenced).toBe(true)
  })
})
