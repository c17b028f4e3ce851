/** A semaphore: limits how many pieces of asynchronous work run at a time; the others wait in order. */
export class Semaphore {
  readonly #permits: number
  readonly #waiting: (() => void)[] = []
  #running = 0

  constructor(atOnceMax: number) {
    this.#permits = atOnceMax
  }

  async run<Value>(work: () => Promise<Value>): Promise<Value> {
    const release = await this.acquire()
    try {
      return await work()
    } finally {
      release()
    }
  }

  /** Resolves with a function that leaves again, and has to be called once. */
  async acquire(): Promise<() => void> {
    if (this.#running >= this.#permits) await new Promise<void>((resolve) => this.#waiting.push(resolve))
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
export class KeyedSemaphore<Key> {
  readonly #permits: number
  readonly #semaphores = new Map<Key, Semaphore>()

  constructor(atOnceMax: number) {
    this.#permits = atOnceMax
  }

  of(key: Key): Semaphore {
    let semaphore = this.#semaphores.get(key)
    if (semaphore === undefined) this.#semaphores.set(key, (semaphore = new Semaphore(this.#permits)))
    return semaphore
  }
}
