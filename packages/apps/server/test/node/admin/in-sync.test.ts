import { BrokerId } from '@gregor/base'
import { expect, test } from '@jest/globals'
import { inSyncOf } from '../../../src/node/admin/in-sync.ts'

type Image = Parameters<typeof inSyncOf>[0]

test('a broker is in sync when it is in the ISR of each of its partitions', () => {
  const imageOf = (...isrs: readonly (readonly number[])[]): Image => ({
    partitionsOf: () => isrs.map((isr, partition) => ({ topic: 'orders', partition, isr }) as never)
  })
  expect(inSyncOf(imageOf(), BrokerId(2)).ready).toBe(true)
  expect(inSyncOf(imageOf([1, 2], [2]), BrokerId(2)).ready).toBe(true)
  expect(inSyncOf(imageOf([1, 2], [1]), BrokerId(2))).toEqual({
    ready: false,
    detail: 'not in sync: 1 replica (see gregor doctor)'
  })
  expect(inSyncOf(imageOf([1], [2], [1], []), BrokerId(2)).detail).toBe('not in sync: 3 replicas (see gregor doctor)')
})
