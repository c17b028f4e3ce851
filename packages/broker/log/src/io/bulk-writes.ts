import { useBatchPolicy } from './thread-policy.ts'

export const PERIOD_MS = 250
/** This equals 64 MiB per second. At lower rates, latency matters more than the CPU time that could be saved. */
export const BULK_BYTES_PER_PERIOD = 16 * 1024 * 1024

/** Applies a setting for as long as large writes arrive at a high rate. It has no timer while there are no writes. */
export class BulkWrites {
  readonly #apply: () => () => void
  #undo: (() => void) | undefined
  #timer: NodeJS.Timeout | undefined
  #bytes = 0

  /** `apply` returns a function that undoes the setting. */
  constructor(apply: () => () => void) {
    this.#apply = apply
  }

  add(bytes: number): void {
    this.#timer ??= setInterval(() => this.#endPeriod(), PERIOD_MS).unref()
    this.#bytes += bytes
    if (this.#bytes >= BULK_BYTES_PER_PERIOD) this.#undo ??= this.#apply()
  }

  #endPeriod(): void {
    if (this.#bytes < BULK_BYTES_PER_PERIOD) {
      clearInterval(this.#timer)
      this.#timer = undefined
      this.#undo?.()
      this.#undo = undefined
    }
    this.#bytes = 0
  }
}

let bulkWrites: BulkWrites | undefined

/**
 * Lets bulk writes change the scheduling policy of the thread pool (ADR 0034). An embedded broker must not call this,
 * because the pool belongs to the application.
 */
export function tuneThreadsForBulkWrites(): void {
  bulkWrites ??= new BulkWrites(useBatchPolicy)
}

export function countDirectWrite(bytes: number): void {
  bulkWrites?.add(bytes)
}
