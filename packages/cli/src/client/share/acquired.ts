import { batchesOf, isControl, type KafkaRecord, ProtocolError, recordsOf } from '@gregor/protocol'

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
  /** Offsets in batches that cannot be decoded. */
  readonly unreadable: readonly number[]
}

/** A leader sends whole batches. Only the records in `ranges` belong to the member (KIP-932). */
export function readAcquired(bytes: Buffer, ranges: readonly AcquiredRange[], decompressedBytesMax: number): Acquired {
  const counts = new Map<number, number>()
  for (const { firstOffset, lastOffset, deliveryCount } of ranges)
    for (let offset = firstOffset; offset <= lastOffset; offset++) counts.set(offset, deliveryCount)
  const records: Acquired['records'][number][] = []
  const unreadable: number[] = []
  for (const { position: at, attributes, baseOffset, lastOffset } of batchesOf(bytes)) {
    const isWanted = ranges.some((range) => range.firstOffset <= lastOffset && range.lastOffset >= baseOffset)
    if (!isWanted || isControl(attributes)) continue
    try {
      for (const record of recordsOf(bytes, { at, decompressedBytesMax })) {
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
