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

export type ConfigTexts = Readonly<Record<string, string>>

/** Everything that is needed to recreate a tiered topic, except for the objects in the bucket. */
export interface TopicManifest {
  readonly name: string
  readonly partitions: number
  readonly replicationFactor: number
  readonly configs: ConfigTexts
  /** The retention settings that the topic inherits. The broker defaults may change before the topic is restored. */
  readonly inherited: ConfigTexts
}

/** A deleted topic that still has all of its objects in tiered storage and can therefore be undeleted. */
export interface KeptTopic {
  readonly state: 'kept'
  readonly deletedMs: number
  /** The highest leader epoch or partition epoch that the topic had. */
  readonly epoch: number
  readonly manifest: TopicManifest
  /** The topic's history before this cluster's first controller term. Undefined if it is stored only in the bucket. */
  readonly inherited?: TopicHistory | undefined
}

/**
 * Tracks the objects that remain after a topic is deleted or its tiered storage is disabled. In the `emptying` state,
 * the objects are being deleted. In the `swept` state, all objects are gone, but a late upload may still arrive.
 */
export type Leftover = KeptTopic | { readonly state: 'emptying' | 'swept' }
