import { Semaphore, groupBy, invariant } from '@gregor/base'
import { CompressionCodec, type NewRecord } from '@gregor/protocol'
import type { CommittedOffset, GroupIdentity } from '../consumer/group-offsets.ts'
import type { ClientContext } from '../context.ts'
import { KafkaError } from '../errors.ts'
import type { TopicPartition } from '../partitions.ts'
import { neverAborted } from '../retry.ts'
import type { SendResult, TrackedRecord } from './batch.ts'
import { PartitionWriter, type WriterOwner } from './partition-writer.ts'
import { IdempotentIds, type ProducerIdPool } from './producer-ids.ts'
import { TransactionManager, type TransactionOptions } from './transaction-manager.ts'

/** This is below the default of max.message.bytes. */
export const DEFAULT_BATCH_BYTES_MAX = 1_000_000
/** `ready` blocks while the number of unacknowledged bytes is at or above this limit. */
const BUFFERED_BYTES_MAX = 32 << 20
/** Limits the number of in-flight requests when `send` writes to a topic with many partitions. */
const CONCURRENT_PARTITIONS_MAX = 32

export interface ProducerOptions {
  /** Defaults to -1 (all), which makes the producer idempotent. */
  readonly acks?: -1 | 0 | 1
  readonly compression?: CompressionCodec
  /** If the leader rejects a single record as too large, the producer retries it with each of these codecs in order. */
  readonly fallbackCompression?: readonly CompressionCodec[]
  /** A batch that is still too large for the topic is split. */
  readonly batchBytesMax?: number
  /**
   * Aborting this signal cancels retries. By default, retries continue even after `stopping` is aborted, so that queued
   * records are still written.
   */
  readonly signal?: AbortSignal
  readonly idPool?: ProducerIdPool
  readonly transaction?: TransactionOptions
  /** Called for each acknowledged batch, in order within each partition. `baseOffset` is -1 with acks=0. */
  readonly onWritten?: WriterOwner['onWritten']
}

export interface ProducerRecord extends NewRecord, TopicPartition {}

/**
 * Writes records in order within each partition. `send` returns a result per record, so a rejected record does not
 * block the others. `append` is for streams. It keeps no per-record state, pipelines batches, and stops at the first
 * failure.
 */
export class Producer {
  /** Rejects when a record passed to `append` has failed, but only after all in-flight batches have completed. */
  readonly failed: Promise<never>
  readonly #owner: WriterOwner
  readonly #transactions: TransactionManager | undefined
  readonly #writers = new Map<string, Map<number, PartitionWriter>>()
  readonly #concurrency = new Semaphore(CONCURRENT_PARTITIONS_MAX)
  readonly #running = new Set<Promise<unknown>>()
  readonly #waiters: (() => void)[] = []
  #reject: (error: unknown) => void = () => {}

