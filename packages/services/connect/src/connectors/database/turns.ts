import type { EndedRead } from './facts.ts'

const ofConnector = new Map<string, WeakRef<Turns>>()

/**
 * Lets the tasks of a connector, which share a process, write at the same time, and lets the removal of rows work
 * alone between their batches.
 */
export class Turns {
  /** Increases when a table or the facts about it change in a way that every task must see. */
  version = 0
  /** The latest read of each source table in each topic that a task has taken on. */
  readonly reads = new Map<string, EndedRead>()
  readonly #together = new Set<Promise<unknown>>()
  #alone: Promise<unknown> = Promise.resolve()

  static of(connectorId: string): Turns {
    const turns = ofConnector.get(connectorId)?.deref() ?? new Turns()
    ofConnector.set(connectorId, new WeakRef(turns))
    return turns
  }

  together<Result>(work: () => Promise<Result>): Promise<Result> {
    const result = this.#alone.then(work)
    const ended: Promise<unknown> = Promise.allSettled([result]).then(() => this.#together.delete(ended))
    this.#together.add(ended)
    return result
  }

  alone<Result>(work: () => Promise<Result>): Promise<Result> {
    const result = Promise.all([this.#alone, ...this.#together]).then(work)
    this.#alone = Promise.allSettled([result]).then(() => {})
    return result
  }
}
