import { Offset } from '@gregor/base'
import {
  ATTRIBUTE,
  BATCH,
  BATCH_HEADER_BYTES,
  BATCH_OVERHEAD_BYTES,
  type BatchHeader,
  computeCrc,
  hasDeleteHorizon,
  isControl,
  isTransactional,
  keepRecords,
  Reader,
  type SkimmedRecord,
  skimRecord,
  visitRecords
} from '@gregor/protocol'
import { readEndMarker } from '../producers/track-producer.ts'
import type { OffsetMap } from './offset-map.ts'
import type { TransactionsInPass } from './transactions-in-pass.ts'

/** The offset of each key's newest record below `upTo`. */
interface NewestOffsets {
  readonly offsets: Pick<OffsetMap, 'get'>
  upTo: Offset
}

export interface CleaningRules {
  readonly newest: NewestOffsets
  readonly transactions: TransactionsInPass
  readonly nowMs: number
  /**
   * `delete.retention.ms`: how long a tombstone or end marker is kept after compaction has removed the records that it
   * applies to.
   */
  readonly deleteRetentionMs: number
  /**
   * The end offset of the compaction pass. The header of the last batch in the pass is always kept, so that the cleaned
   * data still ends at this offset.
   */
  readonly endOffset: Offset
  /** Whether a batch is the latest from its producer. The log must keep the sequence and epoch of such a batch. */
  readonly isProducersNewest: (header: BatchHeader) => boolean
  /** Tombstones and end markers at or above this offset are kept, because a follower still has to copy them. */
  readonly purgeLimit: number
  /** Raised to the offset after each tombstone or end marker that is purged. */
  purgedBefore: Offset
  /** A batch is left unchanged if its decompressed size exceeds this limit. */
  readonly unpackedBytesMax: number
  /** Set if a batch could not be decoded. That batch may contain a value that a later tombstone deletes. */
  leftAlone: boolean
}

/**
 * Returns the uncompressed records, or undefined for control batches and undecodable batches, because compaction skips
 * them. Do not list the records: a small batch can decompress to millions of them.
 */
export function compactableRecords(batch: Buffer, header: BatchHeader, rules: CleaningRules): Buffer | undefined {
  if (isControl(header.attributes)) return undefined
  try {
    return validRecords(batch, header, rules)
  } catch {
    return undefined
  }
}

const validRecords = (batch: Buffer, header: BatchHeader, rules: CleaningRules): Buffer =>
  visitRecords(batch, header, rules.unpackedBytesMax, () => {})

/**
 * Returns the batch unchanged, a smaller batch with the same offsets, or undefined if the batch is dropped. Must be
 * called for every batch, in order.
 */
export function cleanBatch(batch: Buffer, header: BatchHeader, rules: CleaningRules): Buffer | undefined {
  const { newest, transactions } = rules
  if (isControl(header.attributes)) return cleanMarker(batch, header, rules)
  if (isTransactional(header.attributes)) transactions.sawRecords(header)
  if (header.baseOffset >= newest.upTo) return batch
  if (transactions.isAborted(header)) return withoutRecords(batch, header, rules)
  const bytes = compactableRecords(batch, header, rules)
  if (bytes === undefined) {
    rules.leftAlone = true
    return batch
  }
  const { kept, count, hasTombstone } = chooseRecords(bytes, header, rules)
  if (count === 0) return withoutRecords(batch, header, rules)
  const deleteHorizon = horizonOf(hasTombstone, header, rules)
  if (count === header.count && deleteHorizon === horizonIn(header)) return batch
  return keepRecords(batch, header, { bytes, isKept: (index) => kept[index] === 1, deleteHorizon })
}

function chooseRecords(bytes: Buffer, header: BatchHeader, rules: CleaningRules) {
  const chosen = { kept: new Uint8Array(header.count), count: 0, hasTombstone: false }
  const reader = new Reader(bytes)
  for (let index = 0; index < header.count; index++) {
    const record = skimRecord(reader)
    if (!isKept(bytes, record, header, rules)) continue
    chosen.kept[index] = 1
    chosen.count++
    chosen.hasTombstone ||= record.valueBytes < 0
  }
  return chosen
}

