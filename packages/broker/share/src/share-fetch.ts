import { type Clock, yieldToEventLoop, type Scheduler } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import type { FetchMemory } from '@gregor/replication'
import type { Refusal } from './core/acknowledgements.ts'
import type { Delivered } from './core/deliver.ts'
import { Delivery, type DeliveryLimits } from './core/delivery.ts'
import { fetchOrder } from './core/fetch-order.ts'
import { nowOf } from './core/now.ts'
import type { SharePartition, Waiter } from './share-partition.ts'
import type { OpenPartition, SessionPartition, ShareSession } from './share-session.ts'

export interface FetchLimits extends DeliveryLimits {
  /** The monotonic time at which the fetch stops waiting. */
  readonly deadlineMs: number
  readonly minBytes: number
  readonly maxBytes: number
  /** If undefined, memory for `maxBytes` is assumed to be available. */
  readonly room: FetchMemory | undefined
}

export interface Fetched {
  readonly delivered: ReadonlyMap<SharePartition, Delivered>
  readonly refused: ReadonlyMap<SessionPartition, Refusal>
}

export interface ShareFetchOptions {
  readonly ports: { readonly clock: Clock; readonly scheduler: Scheduler }
  readonly session: ShareSession
  readonly entries: readonly SessionPartition[]
  readonly limits: FetchLimits
  /** The value of share.topic.priority. */
  readonly priority: readonly string[]
  readonly open: OpenPartition
  /** Calls `task` when the client stops waiting for the response. Returns a function that unregisters the task. */
  readonly onGone: (task: () => void) => () => void
}

/** How long a fetch may spend loading partitions and skipping delayed records, even if its max wait is 0. */
const LOAD_MS = 500

/** The fetch part of a ShareFetch request. It acquires records from the session's partitions or waits for some. */
export class ShareFetch implements Waiter {
  readonly #options: ShareFetchOptions
  readonly #delivery: Delivery
  readonly #turn: number
  readonly #delivered = new Map<SharePartition, Delivered>()
  readonly #refused = new Map<SessionPartition, Refusal>()
  readonly #entries = new Map<SharePartition, SessionPartition>()
  /** Partitions that appear to have records, but from which nothing could be read since the last wait. */
  readonly #exhausted = new Set<SharePartition>()
  #bytes = 0
  /** True once a batch did not fit. Trying the remaining partitions could waste a large read on each of them. */
  #isFull = false
  #isGone = false
  #endWait: (() => void) | undefined

  constructor(options: ShareFetchOptions) {
    this.#options = options
    this.#delivery = new Delivery(options.session.holder, options.limits)
    this.#turn = options.session.fetches++
  }

