import { Offset, ProducerId } from '@gregor/base'
import { readInt64, writeInt64 } from '@gregor/protocol'
import type { AbortedTransaction } from '../types.ts'
import { IndexEntries } from './index-entries.ts'
import type { IndexFile } from './index-file.ts'

/**
 * Kafka's transaction index has one entry for each transaction whose abort marker is in the segment. An entry holds an
 * int16 version, an int64 producer id, the first offset of the transaction, the offset of the marker, and the last
 * stable offset after the marker. Marker offsets are strictly increasing. A segment without aborted transactions has no
 * index file.
 */
export const TRANSACTION_INDEX_ENTRY_BYTES = 34
const VERSION = 0
const PRODUCER_ID_AT = 2
const FIRST_OFFSET_AT = 10
const LAST_OFFSET_AT = 18
const LAST_STABLE_OFFSET_AT = 26

export function pushAborted(index: IndexFile, aborted: AbortedTransaction): void {
  index.push((buffer, at) => writeAborted(buffer, at, aborted))
}

/** Appends entries that were encoded by `packAborted`. */
export function pushAbortedEntries(index: IndexFile, entries: Uint8Array): void {
  const bytes = Buffer.from(entries.buffer, entries.byteOffset, entries.length)
  index.pending.append(new IndexEntries(TRANSACTION_INDEX_ENTRY_BYTES, bytes))
}

function writeAborted(buffer: Buffer, at: number, aborted: AbortedTransaction): void {
  buffer.writeInt16BE(VERSION, at)
  writeInt64(buffer, at + PRODUCER_ID_AT, aborted.producerId)
  writeInt64(buffer, at + FIRST_OFFSET_AT, aborted.firstOffset)
  writeInt64(buffer, at + LAST_OFFSET_AT, aborted.lastOffset)
  writeInt64(buffer, at + LAST_STABLE_OFFSET_AT, aborted.lastStableOffset)
}

export function readAborted(buffer: Buffer, at: number): AbortedTransaction {
  return {
    producerId: ProducerId(readInt64(buffer, at + PRODUCER_ID_AT)),
    firstOffset: Offset(readInt64(buffer, at + FIRST_OFFSET_AT)),
    lastOffset: Offset(readInt64(buffer, at + LAST_OFFSET_AT)),
    lastStableOffset: Offset(readInt64(buffer, at + LAST_STABLE_OFFSET_AT))
  }
}

/** Encodes transactions as index entries, because passing objects between threads costs ten times as much. */
export function packAborted(transactions: readonly AbortedTransaction[]): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(transactions.length * TRANSACTION_INDEX_ENTRY_BYTES)
  const buffer = Buffer.from(bytes.buffer)
  for (const [index, transaction] of transactions.entries())
    writeAborted(buffer, index * TRANSACTION_INDEX_ENTRY_BYTES, transaction)
  return bytes
}

export function unpackAborted(bytes: Uint8Array): AbortedTransaction[] {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  const transactions: AbortedTransaction[] = []
  for (let at = 0; at < buffer.length; at += TRANSACTION_INDEX_ENTRY_BYTES) transactions.push(readAborted(buffer, at))
  return transactions
}

/** Yields the entries whose marker is at or after `from`. All entries must be in memory. */
export function* abortedFrom(index: IndexFile, from: Offset): Generator<AbortedTransaction> {
  for (const entries of [index.loaded, index.pending]) {
    if (entries === undefined) continue
    const first = entries.countUntil((buffer, at) => readInt64(buffer, at + LAST_OFFSET_AT) >= from)
    for (let number = first; number < entries.count; number++) {
      const { buffer, at } = entries.at(number)!
      yield readAborted(buffer, at)
    }
  }
}

/** Returns the number of entries whose marker is before `offset`. All entries must be in memory. */
export function countAbortedBefore(index: IndexFile, offset: Offset): number {
  const isBeyond = (buffer: Buffer, at: number): boolean => readInt64(buffer, at + LAST_OFFSET_AT) >= offset
  return (index.loaded?.countUntil(isBeyond) ?? 0) + index.pending.countUntil(isBeyond)
}

/** Whether any entry is invalid for a segment that starts at `baseOffset`. */
export function hasInvalidEntry(entries: IndexEntries, baseOffset: Offset): boolean {
  let before = -1
  for (let number = 0; number < entries.count; number++) {
    const { buffer, at } = entries.at(number)!
    const { producerId, firstOffset, lastOffset, lastStableOffset } = readAborted(buffer, at)
    const isValid =
      buffer.readInt16BE(at) === VERSION &&
      producerId >= 0 &&
      firstOffset >= 0 &&
      firstOffset < lastOffset &&
      lastOffset >= baseOffset &&
      lastOffset > before &&
      lastStableOffset >= 0 &&
      lastStableOffset <= lastOffset + 1
    if (!isValid) return true
    before = lastOffset
  }
  return false
}
