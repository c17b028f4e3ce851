import { batchesOf, type BatchHeader } from '@gregor/protocol'

/** The leader epoch of a record that was read, and the offset after that record. */
export interface EpochMark {
  readonly epoch: number
  readonly end: number
}

/** What a query remembers about its way through a partition, so that it can tell when the log no longer matches. */
export interface ReadTrail {
  /** The offset at which the query began. */
  readonly first: number
  /** The number of records in the batches that it has finished. Only compaction makes a later count smaller. */
  readonly records: number
  readonly last?: EpochMark | undefined
  /** No record that it has read was removed by compaction before this wall-clock time, unless it has seen why. */
  readonly safeSinceMs: number
  /** Set while it is unknown whether a gap in the offsets held a tombstone that the query needed. */
  readonly isDoubtful?: boolean | undefined
}

interface Batches {
  readonly bytes: Buffer
  readonly batches: readonly BatchHeader[]
}

/** Counts the records of the batches that end within a range of offsets. */
export function recordsEndingIn(batches: readonly BatchHeader[], from: number, end: number): number {
  let records = 0
  for (const { lastOffset, count } of batches) if (lastOffset >= from && lastOffset < end) records += count
  return records
}

/** Returns the mark for reading up to `offset`. Transaction markers and aborted batches count too. */
export function markAt({ bytes, batches }: Batches, offset: number): EpochMark | undefined {
  let last = batches.findLast(({ baseOffset }) => baseOffset < offset)
  if (last === undefined || last.lastOffset + 1 < offset)
    for (const batch of batchesOf(bytes.subarray(last?.position ?? 0))) if (batch.baseOffset < offset) last = batch
  return last && { epoch: last.leaderEpoch, end: Math.min(offset, last.lastOffset + 1) }
}

/** Whether compaction has removed records from the offsets that a fetch covers. */
export function hasGaps({ bytes, batches }: Batches, from: number, end: number): boolean {
  if (batches[0]?.baseOffset === from && recordsEndingIn(batches, from, end) === end - from) return false
  let next = from
  for (const { baseOffset, lastOffset, count } of batchesOf(bytes)) {
    if (lastOffset < from) continue
    if (baseOffset > next || count <= lastOffset - baseOffset) return true
    next = lastOffset + 1
  }
  return false
}
