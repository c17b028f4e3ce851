import type { TopicId } from '@gregor/base'
import { type ConfigRecord, configRecord } from '../records.ts'
import type { MetadataImage } from '../types.ts'

/**
 * Determines which objects in the bucket belong to a topic. Offsets and leader epochs cannot identify an object,
 * because a cluster that is restored from a backup reuses them. Each term of an active controller therefore has a
 * random id, which is part of the object keys.
 */
export interface TopicHistory {
  /** Maps each term id to the metadata index at which the term ended, or to null if it has not ended. */
  readonly terms: Readonly<Record<string, number | null>>
  /**
   * If an object's leader epoch is below this value, the object is valid regardless of its term, because that term was
   * not restored.
   */
  readonly uncheckedBelowEpoch: number
  /**
   * An object with a metadata index below this value is valid regardless of its term. This is necessary because a
   * quorum that was recovered from a stale copy does not know about some of its own earlier terms.
   */
  readonly uncheckedBelowIndex?: number
  /** The transactions that restores have left out, by partition. */
  readonly leftOut?: Readonly<Record<number, readonly LeftOut[]>> | undefined
}

/** All transactions of a producer in this offset range count as aborted. `endOffset` is exclusive. */
export type LeftOut = readonly [producerId: number, firstOffset: number, endOffset: number]

/** The range of a partition's records that was in the bucket when the topic was restored or undeleted. */
export interface PartitionOrigin {
  readonly startOffset: number
  readonly endOffset: number
  /** The leader epochs of the records in this offset range. */
  readonly epochs: readonly (readonly [epoch: number, startOffset: number])[]
}

/**
 * Describes where the logs of a restored or undeleted topic start. The origin is stored in the metadata, so that all
 * replicas start in the same state without accessing the bucket. The origin is kept as long as the topic exists,
 * because a broker may come back with an older log at any time.
 */
export interface TopicOrigin {
  /** The topic's first leader epoch after the restore. All earlier records have lower epochs. */
  readonly epoch: number
  readonly partitions: readonly PartitionOrigin[]
  /** Determines which objects from before the restore are valid. 0.2.0 did not record this history. */
  readonly history?: TopicHistory | undefined
}

/** Origins are stored as configs of a non-Kafka resource type, with a topic id as the name and a JSON value. */
const RESOURCE_TYPE = 1_008
const key = 'origin'

/**
 * Caches the parsed origin, since every partition looks it up. The cache is keyed by the config map, which a metadata
 * change replaces.
 */
const parsed = new WeakMap<ReadonlyMap<string, string>, TopicOrigin>()

export function originOf(image: Pick<MetadataImage, 'configOverrides'>, topicId: TopicId): TopicOrigin | undefined {
  const stored = image.configOverrides(RESOURCE_TYPE, topicId)
  const text = stored.get(key)
  if (text === undefined) return undefined
  if (!parsed.has(stored)) parsed.set(stored, JSON.parse(text) as TopicOrigin)
  return parsed.get(stored)
}

/** Passing undefined removes the entry. */
export function originRecord(topicId: TopicId, origin: TopicOrigin | undefined): ConfigRecord {
  return configRecord(RESOURCE_TYPE, topicId, key, origin && JSON.stringify(origin))
}
