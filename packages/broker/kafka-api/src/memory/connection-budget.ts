import type { MemoryPool } from './memory-pool.ts'

/** The memory of a connection that waits with the start of a request. With TLS, most of it belongs to OpenSSL. */
export const CONNECTION_BYTES = { plaintext: 16 * 1024, tls: 60 * 1024 }

/** This part of the budget is covered by the fixed amount for the process. */
const PART_INCLUDED = 1 / 16

/** Optional buffers are granted only while less than this part of the budget is in use. */
const PART_SPARE = 1 / 4

/** A pool lends at most this part of its memory to connections. */
const PART_LENT_MAX = 2 / 3

export type Lender = Pick<MemoryPool, 'bytesMax' | 'lend'>

/** Counts the memory of open connections, and shrinks other pools to make room for it. */
export class ConnectionBudget {
  readonly bytesMax: number
  readonly #lenders: readonly Lender[]
  #used = 0

  constructor(bytesMax: number, lenders: readonly Lender[]) {
    this.bytesMax = bytesMax
    this.#lenders = lenders
  }

  get usedBytes(): number {
    return this.#used
  }

  /** Whether connections use so much memory that other work has to make room for them. */
  get isCrowded(): boolean {
    return this.#used > this.bytesMax * PART_SPARE
  }

  get freeBytes(): number {
    return this.bytesMax - this.#used
  }

  tryTake(bytes: number): boolean {
    if (this.#used + bytes > this.bytesMax) return false
    this.#change(bytes)
    return true
  }

  /** Takes memory that only makes a connection faster. */
  tryTakeSpare(bytes: number): boolean {
    return this.#used + bytes <= this.bytesMax * PART_SPARE && this.tryTake(bytes)
  }

  release(bytes: number): void {
    this.#change(-bytes)
  }

  #change(bytes: number): void {
    this.#used += bytes
    const each = Math.max(0, this.#used - this.bytesMax * PART_INCLUDED) / this.#lenders.length
    for (const pool of this.#lenders) pool.lend(Math.floor(Math.min(each, pool.bytesMax * PART_LENT_MAX)))
  }
}
