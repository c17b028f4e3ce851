import { PartitionIndex } from '@gregor/base'
import { describe, expect, test } from '@jest/globals'
import { handPlaced } from '../../src/core/balance/hand-placed.ts'
import { alterPartitionReassignments } from '../../src/core/admin/alter-partition-reassignments.ts'
import { createPartitions } from '../../src/core/admin/create-partitions.ts'
import { createTopics } from '../../src/core/admin/create-topics.ts'
import { balanceCluster } from '../../src/core/balance/balance-cluster.ts'
import { CoreHarness } from '../support/core-harness.ts'

const dayMs = 24 * 3_600_000

/** Returns the partitions of topic t that the balancer does not move. */
function pinned({ core, nowMs }: CoreHarness): number[] {
  const knowledge = { loads: core.state.loads, nowMs, wallMs: nowMs, replaceAfterMs: -1, activeSinceMs: 0 }
  return [...balanceCluster(core.state, knowledge).partitions]
    .filter((one) => one.pinned === 'by hand')
    .map(({ partition }) => partition)
}

function start(assignments: readonly { partitionIndex: number; brokerIds: number[] }[]): CoreHarness {
  const controller = new CoreHarness()
  controller.up(1, 2, 3)
  const count = assignments.length > 0 ? -1 : 3
  const topic = { name: 't', numPartitions: count, replicationFactor: assignments.length > 0 ? -1 : 2, configs: [] }
  controller.ask(createTopics({ topics: [{ ...topic, assignments }], timeoutMs: 1000, validateOnly: false }))
  return controller
}

function grow(controller: CoreHarness, count: number, brokerIds?: number[]): void {
  const assignments = brokerIds === undefined ? null : [{ brokerIds }]
  controller.ask(
    createPartitions({ topics: [{ name: 't', count, assignments }], timeoutMs: 1000, validateOnly: false })
  )
}

describe('manual partition placement', () => {
  test('partitions that are created with a manual assignment are pinned for a day', () => {
    const controller = start([1, 2].map((broker, partitionIndex) => ({ partitionIndex, brokerIds: [broker] })))
    grow(controller, 3)
    controller.nowMs += dayMs / 2
    grow(controller, 4, [3])
    expect(pinned(controller)).toEqual([0, 1, 3])
    controller.nowMs += dayMs / 2
    expect(pinned(controller)).toEqual([3])
  })

  test('pins a partition only if an operator moved it, not if the balancer placed or moved it', () => {
    const controller = start([])
    expect(pinned(controller)).toEqual([])
    for (const [index, byHand] of [true, false].entries()) {
      const replicas = controller.partition('t', index).replicas.toReversed()
      const topics = [{ name: 't', partitions: [{ partitionIndex: index, replicas }] }]
      const request = { timeoutMs: 1000, allowReplicationFactorChange: true, topics }
      controller.ask(alterPartitionReassignments(request, { byHand }))
    }
    expect(pinned(controller)).toEqual([0])
  })

  test('removes expired pins', () => {
    const controller = start([{ partitionIndex: 0, brokerIds: [1] }])
    const { topicId } = controller.partition('t')
    const isKept = (wallMs: number): boolean => handPlaced(controller.image, topicId, wallMs)(PartitionIndex(0))
    expect(isKept(0)).toBe(true)
    for (const broker of [1, 2, 3]) controller.beat(broker)
    controller.nowMs += dayMs
    controller.pass(250)
    expect(isKept(0)).toBe(false)
  })
})
