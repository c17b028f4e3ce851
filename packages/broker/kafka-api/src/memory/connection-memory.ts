import type { BrokerMemory } from './broker-memory.ts'
import type { MemoryPool } from './memory-pool.ts'

/** The free memory needed to read the records for a response. One batch must fit, even if it exceeds the fetch size. */
export const READ_BYTES_MIN = 1024 * 1024

/**
 * Once half of the pool is in use, a response is limited to this size plus the rest of its last batch. The operating
 * system buffers this much data even if the client does not read it. As a result, active clients can be served even
 * while stalled clients are holding memory.
 */
export const SMALL_RESPONSE_BYTES = 256 * 1024

/** A response gets at most this fraction of the free memory, so that some is left for other responses. */
export const RESPONSE_SHARE_OF_FREE = 1 / 16

/** Lists up to this cost may use the pool for small requests. That is enough for about 500 partitions. */
export const SMALL_LISTS_BYTES = 256 * 1024

/** A response up to this size is sent even if the pool is exhausted. The operating system nearly always accepts it. */
export const UNRESERVED_RESPONSE_BYTES = 64 * 1024

/** A large response without a reservation is sent only while the pool is less overdrawn than this. */
const OVERDRAFT = 5 / 4

/** The pools from which a connection's requests take memory. */
export type RequestPool = 'requests' | 'lists' | 'batches' | 'small'
const REQUEST_POOLS: readonly RequestPool[] = ['requests', 'lists', 'batches', 'small']

const nothing = (): void => {}

/** Tracks the broker memory that one connection holds. `close` releases all of it, and later calls have no effect. */
export class ConnectionMemory {
  readonly #memory: BrokerMemory
  readonly #held: Record<RequestPool, number> = { requests: 0, lists: 0, batches: 0, small: 0 }
  /** The number of requests in progress that continue even if the connection closes. */
  #appending = 0
  #isWaitingForLists = false
  /** The bytes reserved for the response that is being filled with records. Only one response is filled at a time. */
  #readingBytes = 0
  /** The number of response bytes that the socket has not sent yet. */
  #unsentBytes = 0
  #cancelWaits = new Set<() => void>()
  #closed = false

  constructor(memory: BrokerMemory) {
    this.#memory = memory
  }

  get isClosed(): boolean {
    return this.#closed
  }

