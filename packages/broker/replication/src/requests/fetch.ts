import type { Offset } from '@gregor/base'
import { OffsetOutOfRangeError, type LogRead, type PartitionLog } from '@gregor/log'
import { ErrorCode } from '@gregor/protocol'
import { LARGE_BATCH_BYTES as batchBytesMax, type ReplicationContext } from '../context.ts'
import type { HostedPartitions, NotLed, Readable } from '../hosted-partitions.ts'
import type { FetchWatcher, Partition } from '../partition.ts'
import { DeferredTask } from '../scheduling/deferred-task.ts'
import type { Expiring, Timeouts } from '../scheduling/timeouts.ts'
import type { FetchEntry, FetchOutcome, FetchRequest, Replicas } from '../types.ts'
import { noTierAdvice } from './cold-records.ts'
import { fetched, planFetch, noRecords, outOfRange, readableBytes, readableEnd, refusedFetch } from './fetch-entry.ts'

export class Fetcher {
  readonly context: ReplicationContext
  readonly partitions: HostedPartitions
  readonly timeouts: Timeouts
  readonly #ready = new Set<DelayedFetch>()
  readonly #completeReady: DeferredTask
  readonly #waitingForTier = new WeakMap<Promise<void>, Set<DelayedFetch>>()

  constructor(options: { context: ReplicationContext; partitions: HostedPartitions; timeouts: Timeouts }) {
    this.context = options.context
    this.partitions = options.partitions
    this.timeouts = options.timeouts
    this.#completeReady = new DeferredTask(options.context.scheduler, () => {
      const ready = [...this.#ready]
      this.#ready.clear()
      for (const fetch of ready) fetch.expire()
    })
  }

  readonly fetch: Replicas['fetch'] = (request, done) => {
    const fetch = new DelayedFetch(this, request, done)
    fetch.start()
    return () => fetch.stop()
  }

  /**
   * Completes a satisfied fetch at the end of the current event-loop iteration. The response includes any records that
   * arrive in the meantime.
   */
  completeSoon(fetch: DelayedFetch): void {
    this.#ready.add(fetch)
    this.#completeReady.ask()
  }

  /**
   * Returns the set of fetches that are waiting for these records. If each fetch attached its own callback to the
   * promise instead, the fetch and its response would stay in memory until the records arrived.
   */
  waitingFor(coming: Promise<void>): Set<DelayedFetch> {
    const known = this.#waitingForTier.get(coming)
    if (known !== undefined) return known
    const fetches = new Set<DelayedFetch>()
    this.#waitingForTier.set(coming, fetches)
    void coming.then(() => fetches.forEach((fetch) => this.completeSoon(fetch)))
    return fetches
  }
}

/** The local log, or tiered storage. */
type Source = Pick<PartitionLog, 'read'>

const noTier: Source = { read: () => Promise.reject(new Error(noTierAdvice)) }

/**
 * A response is considered full once this many file reads have found a batch that does not fit. Otherwise a consumer
 * that lags on hundreds of partitions would wait for a useless read from each of them.
 */
const OVERSIZED_READS_MAX = 4

interface WatchedPartition {
  /** The index of the partition's entry in the request. */
  readonly index: number
  readonly bytes: number
}

/**
 * Waits for fetch.min.bytes, and then reads the partitions in order up to the byte limit. The first batch of the
 * response may exceed the limit, so that a consumer can get past a batch of any size (KIP-74). Cached records are read
 * synchronously, so only file reads or low memory can delay the response further.
 */
class DelayedFetch implements FetchWatcher, Expiring {
  readonly #fetcher: Fetcher
  readonly #request: FetchRequest
  readonly #done: (outcomes: readonly FetchOutcome[]) => void
  /** While the fetch is waiting, this holds the watched partitions and the number of bytes available in each. */
  readonly #watched = new Map<Partition, WatchedPartition>()
  #available = 0
  /** The minimum wait time if the fetch is waiting for tiered storage. */
  #coldWaitMs: number | undefined
  /** The pending reads from tiered storage. */
  #coming: Promise<void>[] | undefined
  #cancelTimeout: (() => void) | undefined
  readonly #outcomes: FetchOutcome[] = []
  #bytesLeft: number
  #bytesRead = 0
  #oversizedReads = 0
  #empty = true
  #requestedMemory = false

  constructor(fetcher: Fetcher, request: FetchRequest, done: (outcomes: readonly FetchOutcome[]) => void) {
    this.#fetcher = fetcher
    this.#request = request
    this.#done = done
    this.#bytesLeft = request.maxBytes
  }

