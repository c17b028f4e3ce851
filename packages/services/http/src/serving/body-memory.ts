import { onAbort, type Scheduler, within } from '@gregor/base'
import { HttpError } from '../http-error.ts'

/** A request that holds no more than this never waits, so that logins and the console work during large uploads. */
const SMALL_BYTES = 64 * 1024
const WAIT_MS = 10_000

/** The memory that one request holds for its body and for what is parsed from it. It is released when the request ends. */
export interface RequestMemory {
  /** Waits until there is room. Fails with 413 if there can never be, and with 503 after ten seconds. */
  take(bytes: number): Promise<void>
  release(bytes: number): void
}

interface Limits {
  readonly sharedBytes: number
  readonly stepBytesMax: number
  /** The memory that the rest of the broker leaves for a step that is larger than `sharedBytes`. */
  readonly spareBytes: () => number
}

interface Holder {
  bytes: number
  /** Set while the request waits for memory. */
  wake?: (() => void) | undefined
}

export const outOfMemory = (): HttpError =>
  new HttpError(
    503,
    'Other requests have exhausted the memory budget of this broker (gregor.memory.max.bytes). Try again.'
  )

/**
 * Shares memory among request bodies. The size of a body is not known in advance, so requests wait for more while they
 * hold some. The request that holds the most never waits, which prevents a deadlock. All requests together thus hold
 * about `sharedBytes`, plus what one request needs.
 */
export class BodyMemory {
  readonly #scheduler: Scheduler
  readonly #sharedBytes: number
  readonly #stepBytesMax: number
  readonly #spareBytes: () => number
  readonly #holders = new Set<Holder>()
  readonly #waiting = new Map<Holder, number>()
  #heldBytes = 0

  constructor(scheduler: Scheduler, limits: Limits) {
    this.#scheduler = scheduler
    this.#sharedBytes = limits.sharedBytes
    this.#stepBytesMax = limits.stepBytesMax
    this.#spareBytes = limits.spareBytes
  }

  open(done: AbortSignal): RequestMemory & { readonly isWaiting: () => boolean } {
    const holder: Holder = { bytes: 0 }
    this.#holders.add(holder)
    onAbort(done, () => {
      this.#holders.delete(holder)
      this.#waiting.delete(holder)
      holder.wake?.()
      this.#release(holder, holder.bytes)
    })
    return {
      take: (bytes) => this.#take(holder, bytes, done),
      release: (bytes) => this.#release(holder, Math.min(bytes, holder.bytes)),
      isWaiting: () => this.#waiting.has(holder)
    }
  }

  async #take(holder: Holder, bytes: number, done: AbortSignal): Promise<void> {
    if (bytes > this.#stepBytesMax) {
      const message = `The body has too many values to parse within gregor.memory.max.bytes. Send smaller requests.`
      throw new HttpError(413, message)
    }
    if (bytes > Math.max(this.#sharedBytes, this.#spareBytes())) {
      const message = `Open connections leave too little memory to parse a body this large (gregor.memory.max.bytes). Send smaller requests, or try again later.`
      throw new HttpError(503, message)
    }
    if (!done.aborted && !this.#tryTake(holder, bytes, () => this.#largest())) {
      this.#waiting.set(holder, bytes)
      await within(this.#scheduler, WAIT_MS, new Promise<void>((wake) => (holder.wake = wake)))
      if (this.#waiting.delete(holder)) throw outOfMemory()
    }
    if (done.aborted) throw new HttpError(503, 'The request ended before its body was complete. Send it again.')
  }

  #tryTake(holder: Holder, bytes: number, largest: () => Holder | undefined): boolean {
    const isSmall = holder.bytes + bytes <= SMALL_BYTES
    if (!isSmall && this.#heldBytes - holder.bytes > this.#sharedBytes && holder !== largest()) return false
    holder.bytes += bytes
    this.#heldBytes += bytes
    return true
  }

  #release(holder: Holder, bytes: number): void {
    holder.bytes -= bytes
    this.#heldBytes -= bytes
    let largest: Holder | undefined
    for (const [waiter, wanted] of this.#waiting) {
      if (!this.#tryTake(waiter, wanted, () => (largest ??= this.#largest()))) continue
      largest = undefined
      this.#waiting.delete(waiter)
      waiter.wake!()
    }
  }

  #largest(): Holder | undefined {
    let largest: Holder | undefined
    for (const holder of this.#holders) if (holder.bytes > (largest?.bytes ?? -1)) largest = holder
    return largest
  }
}
