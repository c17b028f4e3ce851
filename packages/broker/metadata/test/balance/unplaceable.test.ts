import { BrokerId } from '@gregor/base'
import { describe, expect, test } from '@jest/globals'
import { type BalanceBroker, explainUnplaceable, finish, unplaceable } from '../../src/index.ts'
import { broker, partition } from './clusters.ts'

function reasons(
  brokers: readonly BalanceBroker[],
  leaver: number,
  ...partitions: readonly ReturnType<typeof partition>[]
): string[] {
  return finish(unplaceable({ brokers, partitions }, BrokerId(leaver))).map(explainUnplaceable)
}

describe('unplaceable', () => {
  test('returns nothing if other brokers have space', () => {
    expect(reasons([broker(1), broker(2), broker(3)], 1, partition('orders', 0, [1, 2]))).toEqual([])
  })

  test('lists partitions that already have a replica on every broker', () => {
    const brokers = [broker(1), broker(2), broker(3), broker(4, undefined, { state: 'closed' })]
    expect(reasons(brokers, 1, partition('orders', 0, [1, 2, 3]), partition('orders', 1, [1, 2]))).toEqual([
      'orders-0 (1000 B) has 3 replicas, but only 2 other brokers accept replicas'
    ])
  })

  test('lists partitions that would end up in fewer racks than they are in now', () => {
    const brokers = [broker(1, 'a'), broker(2, 'b'), broker(3, 'b')]
    expect(reasons(brokers, 1, partition('orders', 0, [1, 2]), partition('orders', 1, [1]))).toEqual([
      'orders-0 (1000 B) would be in fewer racks: no other broker in rack a can take it'
    ])
  })

  test('lists the partitions whose replicas would end up on fewer hosts', () => {
    const brokers = [broker(1, 'a', { host: 'h1' }), broker(2, 'a', { host: 'h2' }), broker(3, 'a', { host: 'h2' })]
    expect(reasons(brokers, 1, partition('orders', 0, [1, 2]), partition('orders', 1, [1]))).toEqual([
      'orders-0 (1000 B) would be on fewer hosts: no other broker on host h1 can take it'
    ])
    const onOneHost = brokers.map((one) => ({ ...one, host: 'localhost' }))
    expect(reasons(onOneHost, 1, partition('orders', 0, [1, 2]))).toEqual([])
  })

  test('fills disks to at most 80%, starting with the largest replicas', () => {
    const disk = { diskBytes: 10_000, usedBytes: 3000 }
    const brokers = [broker(1), broker(2, undefined, disk), broker(3, undefined, disk)]
    const bytes = [3000, 4000, 2000, 2500]
    const partitions = bytes.map((size, index) => partition('orders', index, [1], { bytes: size }))
    expect(reasons(brokers, 1, ...partitions)).toEqual([
      'orders-3 (2.4 KiB) does not fit on any other broker: none can take more than 2.0 KiB without exceeding the disk usage limit of 80 %'
    ])
  })

  test('reserves space for the replicas of brokers that are already leaving', () => {
    const disk = { diskBytes: 10_000, usedBytes: 0 }
    const partitions = [partition('orders', 0, [1], { bytes: 5000 }), partition('orders', 1, [2], { bytes: 5000 })]
    const brokers = [broker(1), broker(2, undefined, { state: 'leaving' }), broker(3, undefined, disk)]
    expect(reasons(brokers, 1, ...partitions)).toHaveLength(1)
    expect(reasons([broker(1), broker(2), broker(3, undefined, disk)], 1, partitions[0]!)).toEqual([])
  })
})
