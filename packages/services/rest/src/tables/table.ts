import { asError } from '@gregor/base'
import { type ConsumerRecord, isTransient, partitionOfKey, RETRY_BACKOFF_MS } from '@gregor/client'
import type { HttpNode } from '@gregor/http'
import type { OpenSession } from '@gregor/runtime'
import { errors } from '../errors.ts'
import { HttpConsumer } from '../reading/http-consumer.ts'
import { entryOf, type KeyedRecord, keyRange, newest, recordOf } from './entries.ts'
import type { Entry, KeyStore } from './key-store.ts'
import { logRanges } from './log-ranges.ts'
import { Progress, type ProgressSnapshot } from './progress.ts'
import { Sweep } from './sweep.ts'

/** A lookup reflects every record that was committed at least this long ago. */
const STALE_MS_MAX = 5000
/** How often a table that is in use fetches the leaders' end offsets, so that lookups do not have to wait for them. */
const CHECK_EVERY_MS = 1000
const WAIT_MS_MAX = 10_000
const LEADER_TIMEOUT_MS = 3000
const SWEEP_EVERY_MS = 3_600_000

export interface TablePorts {
  readonly node: HttpNode
  readonly store: KeyStore
  /** Writes to the store. A write may cause a table to be closed, to keep the store within its size limit. */
  readonly write: (entries: readonly Entry[]) => Promise<void>
}

const hasKey = (record: ConsumerRecord): record is ConsumerRecord & KeyedRecord => record.key !== null

/** Follows one compacted topic, and keeps the last record of each key in the store. */
export class Table {
  readonly topic: string
  /** The prefix of this table's entries in the store. */
  readonly number: number
  readonly progress = new Progress()
  /** Resolves once the table has failed or was closed, and no longer writes to the store. */
  readonly ended: Promise<void>
  readonly #ports: TablePorts
  readonly #session: OpenSession
  readonly #consumer: HttpConsumer
  readonly #waiting = new Set<AbortController>()
  #isChecking = false
  #failure: Error | undefined

  constructor(topic: string, number: number, ports: TablePorts) {
    const { node } = ports
    this.topic = topic
    this.number = number
    this.#ports = ports
    this.#session = node.self.openSession({ clientId: 'gregor-tables', timeoutMs: LEADER_TIMEOUT_MS })
    this.#consumer = new HttpConsumer(
      { node, session: this.#session },
      {
        readCommitted: true,
        outOfRange: ({ partition, offset }, { start }) => {
          if (offset < start) return start
          throw errors.unavailable(`Partition ${partition} of ${topic} was truncated. Try again.`)
        }
      }
    )
    this.ended = this.#follow().catch((error: unknown) => this.close(asError(error)))
  }

  get failure(): Error | undefined {
    return this.#failure
  }

  /**
   * Returns the key's current record, which may be a tombstone. If `after` is set, waits until the table includes
   * everything committed before this call, as well as the record at offset `after` in the key's partition.
   */
  async find(key: Buffer, after: number | undefined, signal: AbortSignal): Promise<KeyedRecord | undefined> {
    const startMs = this.#nowMs()
    const sinceMs = after === undefined ? startMs - STALE_MS_MAX : startMs
    for (;;) {
      this.#addPartitions()
      if (this.progress.needsCheck(after === undefined ? startMs - CHECK_EVERY_MS : startMs)) this.check()
      // Take the snapshot first. If the table is updated during the read, the record can only be newer than the
      // snapshot indicates.
      const snapshot = this.progress.snapshot(sinceMs)
      const changed = new AbortController()
      this.#waiting.add(changed)
      try {
        const record = await this.#read(key)
        if (this.#failure !== undefined) throw this.#failure
        const awaited = after === undefined ? undefined : this.#awaitedPartition(snapshot, { key, after, record })
        const isCurrent = snapshot.covers(record?.partition)
        if (isCurrent && awaited === undefined) return record
        const leftMs = startMs + WAIT_MS_MAX - this.#nowMs()
        if (leftMs <= 0 || signal.aborted) throw isCurrent ? this.#notWritten(awaited!, after!) : this.#notCurrent()
        await this.#session.pause(Math.min(leftMs, CHECK_EVERY_MS), changed.signal)
      } finally {
        this.#waiting.delete(changed)
      }
    }
  }

  /** Asks the leaders for their offsets in the background. Concurrent lookups share one request. */
  check(): void {
    if (this.#isChecking) return
    this.#isChecking = true
    void this.#check()
      .catch((error: unknown) => this.close(asError(error)))
      .finally(() => {
        this.#isChecking = false
        this.#wake()
      })
  }

  /** Stops following the topic. All waiting and later lookups fail with `reason`. */
  close(reason: Error): void {
    this.#failure ??= reason
    this.#session.close()
    this.#wake()
  }

  /**
   * Returns a partition from which the record at offset `after` may still arrive. Any partition is possible, because
   * partitioners differ and partitions can be added. Leaders do not report a record until it is replicated, so until
   * then its partition has to be guessed.
   */
  #awaitedPartition(
    snapshot: ProgressSnapshot,
    { key, after, record }: { key: Buffer; after: number; record: KeyedRecord | undefined }
  ): number | undefined {
    const pending = record?.offset === after ? undefined : snapshot.pendingAt(after)
    const likely = record?.partition ?? partitionOfKey(key, this.progress.partitionCount)
    return pending ?? (snapshot.positionOf(likely) > after ? undefined : likely)
  }

  async #read(key: Buffer): Promise<KeyedRecord | undefined> {
    const entries = await this.#ports.store.readAll(keyRange(this.number, key))
    return newest(entries.map(recordOf).filter((record) => !this.progress.isDeleted(record)))
  }

