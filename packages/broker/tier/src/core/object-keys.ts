import type { ListedObject } from '../bucket.ts'

interface PartitionLocation {
  readonly topicId: string
  readonly partition: number
}

/** Where the metadata of an uploader stood during its leadership: the controller's term, and the index that it had applied. */
export interface Stamp {
  readonly term: string
  readonly index: number
}

/** What the key of a segment's object tells. So a list of the bucket is all that retention and look-ups need. */
export interface SegmentFacts {
  readonly baseOffset: number
  /** The first offset that it does not have. */
  readonly endOffset: number
  /** The leader epoch of its last record. */
  readonly lastEpoch: number
  /** The largest timestamp of its records; where they have none, the time of its segment. */
  readonly maxTimestampMs: number
  /** Of its batches. Its footer follows them. */
  readonly recordBytes: number
  /** Undefined = the uploader or its controller ran an earlier version. */
  readonly stamp?: Stamp | undefined
}

export type TierObject = SegmentFacts & ListedObject

/** Keys are relative to the cluster's part of the bucket. */
export const topicPrefix = (topicId: string): string => `${topicId}/`
export const partitionPrefix = ({ topicId, partition }: PartitionLocation): string =>
  `${topicPrefix(topicId)}${partition}/`
/** Small objects about a topic. */
export const topicNotesPrefix = (topicId: string): string => `topics/${topicId}/`
/** Holds a log start in decimal digits. It is written before objects below that are deleted, unless the bucket is full. */
export const startKey = ({ topicId, partition }: PartitionLocation): string =>
  `${topicNotesPrefix(topicId)}start-${partition}`

/**
 * Sorts by the last offset. `random` has 16 hex digits, and keeps two leaders from writing the same key. The stamp follows it without
 * a separator, so that earlier versions take it for a part of `random`.
 */
export function objectKey(place: PartitionLocation, facts: SegmentFacts, random: string): string {
  const { baseOffset, endOffset, lastEpoch, maxTimestampMs, recordBytes, stamp } = facts
  const lastOffset = String(endOffset - 1).padStart(20, '0')
  const whole = BigInt(Math.floor(maxTimestampMs))
  const suffix = stamp === undefined ? random : random + stamp.term + stamp.index.toString(16)
  return partitionPrefix(place) + [lastOffset, baseOffset, Math.max(0, lastEpoch), whole, recordBytes, suffix].join('-')
}

/** Undefined for an object that is no segment. */
export function parseObject(listed: ListedObject): TierObject | undefined {
  const fields = /\/(\d{20})-(\d+)-(\d+)-(\d+)-(\d+)-[\da-f]+$/.exec(listed.key)?.slice(1).map(Number)
  if (fields === undefined) return undefined
  const [lastOffset = 0, baseOffset = 0, lastEpoch = 0, maxTimestampMs = 0, recordBytes = 0] = fields
  if (recordBytes >= listed.sizeBytes || baseOffset > lastOffset) return undefined
  const [, term, index] = /-[\da-f]{16}([\da-f]{16})([\da-f]+)$/.exec(listed.key) ?? []
  const stamp = term === undefined ? undefined : { term, index: Number.parseInt(index!, 16) }
  return { ...listed, baseOffset, endOffset: lastOffset + 1, lastEpoch, maxTimestampMs, recordBytes, stamp }
}
