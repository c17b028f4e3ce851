import type { Scheduler, Timer } from '@gregor/base'
import type { FetchMemory } from '@gregor/replication'
import type { ConnectionMemory } from '../memory/connection-memory.ts'

/** Even with maxWaitMs 0, a consumer waits this long for memory. Otherwise it would poll in a tight loop. */
const WAIT_MS_MIN = 100

/** The memory for the records of one Fetch response. It is reserved through the connection. */
export class ResponseMemory implements FetchMemory {
  readonly #memory: ConnectionMemory
  readonly #scheduler: Scheduler
  readonly #waitMs: number
  #giveUp: (() => void) | undefined
  #timer: Timer | undefined

  /** If no memory becomes available within `maxWaitMs`, the response contains no records. */
  constructor(memory: ConnectionMemory, scheduler: Scheduler, maxWaitMs: number) {
    this.#memory = memory
    this.#scheduler = scheduler
    this.#waitMs = Math.max(WAIT_MS_MIN, maxWaitMs)
  }

  tryTake(atLeastBytes: number, wantedBytes: number): number {
    return this.#memory.tryRead(atLeastBytes, wantedBytes)
  }

  wait(atLeastBytes: number, wantedBytes: number, granted: (bytes: number) => void): void {
    this.#wait((enough) => this.#memory.waitForRead(atLeastBytes, wantedBytes, enough), granted)
  }

  waitForBatch(bytes: number, granted: (has: boolean) => void): void {
    if (this.#memory.tryBatch(bytes)) granted(true)
    else
      this.#wait(
        (enough) => this.#memory.waitForBatch(bytes, enough),
        (got) => granted(got > 0)
      )
  }

  /** `ask` registers a callback that runs when memory is free. `granted` receives the byte count, or 0 on timeout. */
  #wait(ask: (enough: (bytes: number) => void) => () => void, granted: (bytes: number) => void): void {
    this.#giveUp = ask((bytes) => {
      this.#timer?.cancel()
      granted(bytes)
    })
    // A closed connection never gets memory, and the other members of a share group may be waiting for its read to end.
    this.#timer = this.#scheduler.after(this.#memory.isClosed ? 0 : this.#waitMs, () => {
      this.#giveUp?.()
      granted(0)
    })
  }

  took(bytes: number): void {
    this.#memory.recordsRead(bytes)
  }

  /** Cancels any pending wait without invoking the callback, because the response is no longer needed. */
  close(): void {
    this.#timer?.cancel()
    this.#giveUp?.()
  }
}
