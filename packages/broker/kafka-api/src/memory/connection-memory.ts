import type { BrokerMemory } from './broker-memory.ts'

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

const nothing = (): void => {}

/** Tracks the broker memory that one connection holds. `close` releases all of it, and later calls have no effect. */
export class ConnectionMemory {
  readonly #memory: BrokerMemory
  #requestBytes = 0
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
    const { requests, answers } = this.#memory
    return (this.#requestBytes > 0 && requests.waiting > 0) || (this.#unsentBytes > 0 && answers.waiting > 0)
  }

  tryRequest(bytes: number): boolean {
    if (this.#closed || !this.#memory.requests.tryTake(bytes)) return false
    this.#requestBytes += bytes
    return true
  }

  /** Calls `granted` when there is memory for the request. Returns a function that cancels the wait. */
  waitForRequest(bytes: number, granted: () => void): () => void {
    return this.#waitFor(this.#memory.requests, bytes, () => {
      this.#requestBytes += bytes
      granted()
    })
  }

  releaseRequest(bytes: number): void {
    if (this.#closed) return
    this.#requestBytes -= bytes
    this.#memory.requests.release(bytes)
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
    this.#memory.requests.release(this.#requestBytes)
    this.#memory.answers.release(this.#readingBytes + this.#unsentBytes)
  }

  #adjustResponseBytes(bytes: number): void {
    if (bytes > 0) this.#memory.answers.take(bytes)
    else this.#memory.answers.release(-bytes)
  }

  #waitFor(share: BrokerMemory[keyof BrokerMemory], bytes: number, granted: () => void): () => void {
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
