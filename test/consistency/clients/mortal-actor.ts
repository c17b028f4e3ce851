import { Actor } from './actor.ts'

/** A client that runs until it stops or crashes. A crash simulates a killed process. */
export abstract class MortalActor extends Actor {
  #running = true
  #crashed = false

  /** True while the client may start new work. */
  get running(): boolean {
    return this.#running
  }

  /** True after a crash. Pending requests then resolve with undefined, and no new requests are sent. */
  get crashed(): boolean {
    return this.#crashed
  }

  /** Resolves when the client crashes, or when it finishes its pending work after `stop`. */
  async run(): Promise<void> {
    await this.refresh()
    await this.live()
    this.client.close()
  }

  /** Stops the client from starting new work. */
  stop(): void {
    this.#running = false
  }

  /** Stops the client immediately. The outcome of requests in flight stays unknown. */
  crash(): void {
    this.#running = false
    this.#crashed = true
    this.client.close()
  }

  /** The client's main loop. */
  protected abstract live(): Promise<void>
}
