import { NO_EPOCH, Offset, ProducerEpoch, type ProducerId, type Result, SparseMap, TimestampMs } from '@gregor/base'
import { ControlRecordType } from '@gregor/protocol'
import type { AbortedTransaction, ActiveProducer, AppendRefusal, ProducerTransaction } from '../types.ts'
import { checkBatch, checkEpoch, checkMarker, followsLostBatches, type PostponedBatch } from './check-producer.ts'
import {
  type EndMarker,
  lastSequence,
  NO_SEQUENCE,
  type ProducedBatch,
  type ProducerBatch,
  type ProducerEntry,
  REMEMBERED_BATCHES
} from './producer-entry.ts'

const NO_OFFSET = Offset(-1)

/** The maximum number of producers whose rejected batches are tracked. */
const POSTPONED_MAX = 1_000
/**
 * The minimum time for which a rejected batch is tracked. It equals librdkafka's default `delivery.timeout.ms`, which
 * is longer than the Java client's default.
 */
const POSTPONED_MS = 300_000

interface CompletedTransaction {
  readonly firstOffset: Offset
  readonly lastOffset: Offset
}

/**
 * Tracks the producers of a partition: their epochs, their last batches, and the start offsets of open transactions
 * (KIP-98, KIP-360). Leaders validate batches and update the state. Followers and recovery skip the validation but end
 * up with the same state.
 */
export class ProducerStateManager {
  readonly #entries = new SparseMap<ProducerId, ProducerEntry>()
  /** Completed transactions whose markers are not yet below the high watermark, in the order of their markers. */
  #completed: CompletedTransaction[] = []
  /** The first offset of each open transaction. The offsets ascend, because transactions are added in log order. */
  readonly #open = new SparseMap<ProducerId, Offset>()
  /**
   * For each producer, the earliest batch that was rejected and will be retried. It is tracked only if the log does not
   * know which sequence number to expect from the producer. See `postpone`.
   */
  readonly #postponed = new SparseMap<ProducerId, PostponedBatch & { seenMs?: number }>()
  readonly #unknownGuard: Offset

  /**
   * `reloads` is the number of times that the producer state has been reloaded. Marker offsets are not saved, so a
   * reload invalidates all transaction verification guards.
   */
  constructor(reloads = 0) {
    this.#unknownGuard = Offset(-1 - reloads)
  }

  get size(): number {
    return this.#entries.size
  }

  entries(): Iterable<ProducerEntry> {
    return this.#entries.values()
  }

