import { describe, expect, test } from '@jest/globals'
import * as fc from 'fast-check'
import { type BalanceBroker, finish, type Move, planMoves } from '../../src/index.ts'
import {
  afterMove,
  broker,
  type Cluster,
  clusterOf,
  evenCluster,
  partition,
  randomFrom,
  shapes,
  shuffled
} from './clusters.ts'
import { checkMove, crowding, takes } from './rules.ts'

function plan(cluster: Cluster, movesMax = 200): Move[] {
  return finish(planMoves(cluster, { movesMax }))
}

/** Plans and executes moves until no more are needed. */
function settle(start: Cluster): { readonly cluster: Cluster; readonly moves: readonly Move[] } {
  const moves: Move[] = []
  let cluster = start
  for (let next = plan(cluster); next.length > 0; next = plan(cluster)) {
    for (const move of next) {
      checkMove(cluster, move)
      cluster = afterMove(cluster, move)
    }
    moves.push(...next)
    // Every replica may have to move, and some may move twice to satisfy rack constraints. A planner that never
    // converged would exceed this bound.
    expect(moves.length).toBeLessThan(20 + 5 * start.partitions.reduce((sum, { replicas }) => sum + replicas.length, 0))
  }
  return { cluster, moves }
}

function texts(moves: readonly Move[]): string[] {
  return moves.map(({ partition: { topic, partition: index }, from, to }) => `${topic}-${index}: ${from} > ${to}`)
}

