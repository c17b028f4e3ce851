/** A semaphore: limits how many pieces of asynchronous work run at a time; the others wait in order. */
export class Gate {
  readonly #atOnceMax: number
  readonly #waiting: (() => void)[] = []
  #running = 0

  constructor(atOnceMax: number) {
    this.#atOnceMax = atOnceMax
  }

  async run<Value>(work: () => Promise<Value>): Promise<Value> {
    const leave = await this.enter()
    try {
      return await work()
    } finally {
      leave()
    }
  }

  /** Resolves with a function that leaves again, and has to be called once. */
  async enter(): Promise<() => void> {
    if (this.#running >= this.#atOnceMax) await new Promise<void>((resolve) => this.#waiting.push(resolve))
    else this.#running++
    return () => {
      // The next one in the queue takes the place.
      const next = this.#waiting.shift()
      if (next === undefined) this.#running--
      else next()
    }
  }
}

/** A gate for each key, such as a log dir, so that work on one that hangs does not hold up the others. */
export class Gates<Key> {
  readonly #atOnceMax: number
  readonly #gates = new Map<Key, Gate>()

  constructor(atOnceMax: number) {
    this.#atOnceMax = atOnceMax
  }

  of(key: Key): Gate {
    let gate = this.#gates.get(key)
    if (gate === undefined) this.#gates.set(key, (gate = new Gate(this.#atOnceMax)))
    return gate
  }
}
