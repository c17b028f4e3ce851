import type { ClientWorld } from '../../types.ts'
import { Client } from '../client/client.ts'
import type { LogHistory } from '../history/log-history.ts'
import type { PartitionHistory } from '../history/partition-history.ts'

/** Acts on a random partition at random intervals. It skips an action if the previous one is still running. */
export abstract class PeriodicClient {
  readonly client: Client
  protected readonly history: LogHistory
  protected busy = false
  readonly #intervalMs: number
  #running = false

  constructor(
    world: ClientWorld,
    history: LogHistory,
    options: { readonly name: string; readonly topics: readonly string[]; readonly intervalMs: number }
  ) {
    this.history = history
    this.#intervalMs = options.intervalMs
    this.client = new Client(world, options)
  }

  get idle(): boolean {
    return !this.#running && !this.busy
  }

  start(): void {
    this.#running = true
    this.client.refresh(() => this.#tick())
  }

  stop(): void {
    this.#running = false
  }

  protected abstract act(partition: PartitionHistory): void

  #tick(): void {
    if (!this.#running) return
    const { random, scheduler } = this.client.world
    const { partitions } = this.history
    if (!this.busy) this.act(partitions[random.int(partitions.length)]!)
    scheduler.after(1 + random.int(2 * this.#intervalMs), () => this.#tick())
  }
}
