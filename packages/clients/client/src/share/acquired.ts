import { type BatchHeader, batchesOf, isControl, type KafkaRecord, openBatch, ProtocolError } from '@gregor/protocol'
import { DECOMPRESSED_BYTES_MAX } from '../fetch.ts'

/** Offsets that a leader has locked for a member. */
export interface AcquiredRange {
  readonly firstOffset: number
  readonly lastOffset: number
  readonly deliveryCount: number
}

export interface Acquired {
  readonly records: readonly (KafkaRecord & { readonly deliveryCount: number })[]
  /** Offsets that have no record, because they were compacted away or hold a transaction marker. */
  readonly gaps: readonly number[]
  /** Offsets in batches that cannot be decoded within the limits. */
  readonly unreadable: readonly number[]
}

export interface UnpackLimits {
  readonly bytesMax: number
  readonly headersMax: number
}

export class UnpackBudget {
  readonly #limits: UnpackLimits
  #usedBytes = 0

  constructor(limits: UnpackLimits = { bytesMax: DECOMPRESSED_BYTES_MAX, headersMax: Infinity }) {
    this.#limits = limits
  }

  /** Throws a ProtocolError if the batch is corrupt or exceeds the remaining budget. */
  open(bytes: Buffer, header: BatchHeader): Iterable<KafkaRecord> {
    const bytesMax = Math.max(this.#limits.bytesMax - this.#usedBytes, header.sizeBytes)
    const batch = openBatch(bytes, header, { ...this.#limits, bytesMax })
    this.#usedBytes += batch.bytes
    return batch.records
  }
}

/** A leader returns complete batches, but this member has acquired only the records in `ranges` (KIP-932). */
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
