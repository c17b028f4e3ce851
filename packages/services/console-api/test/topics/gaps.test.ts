import type { MetadataImage, PartitionImage } from '@gregor/metadata'
import { expect, test } from '@jest/globals'
import { gapsOf } from '../../src/topics/gaps.ts'

const partition = { leader: 1, isr: [1], replicas: [1, 2, 3, 4, 5, 6] } as unknown as PartitionImage
const image = {
  brokers: new Map([1, 2, 3, 4, 5].map((id) => [id, { fenced: id === 3 }])),
  reassignment: () => ({ original: [1, 2, 3, 4, 6] })
} as unknown as MetadataImage

test('each replica that is not in sync gets its reason', () => {
  expect(gapsOf(partition, image, (broker) => ({ 1: 10 << 20, 2: 1 << 20, 5: 0 })[broker])).toEqual([
    'Broker 2 is 9.0 MiB behind',
    'Broker 3 is down',
    'Broker 4 reports no log of it',
    'Broker 5 gets a new replica and is 10.0 MiB behind',
    'Broker 6 is not registered'
  ])
})

test('without sizes, no reason is made up', () => {
  expect(gapsOf(partition, image, () => undefined)[0]).toBe('Broker 2 is not in sync')
})
