import type { TopicId } from '@gregor/base'
import type { ConfigRecord } from '../records.ts'
import type { MetadataImage } from '../types.ts'

/**
 * Which objects in the bucket belong to a topic. A cluster that is restored from a backup reuses offsets and leader epochs, so these
 * cannot identify an object. Each term of an active controller therefore has a random id, which is part of the keys of objects.
 */
export interface TopicHistory {
  /** By id: the metadata index at which the term ended; null = it has not ended. */
  readonly terms: Readonly<Record<string, number | null>>
  /** Objects with a lower leader epoch count whatever their term: they were restored without a record of their terms. */
  readonly uncheckedBelowEpoch: number
  /** The same for a metadata index: a quorum that was recovered from a stale copy has forgotten some of its own terms. */
  readonly uncheckedBelowIndex?: number
}

/** What the bucket had of a partition when it came back. */
export interface PartitionOrigin {
  readonly startOffset: number
  readonly endOffset: number
  /** The leader epochs of these records. */
  readonly epochs: readonly (readonly [epoch: number, startOffset: number])[]
}

/**
 * Where the logs of a topic begin that was restored or undeleted. It is in the metadata, so that all replicas begin alike and need no
 * bucket for it. It stays as long as the topic: a broker may come back at any time with a log from before.
 */
export interface TopicOrigin {
  /** Its first leader epoch. All earlier records have lower ones. */
  readonly epoch: number
  readonly partitions: readonly PartitionOrigin[]
  /** Which of the objects that the bucket had then count. Earlier versions did not record it. */
  readonly history?: TopicHistory | undefined
}

/** Stored as configs of a resource type that Kafka does not have. The name is the id of a topic, the value is JSON. */
const RESOURCE_TYPE = 1_008
const key = 'origin'

/** Each partition asks for it. The metadata replaces the map when it changes. */
const parsed = new WeakMap<ReadonlyMap<string, string>, TopicOrigin>()

export function originOf(image: Pick<MetadataImage, 'configOverrides'>, topicId: TopicId): TopicOrigin | undefined {
  const stored = image.configOverrides(RESOURCE_TYPE, topicId)
  const text = stored.get(key)
  if (text === undefined) return undefined
  if (!parsed.has(stored)) parsed.set(stored, JSON.parse(text) as TopicOrigin)
  return parsed.get(stored)
}

/** Undefined forgets it. */
export function originRecord(topicId: TopicId, origin: TopicOrigin | undefined): ConfigRecord {
  return {
    type: 'config',
    resourceType: RESOURCE_TYPE,
    resourceName: topicId,
    key,
    value: origin && JSON.stringify(origin)
  }
}
