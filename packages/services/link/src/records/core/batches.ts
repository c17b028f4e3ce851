import {
  attributesOf,
  baseOffsetOf,
  BATCH,
  batchBytesOf,
  crc32cOfRange,
  hasDeleteHorizon,
  hasLogAppendTime,
  hasWholeBatch,
  lastOffsetDeltaOf,
  lastOffsetOf,
  leaderEpochOf,
  MAGIC_V2,
  magicOf,
  maxTimestampOf,
  recordCountOf
} from '@gregor/protocol'

export interface ScannedBatches {
  /** The length of the prefix that can be appended. */
  readonly bytes: number
  readonly nextOffset: number
  /** Whether offsets are missing from the prefix, as they are after compaction. */
  readonly hasGaps: boolean
  /** Set if the first batch after the prefix uses a message format from before Kafka 0.11. */
  readonly isOldFormatNext: boolean
  /** Set if the prefix ends at a batch whose leader epoch is too high. */
  readonly newerEpoch: number | undefined
}

export const isOldFormat = (records: Buffer, at = 0): boolean =>
  records.length > at + BATCH.MAGIC && magicOf(records, at) < MAGIC_V2

const hasAllRecords = (records: Buffer, at = 0): boolean =>
  recordCountOf(records, at) === lastOffsetDeltaOf(records, at) + 1

/**
 * Finds the fetched batches that can be appended. A broker that loses its leadership during a fetch can return batches
 * with a newer epoch than the one in the request. Those may not be a continuation of the batches copied so far
 * (KAFKA-18723).
 */
export function scanBatches(records: Buffer, fetchOffset: number, epochMax: number): ScannedBatches {
  let at = 0
  let nextOffset = fetchOffset
  let hasGaps = false
  let newerEpoch: number | undefined
  for (; !isOldFormat(records, at) && hasWholeBatch(records, at); at += batchBytesOf(records, at)) {
    if (lastOffsetOf(records, at) < nextOffset) continue
    if (leaderEpochOf(records, at) > epochMax) {
      newerEpoch = leaderEpochOf(records, at)
      break
    }
    hasGaps ||= baseOffsetOf(records, at) > nextOffset || !hasAllRecords(records, at)
    nextOffset = lastOffsetOf(records, at) + 1
  }
  const bytes = nextOffset > fetchOffset ? at : 0
  return { bytes, nextOffset, hasGaps, isOldFormatNext: isOldFormat(records, at), newerEpoch }
}

export interface BatchIdentity {
  readonly baseOffset: number
  readonly lastOffset: number
  readonly sizeBytes: number
  readonly maxTimestamp: number
  /** Undefined if compaction has rewritten the batch. */
  readonly crc: number | undefined
}

/** Describes the first batch of `records`, if that batch contains `offset`. */
export function batchAt(records: Buffer, offset: number): BatchIdentity | undefined {
  if (isOldFormat(records) || !hasWholeBatch(records, 0)) return undefined
  const [baseOffset, lastOffset] = [baseOffsetOf(records), lastOffsetOf(records)]
  if (offset < baseOffset || offset > lastOffset) return undefined
  const isOriginal = hasAllRecords(records) && !hasDeleteHorizon(attributesOf(records))
  return {
    baseOffset,
    lastOffset,
    sizeBytes: batchBytesOf(records),
    maxTimestamp: maxTimestampOf(records),
    crc: isOriginal ? checksumOf(records) : undefined
  }
}

/** Leaves out the largest timestamp, which a mirror corrects if the source's is too low. */
function checksumOf(records: Buffer): number {
  const before = crc32cOfRange(records, BATCH.ATTRIBUTES, BATCH.MAX_TIMESTAMP)
  const resumeAt = hasLogAppendTime(attributesOf(records)) ? BATCH.MAX_TIMESTAMP : BATCH.PRODUCER_ID
  return crc32cOfRange(records, resumeAt, batchBytesOf(records), before)
}

/** `unknown` means that one side no longer has the batch. */
export type BatchMatch = 'same' | 'different' | 'unknown'

/** Compaction keeps the offset range of a batch, so the range can be compared even if the checksum cannot. */
export function compareBatches(own: BatchIdentity, source: BatchIdentity | undefined): BatchMatch {
  if (source === undefined) return 'unknown'
  if (own.baseOffset !== source.baseOffset || own.lastOffset !== source.lastOffset) return 'different'
  return own.crc === undefined || source.crc === undefined || own.crc === source.crc ? 'same' : 'different'
}

/** Brokers differ in how compaction rewrites a batch, but a batch that has lost no records keeps its timestamps. */
export function compareCompacted(own: BatchIdentity, source: BatchIdentity | undefined): BatchMatch {
  if (own.crc === undefined || source?.crc === undefined) return 'unknown'
  return own.crc === source.crc || own.maxTimestamp === source.maxTimestamp ? 'same' : 'different'
}
