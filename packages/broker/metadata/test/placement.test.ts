import { BrokerId } from '@gregor/base'
import { describe, expect, test } from '@jest/globals'
import * as fc from 'fast-check'
import { placeReplicas, type PlacementBroker } from '../src/index.ts'

const brokers: fc.Arbitrary<PlacementBroker[]> = fc
  .uniqueArray(
    fc.record({
      id: fc.nat(100),
      rack: fc.option(fc.constantFrom('a', 'b', 'c'), { nil: undefined }),
      host: fc.option(fc.constantFrom('x', 'y', 'z'), { nil: undefined })
    }),
    {
      minLength: 1,
      maxLength: 9,
      selector: ({ id }) => id
    }
  )
  .map((list) => list.map(({ id, ...site }) => ({ id: BrokerId(id), ...site })))

interface Case {
  readonly brokers: readonly PlacementBroker[]
  readonly partitionCount: number
  readonly factor: number
  readonly start: number
}

const cases: fc.Arbitrary<Case> = fc.record({
  brokers,
  partitionCount: fc.integer({ min: 1, max: 40 }),
  factor: fc.nat(8),
  start: fc.nat(50)
})

function place({ brokers: all, partitionCount, factor, start }: Case): BrokerId[][] {
  return placeReplicas({ brokers: all, partitionCount, replicationFactor: Math.min(factor + 1, all.length), start })
}

describe('placement', () => {
  test('puts the replicas of a partition on different brokers', () => {
    fc.assert(
      fc.property(cases, (one) => {
        for (const replicas of place(one)) {
          expect(new Set(replicas).size).toBe(Math.min(one.factor + 1, one.brokers.length))
        }
      })
    )
  })

  test('keeps the leader counts of any two brokers within one of each other', () => {
    fc.assert(
      fc.property(cases, (one) => {
        const counts = new Map(one.brokers.map(({ id }) => [id, 0]))
        for (const [leader] of place(one)) counts.set(leader!, counts.get(leader!)! + 1)
        expect(Math.max(...counts.values()) - Math.min(...counts.values())).toBeLessThanOrEqual(1)
      })
    )
  })

  test('spreads a partition over as many racks as possible', () => {
    fc.assert(
      fc.property(cases, (one) => {
        const rackOf = new Map(one.brokers.map(({ id, rack }) => [id, rack ?? `broker ${id}`]))
        const racks = new Set(rackOf.values()).size
        for (const replicas of place(one)) {
          const used = new Set(replicas.map((broker) => rackOf.get(broker)))
          expect(used.size).toBe(Math.min(racks, replicas.length))
        }
      })
    )
  })

  test('spreads a partition over as many hosts as possible within its racks', () => {
    fc.assert(
      fc.property(cases, (one) => {
        // In this test, no host spans two racks. Otherwise, racks would take priority over hosts.
        const all = one.brokers.map((broker) => ({ ...broker, host: broker.host && `${broker.host} ${broker.rack}` }))
        const brokerOf = new Map(all.map((broker) => [broker.id, broker]))
        const sharesHost = (left: PlacementBroker, right: PlacementBroker): boolean =>
          left !== right && left.host !== undefined && left.host === right.host
        for (const replicas of place({ ...one, brokers: all })) {
          const members = replicas.map((id) => brokerOf.get(id)!)
          for (const member of members.filter((left) => members.some((right) => sharesHost(left, right)))) {
            const free = all.filter(
              (other) =>
                !members.includes(other) &&
                (member.rack === undefined ? other.rack === undefined : other.rack === member.rack)
            )
            for (const other of free) expect(members.some((right) => sharesHost(other, right))).toBe(true)
          }
        }
      })
    )
  })

  test('ignores hosts if all brokers share one host or each broker has its own host', () => {
    fc.assert(
      fc.property(cases, (one) => {
        const on = (hostOf: (broker: PlacementBroker) => string | undefined): BrokerId[][] =>
          place({ ...one, brokers: one.brokers.map((broker) => ({ ...broker, host: hostOf(broker) })) })
        const placed = on(() => undefined)
        expect(on(() => 'localhost')).toEqual(placed)
        expect(on(({ id }) => `host ${id}`)).toEqual(placed)
      })
    )
  })

  test('continues the same assignment pattern when partitions are added to a topic', () => {
    fc.assert(
      fc.property(cases, fc.nat(20), (one, cut) => {
        const all = place(one)
        const firstPartition = Math.min(cut, one.partitionCount)
        const { brokers: list, partitionCount, start } = one
        const rest = placeReplicas({
          brokers: list,
          partitionCount: partitionCount - firstPartition,
          replicationFactor: all[0]!.length,
          start,
          firstPartition
        })
        expect(rest).toEqual(all.slice(firstPartition))
      })
    )
  })

  test('spreads the followers of one leader over all other brokers', () => {
    const list = [1, 2, 3, 4, 5].map((id) => ({ id: BrokerId(id), rack: undefined, host: undefined }))
    const placed = placeReplicas({ brokers: list, partitionCount: 20, replicationFactor: 2, start: 0 })
    const followers = new Set(placed.filter(([leader]) => leader === 1).map(([, follower]) => follower))
    expect(followers).toEqual(new Set([2, 3, 4, 5]))
  })
})
