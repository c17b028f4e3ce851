/** Limits how many asynchronous tasks run concurrently. Other tasks wait in FIFO order. */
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

  /** Like `run`, but calls `work` synchronously if a permit is free, which takes fewer promises. */
  async runNow<Value>(work: () => Promise<Value>): Promise<Value> {
    if (this.#running >= this.#permits) return this.run(work)
    this.#running++
    try {
      return await work()
    } finally {
      this.#release()
    }
  }

  /** Resolves with a function that releases the permit. That function must be called exactly once. */
  async acquire(): Promise<() => void> {
    if (this.#running >= this.#permits) await new Promise<void>((resolve) => this.#waiting.push(resolve))
    else this.#running++
    return () => this.#release()
  }

  /** Hands the permit to the next waiter, if there is one. */
  #release(): void {
    const next = this.#waiting.shift()
    if (next === undefined) this.#running--
    else next()
  }
}

/** One semaphore per key (such as a log dir), so that hung work for one key does not block other keys. */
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
