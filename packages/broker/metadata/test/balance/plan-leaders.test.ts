import { describe, expect, test } from '@jest/globals'
import * as fc from 'fast-check'
import { finish, type LeaderChange, planLeaders } from '../../src/index.ts'
import { afterMove, broker, type Cluster, clusterOf, partition, shapes, shuffled } from './clusters.ts'

function plan(cluster: Cluster): LeaderChange[] {
  return finish(planLeaders(cluster, { changesMax: 20 }))
}

function settle(start: Cluster): Cluster {
  let cluster = start
  for (let changes = 0, next = plan(cluster); next.length > 0; next = plan(cluster)) {
    for (const change of next) {
      expect(change.replicas[0]).toBe(change.to)
      expect(change.partition.replicas[0]).toBe(change.from)
      expect(new Set(change.replicas)).toEqual(new Set(change.partition.replicas))
      cluster = afterMove(cluster, change)
    }
    changes += next.length
    expect(changes).toBeLessThan(20 + 3 * cluster.partitions.length)
  }
  return cluster
}

describe('planLeaders', () => {
  test('always terminates, and does nothing but reorder replicas', () => {
    fc.assert(
      fc.property(shapes, (shape) => {
        const { brokers, partitions } = settle(clusterOf(shape))
        const stateOf = new Map(brokers.map(({ id, state }) => [id, state]))
        for (const { replicas, pinned } of partitions) {
          if (pinned === 'moving' || stateOf.get(replicas[0]!) !== 'leaving') continue
          expect(replicas.map((id) => stateOf.get(id))).not.toContain('live')
        }
      })
    )
  })

  test('does not depend on the order of brokers and partitions', () => {
    fc.assert(
      fc.property(shapes, fc.nat(), (shape, seed) => {
        const texts = (cluster: Cluster): string[] =>
          plan(cluster).map(({ partition: one, to }) => `${one.topic}-${one.partition} > ${to}`)
        expect(texts(shuffled(clusterOf(shape), seed))).toEqual(texts(clusterOf(shape)))
      })
    )
  })

  test.each([
    ['writes', 10],
    ['partitions without writes', 0]
  ])('lets each broker lead its fair share of %s', (_, rate) => {
    const partitions = Array.from({ length: 30 }, (_, index) => partition('orders', index, [1, 2, 3], { rate }))
    const cluster = settle({ brokers: [broker(1), broker(2), broker(3)], partitions })
    const leads = [1, 2, 3].map((id) => cluster.partitions.filter(({ replicas }) => replicas[0] === id).length)
    expect(Math.min(...leads)).toBeGreaterThanOrEqual(9)
    expect(Math.max(...leads)).toBeLessThanOrEqual(11)
  })
})
