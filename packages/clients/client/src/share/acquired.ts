import { type BatchHeader, batchesOf, isControl, type KafkaRecord, openBatch, ProtocolError } from '@gregor/protocol'
import { DECOMPRESSED_BYTES_MAX } from '../fetch.ts'

/** Offsets that a leader has locked for a member. */
export interface AcquiredRange {
  readonly firstOffset: number
  readonly lastOffset: number
  readonly deliveryCount: number
}

/** What is at the acquired offsets of one partition. */
export interface Acquired {
  readonly records: readonly (KafkaRecord & { readonly deliveryCount: number })[]
  /** Offsets without a record: compaction has removed it, or it is the marker of a transaction. */
  readonly gaps: readonly number[]
  /** Offsets in batches that cannot be decoded within the limits. */
  readonly unreadable: readonly number[]
}

export interface UnpackLimits {
  /** For all batches of an answer, after decompression. */
  readonly bytesMax: number
  /** For each record. */
  readonly headersMax: number
}

/** What is unpacked for one answer of a leader. */
export class UnpackBudget {
  readonly #limits: UnpackLimits
  #usedBytes = 0

  constructor(limits: UnpackLimits = { bytesMax: DECOMPRESSED_BYTES_MAX, headersMax: Infinity }) {
    this.#limits = limits
  }

  /** Throws a ProtocolError when the batch is damaged, or there is no room for it. */
  open(bytes: Buffer, header: BatchHeader): Iterable<KafkaRecord> {
    const bytesMax = Math.max(this.#limits.bytesMax - this.#usedBytes, header.sizeBytes)
    const batch = openBatch(bytes, header, { ...this.#limits, bytesMax })
    this.#usedBytes += batch.bytes
    return batch.records
  }
}

/** A leader sends whole batches. Only the records in `ranges` belong to the member (KIP-932). */
export function readAcquired(bytes: Buffer, ranges: readonly AcquiredRange[], budget: UnpackBudget): Acquired {
  const counts = new Map<number, number>()
  for (const { firstOffset, lastOffset, deliveryCount } of ranges)
    for (let offset = firstOffset; offset <= lastOffset; offset++) counts.set(offset, deliveryCount)
  const records: Acquired['records'][number][] = []
  const unreadable: number[] = []
  for (const header of batchesOf(bytes)) {
    const { attributes, baseOffset, lastOffset } = header
    const isWanted = ranges.some((range) => range.firstOffset <= lastOffset && range.lastOffset >= baseOffset)
    if (!isWanted || isControl(attributes)) continue
    try {
      for (const record of budget.open(bytes, header)) {
        const deliveryCount = counts.get(record.offset)
        if (deliveryCount !== undefined) records.push({ ...record, deliveryCount })
        counts.delete(record.offset)
        if (counts.size === 0) break
      }
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error
      for (let offset = baseOffset; offset <= lastOffset; offset++) if (counts.delete(offset)) unreadable.push(offset)
    }
  }
  return { records, gaps: [...counts.keys()], unreadable }
}
