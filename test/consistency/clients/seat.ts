import type { MortalActor } from './mortal-actor.ts'

/** Runs a sequence of clients under one name. Starts a new client whenever the current one exits. */
export class Seat<Client extends MortalActor> {
  readonly #lives: Promise<void>
  #present: Client | undefined
  #open = true

  /** `create` is called with the number of the new client (starting at 1) and with the previous client. */
  constructor(create: (life: number, before: Client | undefined) => Client) {
    this.#lives = this.#fill(create)
  }

  get present(): Client | undefined {
    return this.#present
  }

  /** Stops restarting clients. Resolves when the current client has finished its pending work. */
  async stop(): Promise<void> {
    this.#open = false
    this.#present?.stop()
    await this.#lives
  }

  /** Stops the current client immediately, and does not start a new client. */
  abandon(): void {
    this.#open = false
    this.#present?.crash()
  }

  async #fill(create: (life: number, before: Client | undefined) => Client): Promise<void> {
    let life = 0
    while (this.#open) {
      this.#present = create(++life, this.#present)
      await this.#present.run()
    }
  }
}
