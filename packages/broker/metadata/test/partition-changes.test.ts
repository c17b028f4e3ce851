import { BrokerId, LeaderEpoch, PartitionEpoch, PartitionIndex, TopicId } from '@gregor/base'
import { describe, expect, test } from '@jest/globals'
import * as fc from 'fast-check'
import {
  decodeMetadataBatch,
  encodeMetadataBatch,
  featureRecord,
  gregorVersion,
  type MetadataRecord,
  MetadataStore,
  type PartitionRecord,
  withOnlyChanges
} from '../src/index.ts'

const topicIdOf = (topic: number): TopicId => TopicId(String(topic).padEnd(22, 'A'))

function partitionOf(topic: number, partition: number, fields: Partial<PartitionRecord> = {}): PartitionRecord {
  const replicas = [0, 1, 2].map(BrokerId)
  const epochs = { leaderEpoch: LeaderEpoch(7), partitionEpoch: PartitionEpoch(7) }
  const state = { replicas, isr: replicas, elr: [BrokerId(3)], lastKnownElr: [BrokerId(4)], leader: BrokerId(1) }
  const place = { topicId: topicIdOf(topic), partition: PartitionIndex(partition) }
  return { type: 'partition', ...place, ...state, ...epochs, ...fields }
}

const creation = (topic: number, partitions: number, fields?: Partial<PartitionRecord>): MetadataRecord[] => [
  { type: 'topic', topicId: topicIdOf(topic), name: `topic-${topic}` },
  ...Array.from({ length: partitions }, (_, partition) => partitionOf(topic, partition, fields))
]

function imageAt(level: number, partitions = 3): MetadataStore {
  const image = new MetadataStore()
  image.replay(1, [featureRecord(gregorVersion, level), ...creation(0, partitions), ...creation(1, partitions)])
  return image
}

const next = { partitionEpoch: PartitionEpoch(8) }
const brokers = fc.uniqueArray(fc.nat(4).map(BrokerId), { maxLength: 3 })
const fields = fc.record(
  {
    replicas: brokers,
    isr: brokers,
    elr: brokers,
    lastKnownElr: brokers,
    leader: fc.integer({ min: -1, max: 2 }).map(BrokerId),
    leaderEpoch: fc.constantFrom(0, 8, 1_000_007).map(LeaderEpoch),
    partitionEpoch: fc.constantFrom(8, 8, 8, 9, 1_000_007).map(PartitionEpoch)
  },
  { requiredKeys: ['partitionEpoch'] }
)
const change = fc.tuple(fc.nat(1), fc.nat(2), fields).map((place): MetadataRecord[] => [partitionOf(...place)])
/** A cluster link recreates a topic with its previous topic id. */
const recreation = fc
  .tuple(fc.nat(1), fields)
  .map(([topic, state]): MetadataRecord[] => [
    { type: 'removeTopic', topicId: topicIdOf(topic) },
    ...creation(topic, 3, state)
  ])
const entry = fc.array(fc.oneof({ arbitrary: change, weight: 8 }, recreation), { maxLength: 6 })

describe('records that carry only changes', () => {
  test('yield the same images and deltas as complete records', () => {
    fc.assert(
      fc.property(fc.array(entry, { maxLength: 3 }), (groups) => {
        const entries = groups.map((records) => records.flat())
        const [complete, short] = [imageAt(4), imageAt(4)]
        const stored = withOnlyChanges(short, entries).map(encodeMetadataBatch)
        for (const [at, records] of entries.entries()) {
          expect(short.replay(at + 2, decodeMetadataBatch(stored[at]!))).toEqual(complete.replay(at + 2, records))
        }
        expect(short.toRecords()).toEqual(complete.toRecords())
      }),
      { seed: 1, numRuns: 200 }
    )
  })

  test('need less than a third of the bytes to remove a broker from the ISRs of a topic', () => {
    const isr = [1, 2].map(BrokerId)
    const records = Array.from({ length: 100 }, (_, partition) => partitionOf(0, partition, { ...next, isr }))
    const [short] = withOnlyChanges(imageAt(4, 100), [records])
    expect(encodeMetadataBatch(short!).length).toBeLessThan(encodeMetadataBatch(records).length / 3)
  })

  test.each([1, 2, 3])('are not written at gregor.version %i', (level) => {
    const entries = [[featureRecord(gregorVersion, 4), partitionOf(0, 0, next)]]
    expect(withOnlyChanges(imageAt(level), entries)).toEqual(entries)
  })

  test('are rejected if the partition state in the image is not the one that they were based on', () => {
    const image = imageAt(4)
    const [short] = withOnlyChanges(image, [[partitionOf(0, 0, next)]])
    image.replay(2, short!)
    expect(() => image.replay(3, short!)).toThrow('does not directly follow the current partition epoch')
  })
})
