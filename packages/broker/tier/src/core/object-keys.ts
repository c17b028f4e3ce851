import type { ListedObject } from '@gregor/s3'

interface PartitionLocation {
  readonly topicId: string
  readonly partition: number
}

/** The uploading leader's position in the metadata log: the controller's term and the last applied index. */
export interface Stamp {
  readonly term: string
  readonly index: number
}

/** The fields encoded in a segment object's key, so that retention and lookups need only a bucket listing. */
export interface SegmentFacts {
  readonly baseOffset: number
  /** The first offset after the object. */
  readonly endOffset: number
  /** The leader epoch of the last record. */
  readonly lastEpoch: number
  /** The largest record timestamp, or the segment's timestamp if the records have none. */
  readonly maxTimestampMs: number
  /** The total size of the batches, which is also where the footer starts. */
  readonly recordBytes: number
  /** Undefined if the uploader or its controller was running 0.2.0. */
  readonly stamp?: Stamp | undefined
}

export type TierObject = SegmentFacts & ListedObject

/** Object keys are relative to the cluster's prefix in the bucket. */
export const topicPrefix = (topicId: string): string => `${topicId}/`
export const partitionPrefix = ({ topicId, partition }: PartitionLocation): string =>
  `${topicPrefix(topicId)}${partition}/`
/** The prefix for small objects with topic metadata. */
export const topicNotesPrefix = (topicId: string): string => `topics/${topicId}/`
/**
 * The key of the object that stores the log start offset as a decimal number. Releases up to 0.3.0 know no other record
 * of that offset. See `StartNote`.
 */
export const startKey = ({ topicId, partition }: PartitionLocation): string =>
  `${topicNotesPrefix(topicId)}start-${partition}`

/**
 * Keys sort by last offset. `random` has 16 hex digits and prevents two leaders from writing the same key. The stamp is
 * appended without a separator, because 0.2.0 had to parse it as part of `random`.
 */
export function objectKey(place: PartitionLocation, facts: SegmentFacts, random: string): string {
  const { baseOffset, endOffset, lastEpoch, maxTimestampMs, recordBytes, stamp } = facts
  const lastOffset = String(endOffset - 1).padStart(20, '0')
  const whole = BigInt(Math.floor(maxTimestampMs))
  const suffix = random + stampText(stamp)
  return partitionPrefix(place) + [lastOffset, baseOffset, Math.max(0, lastEpoch), whole, recordBytes, suffix].join('-')
}

const stampText = (stamp: Stamp | undefined): string =>
  stamp === undefined ? '' : stamp.term + stamp.index.toString(16)

const stampOf = (term: string | undefined, index = ''): Stamp | undefined =>
  term === undefined ? undefined : { term, index: Number.parseInt(index, 16) }

/**
 * A log start offset, stored in the key of an object. Each offset has its own key, so a request that arrives late cannot
 * undo a later one.
 */
export interface StartNote {
  readonly offset: number
  /** The epoch of the leader that wrote the note. */
  readonly lastEpoch: number
  readonly stamp?: Stamp | undefined
}

export const startNotePrefix = (place: PartitionLocation): string => `${startKey(place)}-`

export const startNoteKey = (place: PartitionLocation, { offset, lastEpoch, stamp }: StartNote): string =>
  `${startNotePrefix(place)}${offset}-${lastEpoch}-${stampText(stamp)}`

export function parseStartNote(key: string): StartNote | undefined {
  const [, offset, epoch, term, index] = /\/start-\d+-(\d+)-(\d+)-(?:([\da-f]{16})([\da-f]+))?$/.exec(key) ?? []
  return offset === undefined
    ? undefined
    : { offset: Number(offset), lastEpoch: Number(epoch), stamp: stampOf(term, index) }
}

/** Returns undefined if the object is not a segment. */
export function parseObject(listed: ListedObject): TierObject | undefined {
  const fields = /\/(\d{20})-(\d+)-(\d+)-(\d+)-(\d+)-[\da-f]+$/.exec(listed.key)?.slice(1).map(Number)
  if (fields === undefined) return undefined
  const [lastOffset = 0, baseOffset = 0, lastEpoch = 0, maxTimestampMs = 0, recordBytes = 0] = fields
  if (recordBytes >= listed.sizeBytes || baseOffset > lastOffset) return undefined
  const [, term, index] = /-[\da-f]{16}([\da-f]{16})([\da-f]+)$/.exec(listed.key) ?? []
  const stamp = stampOf(term, index)
  return { ...listed, baseOffset, endOffset: lastOffset + 1, lastEpoch, maxTimestampMs, recordBytes, stamp }
}
