import { type ClientContext, KafkaError } from '@gregor/client'
import type { SimProcess } from '../../world/sim-process.ts'
import type { Ledger, Origin } from '../ledger.ts'
import type { TwoClusters } from '../two-clusters.ts'

export interface Scene {
  readonly world: TwoClusters
  readonly ledger: Ledger
}

export interface Session extends ClientContext {
  /** Returns the `Origin` for a request that is sent at this moment. */
  readonly origin: () => Origin
}

/**
 * Starts a session, and returns a function that does one unit of work. That function returns true if there was nothing
 * to do.
 */
export type Behavior = (session: Session) => Promise<() => Promise<boolean | void>>

/** Runs a client. The client begins a new session after each failure, and when it is moved to the other cluster. */
export class ClientLoop {
  /**
   * The client connects to the primary cluster of this term. If the term has not begun yet, that cluster is still the
   * mirror and forwards the client's writes.
   */
  term = 0
  isPaused = false
  /** The term of the unit of work that is in progress. */
  busyIn: number | undefined
  /** The start time of the last successful unit of work. */
  succeededMs = -1
  /** The start time of the last unit of work that found nothing to do. */
  caughtUpMs = -1
  readonly #scene: Scene
  readonly #process: SimProcess

  constructor(scene: Scene, name: string, behavior: Behavior) {
    this.#scene = scene
    this.#process = scene.world.clusters[0].clientProcess(name)
    scene.world.spawn(this.#run(behavior))
  }

  async #run(behavior: Behavior): Promise<void> {
    const { world, ledger } = this.#scene
    for (;;) {
      const { term } = this
      const client = world.connect(world.clusters[term % 2]!, this.#process)
      const origin = (): Origin => ({ term: Math.min(term, ledger.term), isForwarded: term > ledger.term })
      try {
        await this.#runSession(term, () => behavior({ ...client, origin }))
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error
        world.note(`${this.#process.name} in term ${term}: ${error.message}`)
      }
      this.busyIn = undefined
      client.cluster.close()
    }
  }

  async #runSession(term: number, open: () => ReturnType<Behavior>): Promise<void> {
    const { world } = this.#scene
    for (let work; ; this.busyIn = undefined) {
      await world.sleep(world.random.between(50, 900))
      if (this.term !== term) return
      if (this.isPaused) continue
      this.busyIn = term
      const startMs = world.nowMs
      work ??= await open()
      if ((await work()) === true) this.caughtUpMs = startMs
      this.succeededMs = startMs
    }
  }
}
