import type { Scheduler, Timer } from '@gregor/base'
import { errors } from '../errors.ts'

export const IDLE_MS_MAX = 5 * 60_000
export const INSTANCES_MAX = 1000

interface Closable {
  close(how: { readonly confirmed: boolean }): Promise<void>
}

interface Entry<Instance> {
  readonly instance: Instance
  calls: number
  expiry?: Timer
}

/** The consumer instances on a broker. Idle instances are closed so that their partitions can be reassigned. */
export class Instances<Instance extends Closable> {
  readonly #scheduler: Scheduler
  readonly #entries = new Map<string, Entry<Instance>>()

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
  }

  has(key: string): boolean {
    return this.#entries.has(key)
  }

  add(key: string, create: () => Instance): void {
    if (this.#entries.size >= INSTANCES_MAX)
      throw errors.tooMany(
        `This broker has reached its limit of ${INSTANCES_MAX} consumer instances. Delete unused instances, or use another broker.`
      )
    const entry = { instance: create(), calls: 0 }
    this.#entries.set(key, entry)
    this.#expireLater(key, entry)
  }

  /** Runs `call` on an instance, which must exist. The instance cannot expire during the call. */
  async use<Value>(key: string, call: (instance: Instance) => Promise<Value>): Promise<Value> {
    const entry = this.#entries.get(key)!
    entry.expiry?.cancel()
    entry.calls++
    try {
      return await call(entry.instance)
    } finally {
      if (--entry.calls === 0 && this.#entries.get(key) === entry) this.#expireLater(key, entry)
    }
  }

  async delete(key: string, how = { confirmed: false }): Promise<void> {
    const entry = this.#entries.get(key)
    this.#entries.delete(key)
    entry?.expiry?.cancel()
    await entry?.instance.close(how)
  }

  async close(): Promise<void> {
    await Promise.allSettled([...this.#entries.keys()].map((key) => this.delete(key)))
  }

  #expireLater(key: string, entry: Entry<Instance>): void {
    // If the instance fails to leave its group, the coordinator removes it after the session timeout.
    entry.expiry = this.#scheduler.after(IDLE_MS_MAX, () => void this.delete(key).catch(() => {}))
  }
}