  start(): void {
    if (!this.#mustWait()) return this.#read()
    this.#cancelTimeout = this.#fetcher.timeouts.add(this, Math.max(this.#request.maxWaitMs, this.#coldWaitMs ?? 0))
    for (const partition of this.#watched.keys()) partition.watch(this)
    this.#coming?.forEach((coming) => this.#fetcher.waitingFor(coming).add(this))
  }

  /** Whether the fetch must wait because there is too little data and no error to report. */
  #mustWait(): boolean {
    const { maxWaitMs, minBytes, entries } = this.#request
    const hasTier = this.#fetcher.context.coldRecordsOf !== undefined
    if (entries.length === 0 || (maxWaitMs <= 0 && !hasTier)) return false
    for (const [index, entry] of entries.entries()) {
      const plan = planFetch(this.#fetcher.partitions, entry, this.#request)
      if (plan.kind === 'answer') return false
      if (plan.kind === 'cold') {
        if (!this.#waitsForTier(entry, plan.found)) return false
        continue
      }
      this.#available += plan.bytes
      // With tiered storage, the loop continues in order to start the downloads for the remaining partitions.
      if (this.#available >= minBytes && !hasTier) return false
      this.#watched.set(plan.found.partition, { index, bytes: plan.bytes })
    }
    return this.#coldWaitMs === undefined
      ? maxWaitMs > 0 && this.#available < minBytes
      : this.#available < Math.max(1, minBytes)
  }

  /** Treats records as unavailable while they load from tiered storage, so that other partitions are not delayed. */
  #waitsForTier({ fetchOffset }: FetchEntry, { log }: Readable): boolean {
    const cold = this.#fetcher.context.coldRecordsOf?.(log)
    const coming = cold?.prepare(fetchOffset)
    if (coming === undefined) return false
    if (this.#request.waitsForTier !== false) this.#coldWaitMs = cold!.waitMs
    this.#coming ??= []
    this.#coming.push(coming)
    return true
  }

  /** Cancels the wait without reading anything. */
  stop(): void {
    if (this.#cancelTimeout === undefined) return
    this.#cancelTimeout()
    this.#cancelTimeout = undefined
    for (const partition of this.#watched.keys()) partition.fetches.delete(this)
    this.#coming?.forEach((coming) => this.#fetcher.waitingFor(coming).delete(this))
  }

  /** Rechecks only the partition that changed. */
  moved(partition: Partition): void {
    const { index, bytes } = this.#watched.get(partition)!
    const entry = this.#request.entries[index]!
    const log = partition.openLog
    if (entry.fetchOffset < log.localStartOffset) return this.#fetcher.completeSoon(this)
    const now = readableBytes(log, entry, readableEnd(log, this.#request.readCommitted))
    this.#available += now - bytes
    this.#watched.set(partition, { index, bytes: now })
    if (this.#available >= this.#request.minBytes) this.#fetcher.completeSoon(this)
  }

  lost(): void {
    this.#fetcher.completeSoon(this)
  }

  /** Completes the fetch with whatever is available. */
  expire(): void {
    if (this.#cancelTimeout === undefined) return
    this.stop()
    this.#read()
  }

  #read(): void {
    const { entries, room } = this.#request
    while (this.#outcomes.length < entries.length) {
      const entry = entries[this.#outcomes.length]!
      const plan = planFetch(this.#fetcher.partitions, entry, this.#request)
      if (plan.kind === 'answer') {
        this.#outcomes.push(plan.outcome)
        continue
      }
      const source = plan.kind === 'cold' ? this.#coldSource(entry, plan.found) : plan.found.log
      const hasRecords = plan.kind === 'cold' ? source !== undefined : plan.bytes > 0
      const reads = hasRecords && (this.#bytesLeft > 0 || this.#empty)
      if (reads && !this.#hasSpace(entry, plan.found, plan.limit)) return
      plan.found.partition.meters.fetchRequests.inc()
      if (!reads) this.#outcomes.push(fetched(plan.found.log, noRecords))
      else if (!this.#readEntry(entry, plan.found, source!, plan.limit)) return
    }
    if (this.#requestedMemory) room?.took(this.#bytesRead)
    this.#done(this.#outcomes)
  }

  /** Returns undefined if the records have not arrived from tiered storage yet. */
  #coldSource({ fetchOffset }: FetchEntry, { log }: Readable): Source | undefined {
    const cold = this.#fetcher.context.coldRecordsOf?.(log)
    if (cold === undefined) return noTier
    return cold.prepare(fetchOffset) === undefined ? cold : undefined
  }

  /** Returns false if the read has to wait for memory, in which case `#read` resumes later. */
  #hasSpace({ fetchOffset, maxBytes }: FetchEntry, { log }: Readable, limit: Offset): boolean {
    const { room } = this.#request
    if (room === undefined || this.#requestedMemory) return true
    this.#requestedMemory = true
    const available = fetchOffset < log.localStartOffset ? maxBytes : log.bytesBetween(fetchOffset, limit)
    const bytes = room.tryTake(available, this.#bytesLeft)
    if (bytes > 0) {
      this.#bytesLeft = Math.min(this.#bytesLeft, bytes)
      return true
    }
    room.wait(available, this.#bytesLeft, (later) => {
      this.#bytesLeft = Math.min(this.#bytesLeft, later)
      // The response will have no records, and the consumer will fetch again.
      if (later === 0) this.#empty = false
      this.#read()
    })
    return false
  }

  /** Returns false if a file has to be read first, in which case `#read` resumes later. */
  #readEntry(entry: FetchEntry, found: Readable, source: Source, upTo: Offset): boolean {
    const maxBytes = Math.max(0, Math.min(entry.maxBytes, this.#bytesLeft))
    const options = { maxBytes, upTo, minOneBatch: this.#empty, withAborted: this.#request.readCommitted }
    const cached = found.log.readCached(entry.fetchOffset, options)
    if (cached !== undefined) {
      this.#take(found, cached)
      return true
    }
    const { checkCrc = false, allowsSlices = false } = this.#request
    const fromFile = { ...options, checkCrc, allowsSlice: allowsSlices && source === found.log }
    this.#readFile(entry, found, source, this.#request.room === undefined ? fromFile : { ...fromFile, batchBytesMax })
    return false
  }

  #readFile(entry: FetchEntry, found: Readable, source: Source, options: Parameters<Source['read']>[1]): void {
    source.read(entry.fetchOffset, options).then(
      (read) => {
        const { room } = this.#request
        if (read.neededBytes === undefined || room === undefined) return this.#resume(entry, found, read)
        room.waitForBatch(read.neededBytes, (has) => {
          if (has) return this.#readFile(entry, found, source, { ...options, batchBytesMax: Infinity })
          this.#empty = false
          this.#resume(entry, found, read)
        })
      },
      (error: unknown) => this.#fail(entry, found, error)
    )
  }

  #take({ log, partition, role }: Readable, { records, aborted, lease }: LogRead): void {
    if (records.length > 0) this.#empty = false
    this.#bytesLeft -= records.length
    this.#bytesRead += records.length
    partition.meters.bytesOut.inc(records.length)
    if (role.kind === 'follower') this.#fetcher.context.meters.followerBytesOut.inc(records.length)
    this.#outcomes.push({ ...fetched(log, records), aborted, lease })
  }

  /** A leader that was fenced during the file read must not return the records. (P14) */
  #resume(entry: FetchEntry, found: Readable, read: LogRead): void {
    const didNotFit = read.records.length === 0 && !this.#empty
    // A local log remembers a batch that exceeds the partition's limit, so it does not repeat the read.
    const isCostly = this.#bytesLeft < entry.maxBytes || entry.fetchOffset < found.log.localStartOffset
    if (didNotFit && isCostly && ++this.#oversizedReads === OVERSIZED_READS_MAX) this.#bytesLeft = 0
    const now = this.#findAgain(entry)
    if (now.ok && now.role === found.role) this.#take(found, read)
    else
      this.#outcomes.push(
        refusedFetch(now.ok ? { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, leaderHint: undefined } : now)
      )
    this.#read()
  }

  #fail(entry: FetchEntry, found: Readable, error: unknown): void {
    const { partitions, context } = this.#fetcher
    const now = this.#findAgain(entry)
    if (!now.ok) this.#outcomes.push(refusedFetch(now))
    else if (error instanceof OffsetOutOfRangeError) {
      this.#outcomes.push(outOfRange(partitions, found, entry.fetchOffset))
    } else {
      const fields = { partition: found.partition.name, offset: entry.fetchOffset, error }
      context.logger.error(fields, 'A fetch could not read the log')
      found.partition.meters.failedFetches.inc()
      this.#outcomes.push({ ...fetched(found.log, noRecords), errorCode: ErrorCode.KAFKA_STORAGE_ERROR })
    }
    this.#read()
  }

  #findAgain(entry: FetchEntry): Readable | NotLed {
    return this.#fetcher.partitions.findReadable(entry, this.#request.followerReads !== undefined)
  }
}