  /** Whether another connection is waiting for memory that this connection holds. */
  get isBlockingOthers(): boolean {
    return this.areRequestsBlockingOthers || (this.#unsentBytes > 0 && this.#memory.answers.waiting > 0)
  }

  get areRequestsBlockingOthers(): boolean {
    return (
      !this.#isWaitingForLists && REQUEST_POOLS.some((pool) => this.#held[pool] > 0 && this.#memory[pool].waiting > 0)
    )
  }

  /** While this is true, no later request may start, because it would overtake the one that waits. */
  get isWaitingForLists(): boolean {
    return this.#isWaitingForLists
  }

  /** Whether the client has to read its responses before it may cause more. */
  get mustSendFirst(): boolean {
    return this.#unsentBytes > 0 && this.#memory.answers.freeBytes === 0
  }

  /** The most that the lists of one request may cost. */
  get listsBytesMax(): number {
    return this.#memory.lists.bytesMax
  }

  /** The largest description. It takes twice its size while it is being encoded. */
  get responseBytesMax(): number {
    return Math.floor(this.#memory.answers.bytesMax / 2)
  }

  tryRequest(bytes: number, pool: RequestPool = 'requests'): boolean {
    if (this.#closed || !this.#memory[pool].tryTake(bytes)) return false
    this.#held[pool] += bytes
    return true
  }

  /** Calls `granted` when there is memory for the request. Returns a function that cancels the wait. */
  waitForRequest(bytes: number, granted: () => void, pool: RequestPool = 'requests'): () => void {
    return this.#waitFor(this.#memory[pool], bytes, () => {
      this.#held[pool] += bytes
      granted()
    })
  }

  waitForLists(bytes: number, granted: () => void, pool: RequestPool): () => void {
    this.#isWaitingForLists = true
    const resume = (): void => {
      this.#isWaitingForLists = false
      granted()
    }
    return this.waitForRequest(bytes, resume, pool)
  }

  releaseRequest(bytes: number, pool: RequestPool = 'requests'): void {
    if (this.#closed) return
    this.#held[pool] -= bytes
    this.#memory[pool].release(bytes)
  }

  /** Requests that use the pool for small requests never overlap, so all of it is released when one completes. */
  releaseSmall(): void {
    if (this.#held.small > 0) this.releaseRequest(this.#held.small, 'small')
  }

  /**
   * Until the matching `endAppend`, closing the connection does not release the memory of its requests. Otherwise a
   * producer that reconnects during a stall could have any number of requests in memory.
   */
  beginAppend(): void {
    this.#appending++
  }

  endAppend(): void {
    if (--this.#appending === 0 && this.#closed) this.#releaseRequests()
  }

  /**
   * Reserves memory for reading the records of a response. Returns how many bytes to read, or 0 if there is not enough
   * memory. The result is a fair share of the free memory. Its upper bound is `wantedBytes`, and its lower bound is the
   * smaller of `atLeastBytes` and 1 MiB. However, if less than half of the memory is free, the result is capped at
   * `SMALL_RESPONSE_BYTES`.
   */
  tryRead(atLeastBytes: number, wantedBytes: number): number {
    const { answers } = this.#memory
    const least = leastOf(atLeastBytes, wantedBytes)
    const fair = Math.max(least, Math.min(wantedBytes, Math.floor(answers.freeBytes * RESPONSE_SHARE_OF_FREE)))
    const short = answers.freeBytes < answers.bytesMax / 2
    if (this.#closed || !answers.tryTake(fair)) return 0
    this.#readingBytes += fair
    return short ? Math.min(fair, SMALL_RESPONSE_BYTES) : fair
  }

  /** Once memory is available, calls `granted` with the number of bytes to read. Returns a cancel function. */
  waitForRead(atLeastBytes: number, wantedBytes: number, granted: (bytes: number) => void): () => void {
    const least = leastOf(atLeastBytes, wantedBytes)
    return this.#waitFor(this.#memory.answers, least, () => {
      this.#readingBytes += least
      granted(Math.min(least, SMALL_RESPONSE_BYTES))
    })
  }

  /** Changes the reservation to fit a single oversized batch. On failure, returns false and reserves nothing. */
  tryBatch(bytes: number): boolean {
    this.recordsRead(0)
    if (this.#closed || !this.#memory.answers.tryTake(bytes)) return false
    this.#readingBytes = bytes
    return true
  }

  /** Calls `granted` when there is memory for the batch. Returns a function that cancels the wait. */
  waitForBatch(bytes: number, granted: (bytes: number) => void): () => void {
    return this.#waitFor(this.#memory.answers, bytes, () => {
      this.#readingBytes += bytes
      granted(bytes)
    })
  }

  /** Releases the part of the reservation that the read did not use. */
  recordsRead(bytes: number): void {
    if (this.#closed) return
    const change = bytes - this.#readingBytes
    this.#readingBytes = bytes
    this.#adjustResponseBytes(change)
  }

  /** Whether a response may be queued. This limits the responses whose size was not known in time to wait for memory. */
  mayQueue(bytes: number): boolean {
    const { usedBytes, bytesMax } = this.#memory.answers
    return bytes - this.#readingBytes <= UNRESERVED_RESPONSE_BYTES || usedBytes <= bytesMax * OVERDRAFT
  }

  /** Called when a response is handed to the socket. The caller must call `responseSent` later. */
  responseQueued(bytes: number): void {
    if (this.#closed) return
    const change = bytes - this.#readingBytes
    this.#readingBytes = 0
    this.#unsentBytes += bytes
    this.#adjustResponseBytes(change)
  }

  responseSent(bytes: number): void {
    if (this.#closed) return
    this.#unsentBytes -= bytes
    this.#memory.answers.release(bytes)
  }

  close(): void {
    if (this.#closed) return
    this.#closed = true
    for (const cancel of this.#cancelWaits) cancel()
    this.#cancelWaits.clear()
    if (this.#appending === 0) this.#releaseRequests()
    this.#memory.answers.release(this.#readingBytes + this.#unsentBytes)
  }

  #releaseRequests(): void {
    for (const pool of REQUEST_POOLS) {
      const bytes = this.#held[pool]
      this.#held[pool] = 0
      this.#memory[pool].release(bytes)
    }
  }

  #adjustResponseBytes(bytes: number): void {
    if (bytes > 0) this.#memory.answers.take(bytes)
    else this.#memory.answers.release(-bytes)
  }

  #waitFor(share: MemoryPool, bytes: number, granted: () => void): () => void {
    if (this.#closed) return nothing
    const leave = share.waitFor(bytes, () => {
      this.#cancelWaits.delete(cancel)
      granted()
    })
    const cancel = (): void => {
      this.#cancelWaits.delete(cancel)
      leave()
    }
    this.#cancelWaits.add(cancel)
    return cancel
  }
}

function leastOf(atLeastBytes: number, wantedBytes: number): number {
  return Math.min(Math.max(1, atLeastBytes), Math.max(1, wantedBytes), READ_BYTES_MIN)
}
