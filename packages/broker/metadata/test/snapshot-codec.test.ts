import { BrokerId, LeaderEpoch, PartitionEpoch, PartitionIndex, TopicId } from '@gregor/base'
import { expect, test } from '@jest/globals'
import {
  decodeSnapshot,
  encodeMetadataBatch,
  encodeSnapshot,
  finish,
  type MetadataRecord,
  MetadataStore
} from '../src/index.ts'

const topicId = TopicId('large')

function records(epoch: number): MetadataRecord[] {
  const replicas = [epoch, epoch + 1].map(BrokerId)
  const state = { topicId, replicas, isr: replicas, elr: [], lastKnownElr: [], leader: replicas[0]! }
  const epochs = { leaderEpoch: LeaderEpoch(epoch), partitionEpoch: PartitionEpoch(epoch) }
  const partitions = Array.from({ length: 2_500 }, (_, index) => PartitionIndex(index))
  const reassignment = { original: replicas, target: [BrokerId(9)] }
  return [
    ...partitions.map((partition) => ({ type: 'partition' as const, partition, ...state, ...epochs })),
    { type: 'reassignment', topicId, partition: PartitionIndex(epoch), reassignment },
    { type: 'config', resourceType: 2, resourceName: 'large', key: 'retention.ms', value: String(epoch) },
    { type: 'producerIds', nextProducerId: epoch }
  ]
}

function imageAt(epoch: number): MetadataStore {
  const image = new MetadataStore()
  image.replay(epoch, [{ type: 'topic', topicId, name: 'large' }, ...records(epoch)])
  return image
}

test('a snapshot encodes the initial state as one batch, even if the image changes during encoding', () => {
  const image = imageAt(1)
  const expected = encodeMetadataBatch(image.toRecords())
  const work = encodeSnapshot(image)
  image.replay(2, records(2))
  expect(work.next().done).toBe(false)
  image.replay(3, [{ type: 'removeTopic', topicId }])
  expect(work.next().done).toBe(false)
  expect(finish(work).equals(expected)).toBe(true)
})

test('a snapshot is loaded incrementally, and replaces the image only at the end', () => {
  const bytes = encodeMetadataBatch(imageAt(2).toRecords())
  expect(Array.from(decodeSnapshot(bytes), ({ length }) => length)).toEqual([1_000, 1_000, 504])
  const image = imageAt(1)
  const install = finish(image.prepareRestore(2, decodeSnapshot(bytes)))
  expect([image.appliedIndex, image.nextProducerId]).toEqual([1, 1])
  expect(install().partitions.length).toBe(2_500)
  expect(encodeMetadataBatch(image.toRecords()).equals(bytes)).toBe(true)
})

test('a truncated snapshot is rejected', () => {
  const bytes = encodeMetadataBatch(imageAt(1).toRecords())
  expect(() => [...decodeSnapshot(bytes.subarray(0, -1))]).toThrow(RangeError)
})
