import { BatchBuilder, type CompressionCodec, ErrorCode, type NewRecord, prepareZstd } from '@gregor/protocol'
import type { ClientContext } from '../context.ts'
import { KafkaError } from '../errors.ts'
import { partitionText, type TopicPartition } from '../partitions.ts'
import { isTransient, retry } from '../retry.ts'
import { type Batch, splitRejected, trackedBatch, type TrackedRecord } from './batch.ts'
import { type Acknowledgement, produceBatch, RecordRejectedError } from './produce-request.ts'
import { advance, type BatchIdentity, type IdentitySource } from './producer-ids.ts'

/** A leader detects duplicates among a producer's last five batches. */
const IN_FLIGHT_MAX = 5
/** The approximate encoded size of a record, excluding its key, value and headers. */
const RECORD_OVERHEAD_BYTES = 16
/**
 * If a record is larger than this, the producer skips the first codec, because a broker closes the connection when it
 * receives a very large request.
 */
const UNCOMPRESSED_BYTES_MAX = 8_000_000

/**
 * These errors mean that the log has lost the producer's state, for example after an unclean election. The batch was
 * not written.
 */
const lostStateErrors: ReadonlySet<number | undefined> = new Set([
  ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
  ErrorCode.UNKNOWN_PRODUCER_ID
])

export interface WriterOwner {
  readonly context: ClientContext
  readonly acks: number
  readonly transactionalId: string | null
  readonly codecs: readonly CompressionCodec[]
  readonly batchBytesMax: number
  readonly signal: AbortSignal
  /** Undefined unless acks=all. */
  readonly ids: IdentitySource | undefined
  /** Size of the queued batches, including those in flight. */
  bufferedBytes: number
  /** Set if records from `append` could not be written. No new batch is sent after that. */
  failure: { readonly error: unknown } | undefined
  onWritten(place: TopicPartition, records: number, baseOffset: number): void
}

/**
 * Writes the queued batches of one partition in order. The first batch is sent alone, because a log accepts any
 * sequence number from an unknown producer. Later batches are pipelined. If a pipelined batch fails, the writer waits
 * for the other in-flight batches, retries the failed batch alone, and then resumes pipelining.
 */
export class PartitionWriter {
  readonly #owner: WriterOwner
  readonly #place: TopicPartition
  readonly #name: string
  readonly #queue: Batch[] = []
  /** The identity of the first batch in the queue. It is set only while the queue is being drained. */
  #identity: BatchIdentity | undefined
  #isPipelining = false
  #draining: Promise<void> | undefined

  constructor(owner: WriterOwner, place: TopicPartition) {
    this.#owner = owner
    this.#place = place
    this.#name = partitionText(place)
  }

  /** Encodes the record into the last batch, and returns the number of bytes added. */
  append(record: NewRecord): number {
    const { batchBytesMax, codecs } = this.#owner
    let batch = this.#queue.at(-1)
    if (batch?.isOpen !== true || batch.builder.bytes + sizeOf(record) > batchBytesMax) {
      // If the previous batch filled up, this one probably will too.
      const builder = new BatchBuilder(batch?.isOpen === true ? { bytesExpected: batchBytesMax } : {})
      this.#splice(this.#queue.length, 0, [(batch = { builder, codecs, isOpen: true })])
    }
    const before = batch.builder.bytes
    batch.builder.add(record)
    this.#owner.bufferedBytes += batch.builder.bytes - before
    return batch.builder.bytes - before
  }

  enqueue(records: readonly TrackedRecord[]): void {
    const { batchBytesMax, codecs } = this.#owner
    for (let start = 0, end = 0; start < records.length; start = end) {
      let bytes = sizeOf(records[end++]!.record)
      const usable = codecs.length > 1 && bytes > UNCOMPRESSED_BYTES_MAX ? codecs.slice(1) : codecs
      while (end < records.length && (bytes += sizeOf(records[end]!.record)) <= batchBytesMax) end++
      this.#splice(this.#queue.length, 0, [trackedBatch(records.slice(start, end), usable)])
    }
  }