  async #follow(): Promise<void> {
    let sweep: Sweep | undefined
    let sweptAtMs = this.#nowMs()
    try {
      while (this.#failure === undefined) {
        this.#addPartitions()
        await this.#storeNext(sweep === undefined ? CHECK_EVERY_MS : 0)
        if (this.#nowMs() - sweptAtMs < SWEEP_EVERY_MS) continue
        sweep ??= new Sweep(this.#ports.store, this.number, (record) => this.progress.isDeleted(record))
        if (!(await sweep.step())) [sweep, sweptAtMs] = [undefined, this.#nowMs()]
      }
    } finally {
      await this.#consumer.close()
    }
  }

  async #storeNext(waitMs: number): Promise<void> {
    let records: ConsumerRecord[]
    try {
      records = await this.#consumer.next({ waitMs })
    } catch (error) {
      if (!isTransient(error)) throw error
      return this.#session.pause(RETRY_BACKOFF_MS)
    }
    const { positions } = this.#consumer
    if (records.length > 0)
      await this.#ports.write(records.filter(hasKey).map((record) => entryOf(this.number, record)))
    for (const { partition, offset } of positions) this.progress.advance(partition, offset)
    // Do not wake waiting lookups while the table is loading. They would reread their keys after every write and still
    // not complete.
    if (!this.progress.isLoading) this.#wake()
  }

  async #check(): Promise<void> {
    const asOfMs = this.#nowMs()
    const places = this.#consumer.positions
    const ranges = await logRanges(this.#session.cluster, places).catch((error: unknown) => {
      if (isTransient(error)) return undefined
      throw error
    })
    for (const { partition } of places) this.progress.checked(partition, ranges?.get(partition), asOfMs)
    if (ranges?.size === places.length) return
    this.#wake()
    await this.#session.pause(RETRY_BACKOFF_MS)
  }

  #addPartitions(): void {
    const { topic, progress } = this
    const known = progress.partitionCount
    const added = this.#ports.node.metadata.image.topicByName(topic)?.partitions.slice(known) ?? []
    if (added.length === 0 || this.#failure !== undefined) return
    progress.grow(known + added.length)
    this.#consumer.assign(added.map(({ partition }) => ({ topic, partition, offset: 0 })))
    this.#consumer.wake()
  }

  #notCurrent(): Error {
    const [offline] = this.progress.unreachable
    return errors.unavailable(
      offline === undefined
        ? `This broker is still reading ${this.topic}, and is ${this.progress.lag} offsets behind. Try again.`
        : `The leader of partition ${offline} of ${this.topic} is not available. \`gregor why ${this.topic}-${offline}\` shows the cause.`
    )
  }

  #notWritten(partition: number, after: number): Error {
    return errors.unavailable(
      `Offset ${after} of ${this.topic}-${partition} was not committed within ${WAIT_MS_MAX / 1000} s. "after" must be the offset of a write to this key, and the transactions before that write must have ended.`
    )
  }

  #wake(): void {
    for (const changed of this.#waiting) changed.abort()
  }

  #nowMs(): number {
    return this.#ports.node.clock.monotonicMs()
  }
}