describe('planMoves', () => {
  test('terminates and makes only valid moves', () => {
    fc.assert(
      fc.property(shapes, (shape) => {
        const { cluster } = settle(clusterOf(shape))
        for (const { id, state } of cluster.brokers) {
          if (state !== 'leaving' || cluster.brokers.some((one) => one.state === 'away')) continue
          const left = cluster.partitions.filter(({ replicas, pinned }) => replicas.includes(id) && pinned !== 'moving')
          for (const one of left) expect(cluster.brokers.filter((other) => takes(other, one))).toEqual([])
        }
      })
    )
  })

  test('does not depend on the order of brokers and partitions', () => {
    fc.assert(
      fc.property(shapes, fc.nat(), (shape, seed) => {
        const cluster = clusterOf(shape)
        expect(texts(plan(shuffled(cluster, seed)))).toEqual(texts(plan(cluster)))
      })
    )
  })

  test('terminates when brokers join, leave and die between moves', () => {
    fc.assert(
      fc.property(shapes, fc.array(fc.nat(), { maxLength: 8 }), (shape, seeds) => {
        let cluster = clusterOf(shape)
        for (const seed of seeds) {
          const [move] = plan(cluster, 1 + (seed % 3))
          if (move !== undefined) cluster = afterMove(cluster, move)
          cluster = { ...cluster, brokers: afterEvent(cluster.brokers, seed) }
        }
        settle(cluster)
      })
    )
  })

  const fewRuns = { numRuns: 30 }

  test('puts two replicas on one host only if there is no alternative', () => {
    const hosts = fc.record({
      brokers: fc.integer({ min: 4, max: 14 }),
      hosts: fc.integer({ min: 1, max: 6 }),
      racks: fc.constantFrom(0, 1, 2),
      seed: fc.nat()
    })
    fc.assert(
      fc.property(hosts, (size) => {
        const { cluster } = settle(evenCluster(size))
        const brokers = new Map(cluster.brokers.map((one) => [one.id, one]))
        for (const { replicas } of cluster.partitions) {
          const others = cluster.brokers.filter(({ id }) => !replicas.includes(id))
          const possible = others.flatMap(({ id }) =>
            replicas.map((old) =>
              crowding(
                brokers,
                replicas.map((one) => (one === old ? id : one))
              )
            )
          )
          expect(crowding(brokers, replicas)).toBeLessThanOrEqual(Math.min(...possible))
        }
      }),
      fewRuns
    )
  })

  test('ignores hosts if all brokers share one host or each broker has its own host', () => {
    fc.assert(
      fc.property(shapes, (shape) => {
        const cluster = clusterOf({ ...shape, hosts: 0 })
        const on = (hostOf: (one: BalanceBroker) => string): Cluster => ({
          ...cluster,
          brokers: cluster.brokers.map((one) => ({ ...one, host: hostOf(one) }))
        })
        const moves = texts(plan(cluster))
        expect(texts(plan(on(() => 'localhost')))).toEqual(moves)
        expect(texts(plan(on(({ id }) => `host ${id}`)))).toEqual(moves)
      }),
      fewRuns
    )
  })

  // Large clusters are slow to test, so they are generated less often.
  const sizesFrom = (min: number) => {
    const few = { weight: 9, arbitrary: fc.integer({ min, max: 14 }) }
    const many = { weight: 1, arbitrary: fc.integer({ min: 15, max: 100 }) }
    return fc.record({ brokers: fc.oneof(few, many), racks: fc.constantFrom(0, 3), seed: fc.nat() })
  }

  test('drains a broker while moving only a few replicas from other brokers', () => {
    fc.assert(
      fc.property(sizesFrom(4), (size) => {
        const { cluster } = settle(evenCluster(size))
        const leaver = cluster.brokers[0]!.id
        const had = cluster.partitions.filter(({ replicas }) => replicas.includes(leaver))
        const brokers = cluster.brokers.map((one) => (one.id === leaver ? { ...one, state: 'leaving' as const } : one))
        const after = settle({ ...cluster, brokers })
        expect(after.cluster.partitions.filter(({ replicas }) => replicas.includes(leaver))).toEqual([])
        expect(bytesOf(after.moves)).toBeLessThanOrEqual(1.2 * had.reduce((sum, { bytes }) => sum + bytes, 0))
      }),
      fewRuns
    )
  })

  test('gives a new broker its fair share while moving few other replicas', () => {
    fc.assert(
      fc.property(sizesFrom(3), (size) => {
        const { cluster } = settle(evenCluster(size))
        const added = broker(1000, size.racks === 0 ? undefined : 'rack 0', { diskBytes: 1e12, usedBytes: 0 })
        const { cluster: after, moves } = settle({ ...cluster, brokers: [...cluster.brokers, added] })
        const bytes = (partitions: Cluster['partitions']): number => partitions.reduce((sum, one) => sum + one.bytes, 0)
        const share = (3 * bytes(cluster.partitions)) / (cluster.brokers.length + 1)
        const got = bytes(after.partitions.filter(({ replicas }) => replicas.includes(added.id)))
        // If every partition must span all racks, the new broker can take load only from brokers in its own rack.
        const shareOfRack = bytes(cluster.partitions) / after.brokers.filter(({ rack }) => rack === added.rack).length
        expect(got).toBeGreaterThan(0.85 * (size.racks === 0 ? share : shareOfRack))
        expect(bytesOf(moves)).toBeLessThanOrEqual(1.2 * share)
      }),
      // In this example, the new broker lowers the mean enough to put brokers in other racks outside the tolerance.
      { ...fewRuns, examples: [[{ brokers: 84, racks: 3, seed: 22 }]] }
    )
  })

  test('leaves brokers within the tolerance alone while another broker cannot be balanced', () => {
    const sizes = [42, 38, 40]
    const partitions = sizes.flatMap((count, at) =>
      Array.from({ length: count }, (_, index) => partition(`topic-${at}`, index, [at + 1], { rate: 0 }))
    )
    const pinned = Array.from({ length: 40 }, (_, index) =>
      partition('pinned', index, [4], { rate: 0, bytes: 1200, pinned: 'by hand' })
    )
    const brokers = [1, 2, 3, 4].map((id) => broker(id))
    expect(texts(plan({ brokers, partitions: [...partitions, ...pinned] }))).toEqual([])
  })

  // A cluster that was barely within the tolerance may now exceed it and need several moves. Most clusters need no
  // moves.
  test('moves almost nothing when rates change slightly', () => {
    const sizes = fc.record({ brokers: fc.integer({ min: 6, max: 14 }), racks: fc.constantFrom(0, 3), seed: fc.nat() })
    const movedShares = fc
      .sample(sizes, { numRuns: 30, seed: 1, examples: [{ brokers: 8, racks: 0, seed: 13 }] })
      .map((size) => {
        const { cluster } = settle(evenCluster(size))
        const random = randomFrom(size.seed)
        const partitions = cluster.partitions.map((one) => ({ ...one, rate: one.rate * (0.8 + 0.4 * random()) }))
        return settle({ ...cluster, partitions }).moves.length / partitions.length
      })
    expect(Math.max(...movedShares)).toBeLessThan(0.03)
    expect(movedShares.reduce((sum, share) => sum + share) / movedShares.length).toBeLessThan(0.005)
  })

  test('fills the new broker first in a cluster of a hundred brokers', () => {
    const cluster = evenCluster({ brokers: 100, racks: 5, seed: 1 })
    const brokers = [...cluster.brokers, broker(1000, 'rack 0', { diskBytes: 1e12, usedBytes: 0 })]
    const moves = plan({ ...cluster, brokers }, 20)
    expect(moves).toHaveLength(20)
    expect(new Set(moves.map(({ to }) => to))).toEqual(new Set([1000]))
  })
})

function bytesOf(moves: readonly Move[]): number {
  return moves.reduce((sum, move) => sum + move.partition.bytes, 0)
}

/** Makes one broker join, leave, die or come back. */
function afterEvent(brokers: readonly BalanceBroker[], seed: number): BalanceBroker[] {
  const random = randomFrom(seed)
  if (random() < 0.3)
    return [...brokers, { ...brokers[0]!, id: broker(1000 + brokers.length).id, usedBytes: 0, state: 'live' }]
  const chosen = Math.floor(random() * brokers.length)
  const state = (['live', 'closed', 'leaving', 'away'] as const)[Math.floor(random() * 4)]!
  return brokers.map((one, index) => (index === chosen ? { ...one, state } : one))
}
