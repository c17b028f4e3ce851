import type { Clock } from '@gregor/base'
import { ApiKey } from '@gregor/protocol'
import type { FrameReader } from '../network/frame-reader.ts'
import type { ConnectionMemory } from './connection-memory.ts'

/** A non-Produce request of up to this size bypasses the pool if its connection is otherwise idle. */
const SMALL_BYTES_MAX = 64 * 1024

/**
 * Decides whether a connection's next request may be read. The decision is made as soon as the request's size is known.
 * A request is admitted when there is enough memory for the entire request. Small requests such as Heartbeat and
 * Metadata are always admitted, one at a time. This keeps clients alive while large requests with records wait for
 * memory.
 */
export class RequestAdmission {
  readonly #memory: ConnectionMemory
  readonly #clock: Clock
  readonly #onAdmitted: () => void
  #admitted = false
  #admittedMs = 0
  /** Bytes reserved for the admitted request. */
  #reservedBytes = 0
  #stopWaiting: (() => void) | undefined

  /** `onAdmitted` is called once a waiting request can be read. */
  constructor(memory: ConnectionMemory, clock: Clock, onAdmitted: () => void) {
    this.#memory = memory
    this.#clock = clock
    this.#onAdmitted = onAdmitted
  }

  get waiting(): boolean {
    return this.#stopWaiting !== undefined
  }

  /**
   * If memory is reserved for a request that is still incomplete, returns how long ago it was reserved. Otherwise,
   * returns 0.
   */
  admittedForMs(nowMs: number): number {
    return this.#reservedBytes > 0 ? nowMs - this.#admittedMs : 0
  }

  /** If this returns false, `onAdmitted` is called later. `idle` means that the connection has nothing in flight. */
  admits(reader: Pick<FrameReader, 'nextBytes' | 'nextApiKey'>, idle: boolean): boolean {
    if (this.#admitted) return true
    const bytes = reader.nextBytes
    // The header is incomplete or invalid. The frame reader deals with either case.
    if (bytes === undefined) return true
    if (idle && bytes <= SMALL_BYTES_MAX && reader.nextApiKey !== ApiKey.Produce) {
      this.#stopWaiting?.()
      this.#admit(0)
      return true
    }
    if (this.waiting) return false
    if (this.#memory.tryRequest(bytes)) {
      this.#admit(bytes)
      return true
    }
    this.#stopWaiting = this.#memory.waitForRequest(bytes, () => {
      this.#admit(bytes)
      this.#onAdmitted()
    })
    return false
  }

  /** Called when the admitted request is complete. Returns the bytes reserved for it. */
  taken(): number {
    const bytes = this.#reservedBytes
    this.#admitted = false
    this.#reservedBytes = 0
    return bytes
  }

  #admit(reservedBytes: number): void {
    this.#stopWaiting = undefined
    this.#admitted = true
    this.#reservedBytes = reservedBytes
    if (reservedBytes > 0) this.#admittedMs = this.#clock.monotonicMs()
  }
}