/**
 * An end marker is retained for a while after the records of its transaction are removed, because a replica or consumer
 * that has read some of those records must still see the marker. The first pass that finds no records from the
 * transaction writes the delete horizon into the marker.
 */
function cleanMarker(batch: Buffer, header: BatchHeader, rules: CleaningRules): Buffer | undefined {
  if (readEndMarker(batch, header) === undefined) return batch
  const { hadRecords } = rules.transactions.sawMarker(header)
  if (hadRecords || header.baseOffset >= rules.newest.upTo) return batch
  const horizon = horizonIn(header)
  if (horizon === undefined) {
    const bytes = validRecords(batch, header, rules)
    return keepRecords(batch, header, { bytes, isKept: () => true, deleteHorizon: newHorizon(rules) })
  }
  return mustStay(header, rules) || !purge(header.baseOffset, header, rules) ? batch : undefined
}

function isKept(bytes: Buffer, record: SkimmedRecord, header: BatchHeader, rules: CleaningRules): boolean {
  const { newest, leftAlone } = rules
  const offset = header.baseOffset + record.offsetDelta
  if (offset >= newest.upTo) return true
  if (record.keyBytes < 0) return false
  const newestOffset = newest.offsets.get(bytes, record.keyStart, record.keyStart + record.keyBytes)
  if (newestOffset !== undefined && offset < newestOffset) return false
  return record.valueBytes >= 0 || leftAlone || !purge(offset, header, rules)
}

/** Decides whether a tombstone or end marker is removed although no later record replaces it, and notes the removal. */
function purge(offset: number, header: BatchHeader, rules: CleaningRules): boolean {
  if (rules.nowMs < (horizonIn(header) ?? Infinity) || offset >= rules.purgeLimit) return false
  rules.purgedBefore = Offset(offset + 1)
  return true
}

/**
 * Returns the delete horizon for tombstones. The horizon is set by the compaction pass that removes the older values
 * (KIP-534).
 */
function horizonOf(hasTombstone: boolean, header: BatchHeader, rules: CleaningRules): number | undefined {
  const known = horizonIn(header)
  if (known !== undefined || rules.leftAlone || header.lastOffset >= rules.newest.upTo) return known
  return hasTombstone ? newHorizon(rules) : undefined
}

const horizonIn = (header: BatchHeader): number | undefined =>
  hasDeleteHorizon(header.attributes) ? header.baseTimestamp : undefined

/** The timestamp must not overflow, even if retention is infinite. */
const newHorizon = ({ nowMs, deleteRetentionMs }: CleaningRules): number =>
  Math.min(nowMs + deleteRetentionMs, Number.MAX_SAFE_INTEGER)

const mustStay = (header: BatchHeader, rules: CleaningRules): boolean =>
  rules.isProducersNewest(header) || header.lastOffset + 1 === rules.endOffset

/**
 * Drops the batch's records. The batch header is kept if it holds the producer's last sequence or the end offset of the
 * compaction pass.
 */
function withoutRecords(batch: Buffer, header: BatchHeader, rules: CleaningRules): Buffer | undefined {
  if (!mustStay(header, rules)) return undefined
  if (header.count === 0) return batch
  const emptied = Buffer.from(batch.subarray(0, BATCH_HEADER_BYTES))
  emptied.writeInt32BE(BATCH_HEADER_BYTES - BATCH_OVERHEAD_BYTES, BATCH.LENGTH)
  const kept = ATTRIBUTE.LOG_APPEND_TIME | ATTRIBUTE.TRANSACTIONAL
  emptied.writeInt16BE(header.attributes & kept, BATCH.ATTRIBUTES)
  emptied.writeBigInt64BE(-1n, BATCH.BASE_TIMESTAMP)
  emptied.writeInt32BE(0, BATCH.COUNT)
  emptied.writeUInt32BE(computeCrc(emptied), BATCH.CRC)
  return emptied
}
