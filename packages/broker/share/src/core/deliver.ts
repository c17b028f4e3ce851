import { type BatchHeader, batchesOf, isControl, isTransactional } from '@gregor/protocol'
import type { FetchOutcome } from '@gregor/replication'
import type { SharePartitionReport } from '../reports.ts'
import type { Refusal } from './acknowledgements.ts'
import { admitBatch, waitsAtLargeBatch, waitsForUnknownKeys } from './admit.ts'
import type { AcquiredRange, Delivery } from './delivery.ts'
import type { Now } from './now.ts'
import type { ShareState } from './share-state.ts'

export interface Delivered {
  /**
   * Each buffer holds a sequence of complete, consecutive batches that contain acquired records. The client skips any
   * unacquired records.
   */
  readonly batches: Buffer[]
  readonly acquired: AcquiredRange[]
  bytes: number
  /** Set only if the deliveries need to be saved. Resolves with the error if the save failed. */
  saved?: Promise<Refusal | undefined>
  /** The last offset of the last batch, or -1 if there are no batches. */
  lastOffset: number
}

export interface Read extends Pick<FetchOutcome, 'records' | 'aborted'> {
  readonly fetchOffset: number
}

/** The maximum uncompressed bytes inspected per step, unless a single batch is larger. */
const INSPECTED_BYTES_MAX = 1024 * 1024

/**
 * Returns the reason why the leader is not reading new records. `isLowOnMemory` means that the memory budget is used
 * up.
 */
export function stallOf(
  state: ShareState,
  isLowOnMemory: boolean
): Exclude<SharePartitionReport['stall'], 'open-transaction'> {
  return state.locksLeft <= 0 ? 'locks' : windowStallOf(state, isLowOnMemory)
}

/** Returns the reason why the window takes no more records, regardless of how many are locked. */
export function windowStallOf(
  state: ShareState,
  isLowOnMemory: boolean
): 'large-batch' | 'waiting-records' | 'memory' | undefined {
  const { window, rules } = state
  if (waitsAtLargeBatch(state)) return 'large-batch'
  if (window.waitingRecords > rules.waitingRecordsMax || waitsForUnknownKeys(state)) return 'waiting-records'
  return isLowOnMemory && window.open.size > rules.config['share.partition.max.record.locks'] ? 'memory' : undefined
}

/** Returns the offset at which a fetch should start reading, or undefined if the fetch would get nothing. */
export function fetchOffsetOf(state: ShareState, endOffset: number, isLowOnMemory: boolean): number | undefined {
  if (state.locksLeft <= 0) return undefined
  const offset = state.window.available.first?.firstOffset
  if (offset === undefined && stallOf(state, isLowOnMemory) !== undefined) return undefined
  const fetchOffset = offset ?? state.position.offset
  return fetchOffset < endOffset ? fetchOffset : undefined
}

/** Returns how many records to read. Released records can be far apart, and the records between them are not needed. */
export function recordsToRead(state: ShareState, fetchOffset: number, delivery: Delivery): number {
  const wanted = Math.min(delivery.recordsLeft, state.locksLeft)
  if (fetchOffset + wanted > state.position.offset) return wanted
  let lastOffset = fetchOffset
  for (const range of state.window.available.between(fetchOffset, fetchOffset + wanted - 1))
    lastOffset = range.lastOffset
  return Math.min(wanted, lastOffset + 1 - fetchOffset)
}

export function deliver(
  state: ShareState,
  read: Read,
  to: { readonly delivery: Delivery; readonly delivered: Delivered; readonly now: Now; readonly isLowOnMemory: boolean }
): void {
  const { delivery, delivered, now } = to
  const take = { delivery, lock: state.newLock(delivery, now), acquired: delivered.acquired }
  // Records below the read offset may have become available during the read. The next read starts with them.
  if ((state.window.available.first?.firstOffset ?? Infinity) < read.fetchOffset) return
  const runs = new BatchRuns(read.records, delivered)
  let inspectedBytes = 0
  for (const batch of batchesForMembers(state, read)) {
    const isUnread = batch.lastOffset >= state.position.offset
    if (isUnread && stallOf(state, to.isLowOnMemory) === undefined)
      inspectedBytes += admitBatch(state, read.records, batch, now)
    const before = take.lock.records
    const continues = state.acquire(batch.lastOffset, take)
    if (take.lock.records > before) {
      runs.add(batch)
      if (isTransactional(batch.attributes) && !state.rules.hasIsolationLevel) {
        state.hasDeliveredTransactions = true
        state.observer.transactional(batch.baseOffset)
      }
    }
    if (!continues || state.position.offset <= batch.lastOffset || inspectedBytes >= INSPECTED_BYTES_MAX) break
  }
  runs.end()
}

/**
 * Adds the records from a read to the window, but does not acquire any of them. The lock limit does not apply, because
 * a new leader also treats released records as locked, and any number of them can precede a record that a worker still
 * holds.
 */
export function admitRead(
  state: ShareState,
  read: Read,
  at: { readonly now: Now; readonly isLowOnMemory: boolean }
): void {
  let inspectedBytes = 0
  for (const batch of batchesForMembers(state, read)) {
    if (batch.lastOffset >= state.position.offset && windowStallOf(state, at.isLowOnMemory) === undefined)
      inspectedBytes += admitBatch(state, read.records, batch, at.now)
    if (state.position.offset <= batch.lastOffset || inspectedBytes >= INSPECTED_BYTES_MAX) return
  }
}

/** Yields the batches to deliver. Skips offsets at which there is nothing to deliver to the group. */
function* batchesForMembers(state: ShareState, read: Read): Generator<BatchHeader> {
  let nextOffset = read.fetchOffset
  for (const batch of batchesOf(read.records)) {
    const isForMembers = !isControl(batch.attributes) && batch.count > 0 && !isAborted(batch, read)
    const firstWanted = isForMembers ? batch.baseOffset : batch.lastOffset + 1
    if (firstWanted > nextOffset) state.skip({ firstOffset: nextOffset, lastOffset: firstWanted - 1 })
    nextOffset = batch.lastOffset + 1
    if (isForMembers) yield batch
  }
}

function isAborted({ attributes, producerId, baseOffset }: BatchHeader, { aborted }: Read): boolean {
  if (aborted === undefined || !isTransactional(attributes)) return false
  return aborted.some(
    (one) => one.producerId === producerId && one.firstOffset <= baseOffset && baseOffset <= one.lastOffset
  )
}

/**
 * Slices batches out of a read buffer. Adjacent batches stay in one slice. A small slice is copied, because a view would
 * keep the whole buffer in memory.
 */
class BatchRuns {
  readonly #records: Buffer
  readonly #delivered: Delivered
  #start = 0
  #end = 0

  constructor(records: Buffer, delivered: Delivered) {
    this.#records = records
    this.#delivered = delivered
  }

  add({ position, sizeBytes, lastOffset }: BatchHeader): void {
    this.#delivered.bytes += sizeBytes
    this.#delivered.lastOffset = lastOffset
    if (position > this.#end) {
      this.end()
      this.#start = position
    }
    this.#end = position + sizeBytes
  }

  end(): void {
    if (this.#end === this.#start) return
    const run = this.#records.subarray(this.#start, this.#end)
    this.#delivered.batches.push(run.length < this.#records.length / 4 ? Buffer.from(run) : run)
  }
}
