import { describe, expect, test } from '@jest/globals'
import { explainMove, explainUnevenSite, finish, planMoves, unevenSites } from '../../src/index.ts'
import { broker, type Cluster, partition } from './clusters.ts'

function firstMove(cluster: Cluster): string | undefined {
  return finish(planMoves(cluster, { movesMax: 1 })).map(explainMove)[0]
}

function notes(cluster: Cluster): string[] {
  return finish(unevenSites(cluster)).map(explainUnevenSite)
}

const orders = (replicas: number[], more = {}) =>
  Array.from({ length: 12 }, (_, index) => partition('orders', index, replicas, { bytes: 2 ** 31, ...more }))

describe('balancer explanations', () => {
  test('describe a move to a new broker', () => {
    const brokers = [broker(1), broker(2), broker(3), broker(4)]
    expect(firstMove({ brokers, partitions: orders([1, 2, 3]) })).toBe(
      'orders-0 (2.0 GiB) from broker 1 to 4: broker 1 has 133 % of its fair share of replicas, while broker 4 is empty'
    )
  })

  test('describe a move away from a broker that is leaving', () => {
    const brokers = [broker(1), broker(2, undefined, { state: 'leaving' }), broker(3)]
    expect(firstMove({ brokers, partitions: [partition('orders', 3, [1, 2])] })).toBe(
      'orders-3 (1000 B) from broker 2 to 3: broker 2 is leaving'
    )
  })

  test('describe a move that spreads a partition over more racks', () => {
    const brokers = [broker(1, 'a'), broker(2, 'a'), broker(3, 'b')]
    expect(firstMove({ brokers, partitions: [partition('orders', 3, [1, 2])] })).toBe(
      'orders-3 (1000 B) from broker 1 to 3: its replicas can be spread over more racks'
    )
  })

  test('describe a move that spreads a partition over more hosts', () => {
    const brokers = [broker(1, 'a', { host: 'h1' }), broker(2, 'a', { host: 'h1' }), broker(3, 'a', { host: 'h2' })]
    expect(firstMove({ brokers, partitions: [partition('orders', 3, [1, 2])] })).toBe(
      'orders-3 (1000 B) from broker 1 to 3: another of its replicas is also on h1'
    )
  })

  test('describe a move away from a disk that is too full', () => {
    const brokers = [broker(1, undefined, { diskBytes: 10_000, usedBytes: 8600 }), broker(2)]
    expect(firstMove({ brokers, partitions: [partition('orders', 3, [1])] })).toBe(
      'orders-3 (1000 B) from broker 1 to 2: the disks of broker 1 are 86 % full'
    )
  })

  test('point out that the only broker in a rack carries more load if the number of racks equals the replication factor', () => {
    const brokers = [broker(1, 'a'), broker(2, 'b'), broker(3, 'c'), broker(4, 'a')]
    expect(notes({ brokers, partitions: orders([1, 2, 3]) })).toEqual([
      'Rack a (2 brokers) always has at most 67 % of its fair share, because the replicas of a partition are in as many racks as possible',
      'Rack b (1 broker) always has at least 133 % of its fair share, because the replicas of a partition are in as many racks as possible',
      'Rack c (1 broker) always has at least 133 % of its fair share, because the replicas of a partition are in as many racks as possible'
    ])
  })

  test('point out that the only broker on a host carries more load if the number of hosts equals the replication factor', () => {
    const on = (host: string, ...ids: number[]) => ids.map((id) => broker(id, undefined, { host }))
    const brokers = [...on('h1', 1, 2), ...on('h2', 3, 4), ...on('h3', 5)]
    const reason = 'the replicas of a partition are on as many hosts as possible'
    const h3 = `Host h3 (1 broker) always has at least 167 % of its fair share, because ${reason}`
    const others = ['h1', 'h2'].map(
      (host) => `Host ${host} (2 brokers) always has at most 83 % of its fair share, because ${reason}`
    )
    expect(notes({ brokers, partitions: orders([1, 3, 5]) })).toEqual([...others, h3])
    const inOneRack = brokers.map((one) => ({ ...one, rack: 'a' }))
    expect(notes({ brokers: inOneRack, partitions: orders([1, 3, 5]) })).toEqual([...others, h3])
    const onOneHost = brokers.map((one) => ({ ...one, host: 'localhost' }))
    expect(notes({ brokers: onOneHost, partitions: orders([1, 3, 5]) })).toEqual([])
  })

  test('mention racks only if they prevent an even load', () => {
    const racks = ['a', 'b', 'c', 'a', 'b', 'c']
    const even = racks.map((rack, index) => broker(index + 1, rack))
    expect(notes({ brokers: even, partitions: orders([1, 2, 3]) })).toEqual([])
    expect(notes({ brokers: [1, 2, 3, 4].map((id) => broker(id)), partitions: orders([1, 2, 3]) })).toEqual([])
    expect(notes({ brokers: even.slice(0, 4), partitions: orders([1]) })).toEqual([])
  })
})
