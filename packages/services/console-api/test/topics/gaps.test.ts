import type { MetadataImage, PartitionImage } from '@gregor/metadata'
import { expect, test } from '@jest/globals'
import { gapsOf } from '../../src/topics/gaps.ts'

const partition = { leader: 1, isr: [1], replicas: [1, 2, 3, 4, 5, 6] } as unknown as PartitionImage
const image = {
  brokers: new Map([1, 2, 3, 4, 5].map((id) => [id, { fenced: id === 3 }])),
  reassignment: () => ({ original: [1, 2, 3, 4, 6] })
} as unknown as MetadataImage

test('a reason is given for each replica that is out of sync', () => {
  expect(gapsOf(partition, image, (broker) => ({ 1: 10 << 20, 2: 1 << 20, 5: 0 })[broker])).toEqual([
    'Broker 2 is 9.0 MiB behind',
    'Broker 3 is down',
    'Broker 4 reports no log for this partition',
    'Broker 5 is receiving a new replica and is 10.0 MiB behind',
    'Broker 6 is not registered'
  ])
})

test('no specific reason is given if the sizes are unknown', () => {
  expect(gapsOf(partition, image, () => undefined)[0]).toBe('Broker 2 is not in sync')
})

test('without a controller, the failed brokers are named, and the running one is not', () => {
  const replicas = [1, 2, 3]
  const reasons = (state: object) =>
    gapsOf({ ...state, replicas } as unknown as PartitionImage, image, () => undefined, [2])
  expect(reasons({ leader: -1, isr: [1] })).toEqual(['Broker 2 does not respond', 'Broker 3 is down'])
  expect(reasons({ leader: 1, isr: [1] })).toEqual(['Broker 2 does not respond', 'Broker 3 is down'])
})