  constructor(context: ClientContext, options: ProducerOptions = {}) {
    const { acks = -1, transaction, compression = CompressionCodec.NONE, fallbackCompression = [] } = options
    invariant(transaction === undefined || acks === -1, 'transactions require acks=all')
    const signal = options.signal ?? neverAborted
    this.#transactions = transaction && new TransactionManager(context, transaction, signal)
    this.#owner = {
      context,
      acks,
      signal,
      transactionalId: transaction?.transactionalId ?? null,
      codecs: [compression, ...fallbackCompression],
      batchBytesMax: options.batchBytesMax ?? DEFAULT_BATCH_BYTES_MAX,
      ids: this.#transactions ?? (acks === -1 ? new IdempotentIds(context.cluster, options.idPool) : undefined),
      bufferedBytes: 0,
      failure: undefined,
      onWritten: (place, records, baseOffset) => {
        options.onWritten?.(place, records, baseOffset)
        this.#wake()
      }
    }
    this.failed = new Promise((_, reject) => (this.#reject = reject))
    this.failed.catch(() => {})
  }

  /** Returns the results in the order of the records. In a transaction, a single failed record prevents the commit. */
  async send(records: readonly ProducerRecord[]): Promise<SendResult[]> {
    this.#transactions?.checkOpen()
    const tracked = records.map((record) => ({ record, result: undefined as TrackedRecord['result'] }))
    const partitions = groupBy(tracked, ({ record }) => this.#writerOf(record.topic, record.partition))
    const writes = Array.from(partitions, ([writer, own]) =>
      this.#concurrency.run(async () => {
        writer.enqueue(own)
        await writer.drain()
        if (this.#transactions === undefined) return
        for (const { result } of own) if (result && 'error' in result) this.#transactions.requireAbort(result.error)
      })
    )
    await this.#track(Promise.all(writes))
    if (tracked.some(({ result }) => result === undefined)) throw this.#owner.failure!.error
    return tracked.map(({ result }) => result!)
  }

  /** Queues a record and returns its encoded size. Sending starts with `ready` or `flush`. */
  append(topic: string, partition: number, record: NewRecord): number {
    this.#transactions?.checkOpen()
    return this.#writerOf(topic, partition).append(record)
  }

  /** Starts sending the appended records, and resolves when the buffer has space for more. */
  ready(): Promise<void> {
    return this.#sendUntil(() => this.#owner.bufferedBytes < BUFFERED_BYTES_MAX)
  }

  /** Resolves when all appended records are acknowledged and all calls to `send` have finished. */
  flush(): Promise<void> {
    return this.#sendUntil(() => this.#running.size === 0)
  }

  /** Fences earlier producers with the same transactional id, and aborts their open transaction. */
  initTransactions(): Promise<void> {
    return this.#manager.init()
  }

  beginTransaction(): void {
    this.#manager.begin()
  }

  /** Commits offsets as part of the transaction. They are rejected if `member` has been fenced (KIP-447). */
  sendOffsets(group: string, offsets: readonly CommittedOffset[], member?: GroupIdentity): Promise<void> {
    return this.#track(this.#manager.sendOffsets(group, offsets, member))
  }

  /** If this throws a retriable error, the outcome is unknown, so retry the commit. On any other error, abort. */
  async commitTransaction(): Promise<void> {
    await this.flush()
    await this.#manager.end('commit')
  }

  async abortTransaction(): Promise<void> {
    const manager = this.#manager
    // After a failure, the writers drop the batches that they have not sent yet.
    this.#owner.failure ??= { error: new KafkaError('the transaction was aborted', { retriable: false }) }
    await this.flush().catch(() => {})
    this.#owner.failure = undefined
    await manager.end('abort')
  }

  get #manager(): TransactionManager {
    invariant(this.#transactions !== undefined, 'the producer has no transactional id')
    return this.#transactions
  }

  #writerOf(topic: string, partition: number): PartitionWriter {
    let writers = this.#writers.get(topic)
    if (writers === undefined) this.#writers.set(topic, (writers = new Map()))
    let writer = writers.get(partition)
    if (writer === undefined) writers.set(partition, (writer = new PartitionWriter(this.#owner, { topic, partition })))
    return writer
  }

  async #sendUntil(isDone: () => boolean): Promise<void> {
    for (const writers of this.#writers.values())
      for (const writer of writers.values()) {
        const draining = writer.drain()
        if (draining !== undefined && !this.#running.has(draining)) void this.#track(draining)
      }
    while (this.#owner.failure === undefined ? !isDone() : this.#running.size > 0)
      await new Promise<void>((resolve) => this.#waiters.push(resolve))
    if (this.#owner.failure !== undefined) throw this.#owner.failure.error
  }

  async #track(work: Promise<unknown>): Promise<void> {
    this.#running.add(work)
    try {
      await work
    } finally {
      this.#running.delete(work)
      if (this.#owner.failure !== undefined && this.#running.size === 0) this.#reject(this.#owner.failure.error)
      this.#wake()
    }
  }

  #wake(): void {
    for (const resolve of this.#waiters.splice(0)) resolve()
  }
}