  async run(): Promise<Fetched> {
    const { session, onGone } = this.#options
    const gone = (): void => {
      this.#isGone = true
      this.#endWait?.()
    }
    const release = onGone(gone)
    session.onClosed.add(gone)
    this.#isGone ||= session.isClosed
    try {
      await this.#fetch()
    } finally {
      release()
      session.onClosed.delete(gone)
      for (const partition of this.#entries.keys()) partition.wakeNext()
    }
    await this.#dropUnsaved()
    return { delivered: this.#delivered, refused: this.#refused }
  }

  wake(): boolean {
    const isReady = this.#hasClosed() || this.#hasMinBytes()
    if (isReady) this.#endWait?.()
    return isReady
  }

  async #fetch(): Promise<void> {
    const { ports, limits, priority } = this.#options
    const loadedByMs = ports.clock.monotonicMs() + LOAD_MS
    while (!this.#isGone) {
      this.#join()
      const now = nowOf(ports.clock)
      const partitions = [...this.#entries.keys()]
      for (const partition of partitions) partition.advance(now)
      const isLoading = partitions.some(({ isLoaded }) => !isLoaded)
      const untilMs = isLoading ? Math.max(limits.deadlineMs, loadedByMs) : limits.deadlineMs
      const isLast = now.monotonicMs >= untilMs || this.#refused.size > 0 || partitions.length === 0
      if (isLast || this.#hasMinBytes()) await this.#pass(fetchOrder(partitions, this.#turn, priority))
      if (this.#delivery.records > 0 || this.#refused.size > 0) return
      if (isLast && !(now.monotonicMs < loadedByMs && this.#hasMore())) return
      await this.#wait(untilMs)
    }
  }

  /** Removes deliveries that could not be saved. The next leader can honor a lock only if it was saved. */
  async #dropUnsaved(): Promise<void> {
    for (const [partition, delivered] of this.#delivered) {
      if (delivered.saved === undefined) continue
      const outcome = await partition.confirmDelivery(this.#options.session.holder, delivered)
      if (outcome !== 'deliver') this.#delivered.delete(partition)
      if (outcome !== 'fenced') continue
      const errorMessage = "The partition's leader has changed, or the group's offsets were changed"
      this.#refused.set(this.#entries.get(partition)!, { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, errorMessage })
    }
  }

  /** Finds the share partition for each entry, and reopens any that were closed. */
  #join(): void {
    const { session, entries, open } = this.#options
    const before = new Set(this.#entries.keys())
    this.#entries.clear()
    for (const entry of entries) {
      const { joined } = entry
      if (joined?.closed !== undefined) session.part(entry)
      // If the partition was closed before this fetch started, the reason for closing it may no longer apply.
      if (joined?.closed?.refusal !== undefined && before.has(joined)) this.#refused.set(entry, joined.closed.refusal)
      else if (entry.joined === undefined && session.has(entry)) {
        const opened = open({ groupId: session.groupId, topicId: entry.topicId, partition: entry.partition })
        if (opened.ok) session.join(entry, opened.value)
        else this.#refused.set(entry, opened.error)
      }
      if (entry.joined !== undefined) this.#entries.set(entry.joined, entry)
    }
  }

  async #pass(partitions: readonly SharePartition[]): Promise<void> {
    for (const partition of partitions) {
      if (!this.#wantsMore()) return
      if (partition.fetchOffset !== undefined && !this.#exhausted.has(partition)) await this.#takeFrom(partition)
    }
  }

  #wantsMore(): boolean {
    if (this.#isGone || this.#isFull || !this.#delivery.wantsMore) return false
    return this.#bytes === 0 || this.#bytes < this.#options.limits.maxBytes
  }

  /** Reads until the delivery is full or a read yields nothing. */
  async #takeFrom(partition: SharePartition): Promise<void> {
    const { session, limits } = this.#options
    const delivery = this.#delivery
    const delivered: Delivered = { batches: [], acquired: [], bytes: 0, lastOffset: -1 }
    const bytesBefore = this.#bytes
    const isWanted = (): boolean => !this.#isGone
    for (
      let offset = partition.fetchOffset;
      offset !== undefined && this.#wantsMore();
      offset = partition.fetchOffset
    ) {
      // The batches in a response must be in order and must not repeat.
      if (offset <= delivered.lastOffset) break
      const before = delivery.records
      const maxBytes = Math.max(1, limits.maxBytes - this.#bytes)
      const room = limits.room && capacityAfter(limits.room, this.#bytes)
      session.hold(partition)
      const taken = await partition.take(offset, {
        delivery,
        delivered,
        maxBytes,
        isFirst: this.#bytes === 0,
        // A fetch waits for a slow tiered storage read at most once, and never while it holds record locks.
        waitsForTier: this.#bytes === 0 && this.#exhausted.size === 0,
        room,
        isWanted,
        onFull: () => (this.#isFull = true)
      })
      this.#bytes = bytesBefore + delivered.bytes
      if (!taken.ok) this.#refused.set(this.#entries.get(partition)!, taken.error)
      else if (!taken.value) this.#exhausted.add(partition)
      if (!taken.ok || delivery.records === before) break
    }
    if (delivered.acquired.length > 0) this.#delivered.set(partition, delivered)
  }

  /** Waits for records, or just yields to the event loop if there is more to scan (for example, scheduled records). */
  #wait(untilMs: number): Promise<void> {
    const { clock, scheduler } = this.#options.ports
    const partitions = [...this.#entries.keys()]
    if (this.#isGone || this.#hasClosed() || (this.#hasMore() && this.#hasMinBytes())) {
      return yieldToEventLoop({ scheduler })
    }
    return new Promise((resolve) => {
      const end = (): void => {
        this.#endWait = undefined
        timer.cancel()
        for (const partition of partitions) partition.waiters.delete(this)
        this.#exhausted.clear()
        // Defer, so that all records that arrive in this event-loop iteration are returned in one response.
        scheduler.defer(resolve)
      }
      const timer = scheduler.after(Math.max(0, Math.ceil(untilMs - clock.monotonicMs())), end)
      this.#endWait = end
      for (const partition of partitions) partition.waiters.add(this)
    })
  }

  #hasMore(): boolean {
    for (const partition of this.#entries.keys())
      if (partition.fetchOffset !== undefined && !this.#exhausted.has(partition)) return true
    return false
  }

  #hasClosed(): boolean {
    for (const { closed } of this.#entries.keys()) if (closed !== undefined) return true
    return false
  }

  #hasMinBytes(): boolean {
    const { minBytes } = this.#options.limits
    if (minBytes <= 1) return true
    let bytes = 0
    for (const { fetchOffset, endOffset, log } of this.#entries.keys()) {
      if (fetchOffset !== undefined) bytes += log.bytesBetween(fetchOffset, endOffset)
    }
    return bytes >= minBytes
  }
}

/**
 * Returns the memory for the next read, given the `bytes` read so far. A fetch waits for memory only if it has not read
 * anything yet.
 */
function capacityAfter(room: FetchMemory, bytes: number): FetchMemory {
  return {
    tryTake: (atLeastBytes, wantedBytes) => room.tryTake(atLeastBytes, wantedBytes),
    wait: (atLeastBytes, wantedBytes, granted) =>
      bytes > 0 ? granted(0) : room.wait(atLeastBytes, wantedBytes, granted),
    waitForBatch: (batchBytes, granted) => (bytes > 0 ? granted(false) : room.waitForBatch(batchBytes, granted)),
    took: (read) => room.took(bytes + read)
  }
}