  /**
   * Starts sending. Returns a promise that resolves when the queue is drained, or undefined if the queue is already
   * empty. Failures are reported to the tracked records or to the owner.
   */
  drain(): Promise<void> | undefined {
    if (this.#draining === undefined && this.#queue.length > 0) this.#draining = this.#run()
    else this.#fillPipeline()
    return this.#draining
  }

  async #run(): Promise<void> {
    const { ids } = this.#owner
    try {
      await prepareZstd()
      while (this.#queue.length > 0) await this.#writeFirst(this.#queue[0]!)
      if (this.#identity !== undefined) ids?.release(this.#name, this.#identity)
    } catch (error) {
      if (this.#identity !== undefined) ids?.discard(this.#name, this.#identity)
      this.#failQueue(isTransient(error) ? this.#timedOut(error) : error)
    }
    this.#identity = this.#draining = undefined
    this.#isPipelining = false
  }

  async #writeFirst(batch: Batch): Promise<void> {
    const acknowledgement = (await batch.pipelined) ?? (await this.#sendAlone(batch))
    if (acknowledgement === undefined) return
    const { baseOffset, logAppendTimeMs } = acknowledgement
    const { partition } = this.#place
    for (const [index, tracked] of batch.tracked?.entries() ?? []) {
      const timestamp = logAppendTimeMs < 0 ? tracked.record.timestamp : logAppendTimeMs
      tracked.result = { partition, offset: baseOffset < 0 ? -1 : baseOffset + index, timestamp }
    }
    this.#splice(0, 1, [])
    this.#identity &&= advance(this.#identity, batch.builder.count)
    this.#isPipelining = true
    this.#owner.onWritten(this.#place, batch.builder.count, baseOffset)
    this.#fillPipeline()
  }

  /** Returns undefined if the first batch in the queue has to be modified and resent. */
  async #sendAlone(batch: Batch): Promise<Acknowledgement | undefined> {
    const { context, signal, ids, transactionalId } = this.#owner
    this.#isPipelining = batch.isOpen = false
    for (const queued of this.#queue.slice(0, IN_FLIGHT_MAX)) {
      await queued.pipelined
      queued.pipelined = undefined
    }
    if (this.#owner.failure !== undefined) throw this.#owner.failure.error
    const attempt = async () => this.#send(batch, (this.#identity ??= await ids?.acquire(this.#name)))
    // Without a producer id, a retry after a lost response could duplicate the batch.
    const retryIf = (error: unknown) => isTransient(error) && (ids !== undefined || error.code !== undefined)
    try {
      return await retry(context, attempt, { signal, retryIf })
    } catch (error) {
      // If the records come from `append` or belong to a transaction, fail instead of resetting the sequence number,
      // because earlier records may have been lost.
      const mayRestart = batch.tracked !== undefined && transactionalId === null && !!this.#identity?.baseSequence
      if (error instanceof RecordRejectedError) this.#splice(0, 1, splitRejected(batch, error))
      else if (mayRestart && error instanceof KafkaError && lostStateErrors.has(error.code)) {
        ids!.discard(this.#name, this.#identity!)
        this.#identity = undefined
      } else throw error
      return undefined
    }
  }

  #fillPipeline(): void {
    let identity = this.#identity
    if (!this.#isPipelining || identity === undefined || this.#owner.failure !== undefined) return
    for (const [index, batch] of this.#queue.slice(0, IN_FLIGHT_MAX).entries()) {
      // Do not pipeline the last batch, so that it can grow while others are in flight. Do not pipeline tracked batches
      // either, because removing a rejected record from one would shift the sequence numbers of the following batches.
      const isGrowing = batch.isOpen && index > 0 && index === this.#queue.length - 1
      if (isGrowing || batch.tracked !== undefined) return
      batch.isOpen = false
      batch.pipelined ??= this.#send(batch, identity).catch(() => undefined)
      identity = advance(identity, batch.builder.count)
    }
  }

  async #send({ builder, codecs }: Batch, identity: BatchIdentity | undefined): Promise<Acknowledgement> {
    const transactional = this.#owner.transactionalId !== null
    const records = builder.build({ compression: codecs[0]!, transactional, ...identity })
    return produceBatch(this.#owner.context.cluster, { ...this.#place, records }, this.#owner)
  }

  /**
   * The error has no code, because the last attempt's code does not reveal whether an earlier attempt wrote the batch.
   */
  #timedOut(cause: KafkaError): KafkaError {
    return new KafkaError(`cannot write to ${this.#name}: ${cause.message}`, { cause })
  }

  #failQueue(error: unknown): void {
    for (const { tracked } of this.#splice(0, this.#queue.length, [])) {
      if (tracked === undefined || !(error instanceof KafkaError)) this.#owner.failure ??= { error }
      else for (const record of tracked) record.result ??= { error }
    }
  }

  #splice(start: number, count: number, added: readonly Batch[]): Batch[] {
    const removed = this.#queue.splice(start, count, ...added)
    for (const { builder } of added) this.#owner.bufferedBytes += builder.bytes
    for (const { builder } of removed) this.#owner.bufferedBytes -= builder.bytes
    return removed
  }
}

function sizeOf({ key, value, headers }: NewRecord): number {
  let bytes = RECORD_OVERHEAD_BYTES + (key?.length ?? 0) + (value?.length ?? 0)
  if (headers !== undefined) for (const header of headers) bytes += header.key.length + (header.value?.length ?? 0)
  return bytes
}
