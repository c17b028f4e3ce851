import { createHash, type Hash } from 'node:crypto'

const LINES_KEPT = 200
const LINES_PER_HASH = 2_048

/** A hash of all events. Two runs of the same seed must produce the same hash. */
export class Trace {
  readonly #hash: Hash = createHash('sha256')
  readonly #onLine: ((line: string) => void) | undefined
  readonly #times = new Float64Array(LINES_PER_HASH)
  #count = 0
  #pending = ''
  #last: string[] = []

  constructor(onLine?: (line: string) => void) {
    this.#onLine = onLine
  }

  add(atMs: number, who: string, what: string): void {
    this.#times[this.#count++] = atMs
    this.#pending += `${who} ${what}\n`
    if (this.#count === LINES_PER_HASH) this.#flush()
    if (who === 'note') {
      this.#last.push(`${atMs.toFixed(3)} ${what}`)
      if (this.#last.length > 2 * LINES_KEPT) this.#last = this.#last.slice(-LINES_KEPT)
    }
    this.#onLine?.(`${atMs} ${who} ${what}\n`)
  }

  get notes(): readonly string[] {
    return this.#last.slice(-LINES_KEPT)
  }

  digest(): string {
    this.#flush()
    return this.#hash.digest('hex').slice(0, 16)
  }

  #flush(): void {
    this.#hash.update(this.#times.subarray(0, this.#count)).update(this.#pending)
    this.#count = 0
    this.#pending = ''
  }
}
