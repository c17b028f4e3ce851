import { err, Offset, ok, type Result } from '@gregor/base'
import {
  batchBytesOf,
  type BatchHeader,
  batchesOf,
  hasValidCrc,
  isControl,
  readBatchHeader,
  Reader,
  skimRecord
} from '@gregor/protocol'
import { packAborted, unpackAborted } from '../index/transaction-index.ts'
import type { AbortedTransaction } from '../types.ts'
import { cleanBatch, type CleaningRules, compactableRecords } from './clean-batch.ts'
import { OffsetMap } from './offset-map.ts'
import { TransactionsInPass } from './transactions-in-pass.ts'

/** The input of a compaction pass. It is plain data so that it can be sent to another thread. */
export interface PassOptions {
  /** Keys are collected from this offset onward. Below it, each key occurs only once. */
  readonly fromOffset: Offset
  readonly endOffset: Offset
  /** Memory limit for the offset map. */
  readonly keyBytesMax: number
  /** See `CleaningRules`. */
  readonly unpackedBytesMax: number
  /** Secret hash key: four 32-bit numbers. */
  readonly secret: readonly number[]
  readonly nowMs: number
  /** `delete.retention.ms` */
  readonly deleteRetentionMs: number
  /** Tombstones and end markers at or above this offset are kept. */
  readonly purgeLimit: number
  /** The aborted transactions, encoded as transaction index entries. */
  readonly aborted: Uint8Array<ArrayBuffer>
  /** Three numbers for each producer: its id, its epoch, and the offset of its last record or -1. */
  readonly producers: Float64Array<ArrayBuffer>
}

export interface CleanedBatches {
  readonly left: Uint8Array
  /** Whether the pass removed anything. */
  readonly changed: boolean
  /** The offset after the last tombstone or end marker that was purged from these batches, or 0. */
  readonly purgedBefore: Offset
  /** Transaction index entries for the aborted transactions that end in these batches. */
  readonly aborted: Uint8Array
}

/** Position of a batch that does not match its checksum. */
export type DamagedAt = number

/**
 * One compaction pass over a log. The pass first collects the keys of the new records. It then cleans all batches from
 * the start of the log. This class holds all state that grows with the size of the log, so that the pass can run
 * outside the event loop.
 */
export class CompactionPass {
  readonly #from: Offset
  readonly #offsets: OffsetMap
  readonly #rules: CleaningRules

  constructor(options: PassOptions) {
    const { fromOffset, endOffset, keyBytesMax, secret, nowMs, deleteRetentionMs } = options
    this.#from = fromOffset
    this.#offsets = new OffsetMap({
      from: fromOffset,
      keysMax: endOffset - fromOffset,
      bytesMax: keyBytesMax,
      secret
    })
    this.#rules = {
      newest: { offsets: this.#offsets, upTo: endOffset },
      transactions: new TransactionsInPass(unpackAborted(options.aborted)),
      nowMs,
      deleteRetentionMs,
      endOffset,
      isProducersNewest: newestOf(options.producers),
      purgeLimit: options.purgeLimit,
      purgedBefore: Offset(0),
      unpackedBytesMax: options.unpackedBytesMax,
      leftAlone: false
    }
  }

  /** Collects keys. If the offset map fills up, returns the offset at which the pass has to end. */
  noteKeys(batches: Buffer): Result<Offset | undefined, DamagedAt> {
    const damagedAt = findDamaged(batches)
    if (damagedAt !== undefined) return err(damagedAt)
    const { newest, transactions } = this.#rules
    for (const header of batchesOf(batches)) {
      if (header.lastOffset < this.#from || transactions.isAborted(header)) continue
      const full = this.#note(batches, header)
      if (full === undefined) continue
      newest.upTo = full
      return ok(full)
    }
    return ok(undefined)
  }

  /** Returns the offset of the first record whose key does not fit into the map. */
  #note(batches: Buffer, header: BatchHeader): Offset | undefined {
    const bytes = compactableRecords(batches, header, this.#rules)
    if (bytes === undefined) return undefined
    for (const reader = new Reader(bytes); reader.remaining > 0;) {
      const { offsetDelta, keyStart, keyBytes } = skimRecord(reader)
      const offset = Offset(header.baseOffset + offsetDelta)
      if (keyBytes < 0 || offset < this.#from) continue
      if (!this.#offsets.set(bytes, keyStart, keyStart + keyBytes, offset)) return offset
    }
    return undefined
  }

  clean(batches: Buffer): Result<CleanedBatches, DamagedAt> {
    const damagedAt = findDamaged(batches)
    if (damagedAt !== undefined) return err(damagedAt)
    const left: Buffer[] = []
    const aborted: AbortedTransaction[] = []
    let changed = false
    this.#rules.purgedBefore = Offset(0)
    for (let at = 0; at < batches.length; at += batchBytesOf(batches, at)) {
      const batch = batches.subarray(at, at + batchBytesOf(batches, at))
      const header = readBatchHeader(batch)
      const cleaned = cleanBatch(batch, header, this.#rules)
      if (cleaned !== batch) changed = true
      if (cleaned === undefined) continue
      left.push(cleaned)
      const transaction = isControl(header.attributes) ? this.#rules.transactions.abortedBy(header) : undefined
      if (transaction !== undefined) aborted.push(transaction)
    }
    const { purgedBefore } = this.#rules
    return ok({ left: changed ? Buffer.concat(left) : batches, changed, purgedBefore, aborted: packAborted(aborted) })
  }
}

/** A damaged batch must not get a new checksum that makes it look valid. */
function findDamaged(batches: Buffer): DamagedAt | undefined {
  for (let at = 0; at < batches.length; at += batchBytesOf(batches, at)) if (!hasValidCrc(batches, at)) return at
  return undefined
}

function newestOf(producers: Float64Array): CleaningRules['isProducersNewest'] {
  const known = new Map<number, { readonly epoch: number; readonly lastOffset: number }>()
  for (let at = 0; at < producers.length; at += 3)
    known.set(producers[at]!, { epoch: producers[at + 1]!, lastOffset: producers[at + 2]! })
  return (header) => {
    const producer = known.get(header.producerId)
    // If a producer has no batches in its current epoch, its state is kept in the marker that started the epoch.
    if (isControl(header.attributes)) return producer?.lastOffset === -1 && producer.epoch === header.producerEpoch
    return producer?.lastOffset === header.lastOffset
  }
}

/**
 * A compaction pass that may run in another thread. Calls must not overlap. Buffers are transferred to avoid slow
 * copies.
 */
export interface RunningPass {
  noteKeys(batches: Buffer): Promise<Result<Offset | undefined, DamagedAt>>
  clean(batches: Buffer): Promise<Result<CleanedBatches, DamagedAt>>
  close(): void
}

export type OpenCompactionPass = (options: PassOptions) => RunningPass

/** Runs a pass on the current thread, blocking it. Used in tests and simulations. */
export const openPassHere: OpenCompactionPass = (options) => {
  const pass = new CompactionPass(options)
  return {
    noteKeys: (batches) => Promise.resolve(pass.noteKeys(batches)),
    clean: (batches) => Promise.resolve(pass.clean(batches)),
    close: () => {}
  }
}
