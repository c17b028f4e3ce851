/** The transactions that a snapshot sees. IDs have 32 bits, as in the stream. */
export class Visibility {
  /** Grows whenever a transaction ends. Two snapshots with the same number see the same rows. */
  readonly ended: number
  readonly #xmin: number
  readonly #xmax: number
  readonly #running: ReadonlySet<number> | undefined

  /** `text` is the output of `pg_current_snapshot()`. On a standby, it does not list the running transactions. */
  constructor(text: string, isStandby = false) {
    const [xmin, xmax, list] = text.split(':') as [string, string, string]
    const running = list === '' ? [] : list.split(',').map(lowBits)
    this.#xmin = lowBits(xmin)
    this.#xmax = lowBits(xmax)
    this.#running = isStandby ? undefined : new Set(running)
    this.ended = isStandby ? Number.NaN : Number(xmax) - running.length
  }

  /** Whether the snapshot sees a transaction that has committed. Returns undefined if that is not known. */
  sees(txId: number): boolean | undefined {
    if (precedes(txId, this.#xmin)) return true
    if (!precedes(txId, this.#xmax)) return false
    return this.#running && !this.#running.has(txId)
  }
}

const lowBits = (text: string): number => Number(BigInt.asUintN(32, BigInt(text)))

/** Transaction IDs wrap around. */
const precedes = (a: number, b: number): boolean => ((a - b) | 0) < 0
