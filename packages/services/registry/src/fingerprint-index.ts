import { Semaphore } from '@gregor/base'
import type { Version } from './core/schema.ts'
import type { RegistryState } from './core/state.ts'
import { contextOf } from './core/subject.ts'

/** Number of stored schemas to send to the parser at a time. */
export const SCHEMAS_PER_BATCH = 16

/** An index from schema content to ids, kept by the leader. It keeps registration fast as the registry grows. */
export class FingerprintIndex {
  readonly #state: RegistryState
  readonly #fingerprintOf: (version: Version) => Promise<string | undefined>
  readonly #ids = new Map<string, Set<number>>()
  /** Concurrent registrations would otherwise parse the same schemas. */
  readonly #indexing = new Semaphore(1)
  #indexed = 0

  constructor(state: RegistryState, fingerprintOf: (version: Version) => Promise<string | undefined>) {
    this.#state = state
    this.#fingerprintOf = fingerprintOf
  }

  /** The result may include ids that have since been deleted. */
  async idsOf(context: string, fingerprint: string): Promise<number[]> {
    await this.#indexing.run(() => this.#catchUp())
    return [...(this.#ids.get(`${context} ${fingerprint}`) ?? [])]
  }

  async #catchUp(): Promise<void> {
    const { arrivals } = this.#state
    for (let from = this.#indexed; from < arrivals.length; from = this.#indexed) {
      const some = arrivals.slice(from, from + SCHEMAS_PER_BATCH)
      const owners = some.flatMap(({ context, id }) => this.#state.withId(context, id).slice(0, 1))
      await Promise.all(owners.map((version) => this.#add(version)))
      this.#indexed = from + some.length
    }
  }

  async #add(version: Version): Promise<void> {
    const fingerprint = await this.#fingerprintOf(version)
    if (fingerprint === undefined) return
    const key = `${contextOf(version.subject)} ${fingerprint}`
    this.#ids.set(key, (this.#ids.get(key) ?? new Set<number>()).add(version.id))
  }
}
