import { BrokerId, LeaderEpoch, PartitionEpoch, PartitionIndex, TopicId } from '@gregor/base'
import { describe, expect, test } from '@jest/globals'
import {
  addingReplicas,
  decodeMetadataBatch,
  encodeMetadataBatch,
  type MetadataRecord,
  MetadataStore,
  removingReplicas,
  replicasWhileMoving
} from '@gregor/metadata'

const topicId = TopicId('orders-id')
const partition = PartitionIndex(0)
const replicas = [0, 1, 2].map(BrokerId)
const reassignment = { original: replicas, target: [3, 1, 0].map(BrokerId) }

const created: MetadataRecord[] = [
  { type: 'topic', topicId, name: 'orders' },
  {
    type: 'partition',
    topicId,
    partition,
    replicas,
    isr: replicas,
    elr: [],
    lastKnownElr: [],
    leader: BrokerId(0),
    leaderEpoch: LeaderEpoch(0),
    partitionEpoch: PartitionEpoch(0)
  }
]

test('a reassignment lists the replicas being added and removed, and puts the target replicas first', () => {
  expect(addingReplicas(reassignment)).toEqual([3])
  expect(removingReplicas(reassignment)).toEqual([2])
  expect(replicasWhileMoving(reassignment)).toEqual([3, 1, 0, 2])
})

describe('a reassignment in the metadata image', () => {
  const move = (value: typeof reassignment | undefined): MetadataRecord => ({
    type: 'reassignment',
    topicId,
    partition,
    reassignment: value
  })

  test('is tracked until it ends', () => {
    const image = new MetadataStore()
    image.replay(1, [...created, move(reassignment)])
    expect(image.reassignment(topicId, partition)).toEqual(reassignment)
    image.replay(2, [move(undefined)])
    expect(image.reassignments.size).toBe(0)
  })

  test('is dropped when the topic is deleted, even if the topic was deleted by a Gregor version that does not remove reassignments', () => {
    const image = new MetadataStore()
    image.replay(1, [...created, move(reassignment)])
    image.replay(2, [{ type: 'removeTopic', topicId }])
    expect(image.reassignments.size).toBe(0)
    image.restore(3, [move(reassignment)])
    expect(image.reassignments.size).toBe(0)
  })

  test('is stored in a form that earlier versions treat as a config and preserve', () => {
    const [record] = decodeMetadataBatch(encodeMetadataBatch([move(reassignment)]))
    expect(record).toEqual(move(reassignment))
    expect(decodeMetadataBatch(encodeMetadataBatch([move(undefined)]))).toEqual([move(undefined)])
  })
})
