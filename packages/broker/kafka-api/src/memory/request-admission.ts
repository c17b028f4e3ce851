import type { Clock } from '@gregor/base'
import { ApiKey } from '@gregor/protocol'
import type { FrameReader } from '../network/frame-reader.ts'
import type { ConnectionMemory } from './connection-memory.ts'

/** The memory of a request in progress apart from its bytes. It includes the garbage that its objects leave behind. */
export const REQUEST_OVERHEAD_BYTES = 8 * 1024

/** On an idle connection, a non-Produce request of up to this size may use the pool for small requests. */
const SMALL_BYTES_MAX = 64 * 1024

/** If such a request is no larger than this, it is covered by the memory that is counted for its connection. */
const TINY_BYTES_MAX = 2 * 1024

/**
 * Decides whether a connection's next request may be read. The decision is made as soon as the request's size is known.
 * A request is admitted when there is enough memory for the entire request. Small requests such as Heartbeat and
 * Metadata do not queue behind others. This keeps clients alive while large requests with records wait for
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
    const isSmall = idle && bytes <= SMALL_BYTES_MAX && reader.nextApiKey !== ApiKey.Produce
    if (isSmall && (bytes <= TINY_BYTES_MAX || this.#memory.tryRequest(bytes, 'small'))) {
      this.#stopWaiting?.()
      this.#admit(0)
      return true
    }
    if (this.waiting) return false
    const cost = bytes + REQUEST_OVERHEAD_BYTES
    if (this.#memory.tryRequest(cost)) {
      this.#admit(cost)
      return true
    }
    this.#stopWaiting = this.#memory.waitForRequest(cost, () => {
      this.#admit(cost)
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