  /** Validates a client's batch. If it is a duplicate, returns the earlier batch. `lossOffset` is from `lossOffsetOf`. */
  check(
    batch: ProducedBatch,
    transactionVersion = 0,
    lossOffset = 0
  ): Result<ProducerBatch | undefined, AppendRefusal> {
    const { producerId } = batch
    const entry = this.#entries.get(producerId)
    // If a failover may have lost the producer's batches, treat the producer as unknown, so that it can continue with
    // any later sequence number.
    const known = lossOffset > 0 && followsLostBatches(entry, batch, lossOffset) ? undefined : entry
    return checkBatch(known, batch, transactionVersion, this.#postponed.get(producerId))
  }

  /**
   * Remembers that a client's batch was rejected and will be retried. Later batches may already be in flight. If one of
   * them were accepted as the producer's first batch, every retry would be rejected as out of order.
   */
  postpone({ producerId, producerEpoch, baseSequence }: ProducedBatch, lossOffset = 0): void {
    if (producerId < 0 || (this.#entries.get(producerId)?.batches.at(-1)?.lastOffset ?? -1) >= lossOffset) return
    const known = this.#postponed.get(producerId)
    if (known !== undefined && known.producerEpoch === producerEpoch && known.baseSequence <= baseSequence) return
    if (this.#postponed.size === POSTPONED_MAX) this.#postponed.clear()
    this.#postponed.set(producerId, { producerEpoch, baseSequence })
  }

  /** Checks the epoch of a coordinator's batch or marker. The sequence number is ignored. */
  checkEpoch(batch: {
    readonly producerId: ProducerId
    readonly producerEpoch: ProducerEpoch
  }): AppendRefusal | undefined {
    const entry = this.#entries.get(batch.producerId)
    return entry === undefined ? undefined : checkEpoch(entry, batch)
  }

  checkMarker(marker: EndMarker, transactionVersion: number): AppendRefusal | undefined {
    const entry = this.#entries.get(marker.producerId)
    return entry === undefined ? undefined : checkMarker(entry, marker, transactionVersion)
  }

  /** Returns a producer's transaction state in this partition. Call it before a transaction starts or continues. */
  transactionOf(producer: {
    readonly producerId: ProducerId
    readonly producerEpoch: ProducerEpoch
  }): ProducerTransaction {
    const entry = this.#entries.get(producer.producerId)
    if (entry === undefined) return { open: false, guard: this.#unknownGuard }
    const open = entry.transactionStartOffset >= 0 && entry.producerEpoch === producer.producerEpoch
    return { open, guard: entry.lastMarkerOffset ?? this.#unknownGuard }
  }

  append(batch: ProducedBatch, baseOffset: Offset): void {
    const entry = this.#entryFor(batch.producerId)
    enterEpoch(entry, batch.producerEpoch)
    if (this.#postponed.size > 0) this.#postponed.delete(batch.producerId)
    const { batches } = entry
    // Avoid `shift`. It discards the array's first slot, so nearly every append would have to reallocate the array.
    if (batches.length === REMEMBERED_BATCHES) {
      for (let at = 1; at < REMEMBERED_BATCHES; at++) batches[at - 1] = batches[at]!
      batches.pop()
    }
    batches.push({
      lastSequence: lastSequence(batch),
      lastOffset: Offset(baseOffset + batch.lastOffsetDelta),
      offsetDelta: batch.lastOffsetDelta,
      timestampMs: batch.maxTimestampMs
    })
    entry.lastTimestampMs = batch.maxTimestampMs
    entry.silentSinceMs = undefined
    if (batch.transactional && entry.transactionStartOffset < 0) {
      entry.transactionStartOffset = baseOffset
      this.#open.set(batch.producerId, baseOffset)
    }
  }

  /** Applies the end marker at `offset`. If the marker aborts an open transaction, returns that transaction. */
  appendMarker(marker: EndMarker, offset: Offset): AbortedTransaction | undefined {
    const entry = this.#entryFor(marker.producerId)
    enterEpoch(entry, marker.producerEpoch)
    entry.coordinatorEpoch = marker.coordinatorEpoch
    entry.lastTimestampMs = marker.timestampMs
    entry.silentSinceMs = undefined
    entry.lastMarkerOffset = offset
    const firstOffset = entry.transactionStartOffset
    if (firstOffset < 0) return undefined
    this.#completed.push({ firstOffset, lastOffset: offset })
    entry.transactionStartOffset = NO_OFFSET
    this.#open.delete(marker.producerId)
    if (marker.type !== ControlRecordType.ABORT) return undefined
    const lastStableOffset = this.#firstOpen() ?? Offset(offset + 1)
    return { producerId: marker.producerId, firstOffset, lastOffset: offset, lastStableOffset }
  }

  /** Forgets the completed transactions whose markers are below the high watermark. */
  forgetReplicated(highWatermark: Offset): void {
    if (this.#completed.length === 0 || this.#completed[0]!.lastOffset >= highWatermark) return
    this.#completed = this.#completed.filter((transaction) => transaction.lastOffset >= highWatermark)
  }

  /**
   * Returns the first offset of the oldest unstable transaction, or -1 if there is none. A transaction is unstable if
   * it is still open or if its marker has not been replicated yet.
   */
  firstUnstableOffset(highWatermark: Offset): Offset {
    this.forgetReplicated(highWatermark)
    let first = this.#firstOpen() ?? NO_OFFSET
    for (const { firstOffset } of this.#completed) if (first < 0 || firstOffset < first) first = firstOffset
    return first
  }

  /**
   * Removes producers that have been idle for `expirationMs` and have no open transaction. Returns the number removed.
   * `nowMs` comes from the monotonic clock. Otherwise, a wall clock jump or old client timestamps could make a
   * duplicate batch look new.
   */
  expire(nowMs: number, expirationMs: number): number {
    let expired = 0
    for (const producerId of this.#postponed.keys()) {
      const postponed = this.#postponed.get(producerId)!
      postponed.seenMs ??= nowMs
      if (nowMs - postponed.seenMs >= POSTPONED_MS) this.#postponed.delete(producerId)
    }
    for (const entry of this.#entries.values()) {
      entry.silentSinceMs ??= nowMs
      if (entry.transactionStartOffset >= 0 || nowMs - entry.silentSinceMs < expirationMs) continue
      this.#entries.delete(entry.producerId)
      expired++
    }
    return expired
  }

  /** Removes the producers whose ids are below `end`, unless they have an open transaction. */
  forgetBelow(end: number): void {
    for (const { producerId, transactionStartOffset } of this.#entries.values()) {
      if (producerId < end && transactionStartOffset < 0) this.#entries.delete(producerId)
    }
  }

  restore(entries: readonly ProducerEntry[]): void {
    for (const entry of entries) this.#entries.set(entry.producerId, entry)
    this.#listOpen()
  }

  /** Changes the first offset of an open transaction. Without an offset, the transaction is no longer open. */
  moveTransactionStart(producerId: ProducerId, offset = NO_OFFSET): void {
    this.#entryFor(producerId).transactionStartOffset = offset
    this.#listOpen()
  }

  #listOpen(): void {
    this.#open.clear()
    const open = [...this.#entries.values()].filter(({ transactionStartOffset }) => transactionStartOffset >= 0)
    open.sort((left, right) => left.transactionStartOffset - right.transactionStartOffset)
    for (const { producerId, transactionStartOffset } of open) this.#open.set(producerId, transactionStartOffset)
  }

  active(): ActiveProducer[] {
    return Array.from(this.#entries.values(), (entry) => ({
      producerId: entry.producerId,
      producerEpoch: entry.producerEpoch,
      lastSequence: entry.batches.at(-1)?.lastSequence ?? NO_SEQUENCE,
      lastTimestampMs: entry.lastTimestampMs,
      coordinatorEpoch: entry.coordinatorEpoch,
      currentTransactionStartOffset: entry.transactionStartOffset
    }))
  }

  #entryFor(producerId: ProducerId): ProducerEntry {
    let entry = this.#entries.get(producerId)
    if (entry === undefined) {
      entry = {
        producerId,
        producerEpoch: ProducerEpoch(NO_EPOCH),
        coordinatorEpoch: -1,
        lastTimestampMs: TimestampMs(-1),
        transactionStartOffset: NO_OFFSET,
        batches: []
      }
      this.#entries.set(producerId, entry)
    }
    return entry
  }

  #firstOpen(): Offset | undefined {
    return this.#open.size === 0 ? undefined : this.#open.values().next().value
  }
}

function enterEpoch(entry: ProducerEntry, epoch: ProducerEpoch): void {
  if (entry.producerEpoch === epoch) return
  entry.producerEpoch = epoch
  entry.batches = []
}
