import { type Scheduler, within } from '@gregor/base'

/** Runs tasks one at a time, in FIFO order. */
export class Mutex {
  #isLocked = false
  #waiting: (() => void)[] | undefined

  /** Calls `task` with the lock held, synchronously if the lock is free. The task must arrange to call `unlock`. */
  lock(task: () => void): void {
    if (this.#isLocked) return void (this.#waiting ??= []).push(task)
    this.#isLocked = true
    task()
  }

  unlock(): void {
    const next = this.#waiting?.shift()
    if (next === undefined) this.#isLocked = false
    else next()
  }

  async run<Value>(work: () => Promise<Value>): Promise<Value> {
    await new Promise<void>((resolve) => this.lock(resolve))
    try {
      return await work()
    } finally {
      this.unlock()
    }
  }
}

/** Lets many callers share one run of a task. A caller never joins a run that has already started. */
export class Coalesced {
  readonly #work: () => Promise<void>
  #running: Promise<void> | undefined
  #next: Promise<void> | undefined

  constructor(work: () => Promise<void>) {
    this.#work = work
  }

  run(): Promise<void> {
    // A queued run starts a few microtasks after the previous one has ended, so it must be checked first.
    if (this.#next !== undefined) return this.#next
    if (this.#running === undefined) return this.#start()
    this.#next = this.#running.catch(() => undefined).then(() => this.#start())
    return this.#next
  }

  #start(): Promise<void> {
    this.#next = undefined
    const running = this.#work().finally(() => {
      if (this.#running === running) this.#running = undefined
    })
    this.#running = running
    return running
  }
}

/** Runs at most `concurrencyMax` tasks at a time. Rejects on the first failure, without waiting for running tasks. */
export async function forEachBounded<Item>(
  items: Iterable<Item>,
  concurrencyMax: number,
  work: (item: Item) => Promise<unknown>
): Promise<void> {
  const rest = items[Symbol.iterator]()
  const worker = async (): Promise<void> => {
    for (let next = rest.next(); next.done !== true; next = rest.next()) await work(next.value)
  }
  await Promise.all(Array.from({ length: concurrencyMax }, worker))
}

/** Waits for all tasks to finish before rejecting with the first failure, so that the caller can retry immediately. */
export async function allEnded(works: readonly Promise<unknown>[]): Promise<void> {
  for (const result of await Promise.allSettled(works)) if (result.status === 'rejected') throw result.reason
}

/** Resolves with the value of `response`, or with undefined if it fails or takes longer than `ms`. */
export function withinMs<Value>(
  scheduler: Scheduler,
  ms: number,
  response: Promise<Value>
): Promise<Value | undefined> {
  const orNothing = response.catch(() => undefined)
  return within(scheduler, ms, orNothing)
}
