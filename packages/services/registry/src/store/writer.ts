import { Semaphore } from '@gregor/base'
import type { Decision } from '../core/decision.ts'
import { idsToKeep } from '../core/deleting.ts'
import { errors } from '../core/errors.ts'
import { noopRecord, type StoreRecord } from '../core/records.ts'
import type { RegistryState } from '../core/state.ts'
import type { Time } from './retry-unavailable.ts'
import type { StoreReader } from './reader.ts'
import { isSameTerm, type SchemasLog, type Term, Unavailable } from './schemas-log.ts'

interface Ports extends Time {
  readonly nodeId: number
  readonly log: SchemasLog
}

/** A change that has been queued for longer than this is rejected, because its client has probably given up. */
const QUEUED_MS_MAX = 15_000
/** The maximum number of times that a change is re-evaluated because other records were appended in the meantime. */
const DECISIONS_MAX = 5

const busy = (): Error =>
  errors.timeout('The schema registry did not apply this change because it is busy with other changes. Try again.')

/**
 * Applies changes one at a time on the leader of `_schemas`. An id is never assigned twice, because each change is
 * computed from every record that could precede it in the log:
 * - A change is appended only in the term in which the topic was read, so a deposed leader writes nothing.
 * - A failed write may still be committed. The writer therefore appends a no-op record after a failure and at the
 *   start of each term. Once the no-op is committed, all earlier records are committed too.
 */
export class StoreWriter {
  readonly #ports: Ports
  readonly #reader: StoreReader
  readonly #oneAtATime = new Semaphore(1)
  readonly #lastOfSubject = new Map<string, Promise<unknown>>()
  /** The last write, if its outcome is known. */
  #settled: { readonly term: Term; readonly end: number } | undefined

  constructor(ports: Ports, reader: StoreReader) {
    this.#ports = ports
    this.#reader = reader
  }

  /**
   * Evaluates the change once before queuing it for commit, so that slow schema checks do not delay other subjects.
   * `decide` must cache the results of those checks. Changes to the same subject run one at a time, because each new
   * version would invalidate the cached results of the other changes.
   */
  async prepareAndCommit<Output>(
    subject: string,
    decide: (state: RegistryState) => Promise<Decision<Output>>
  ): Promise<Decision<Output>> {
    const { clock } = this.#ports
    const deadlineMs = clock.monotonicMs() + QUEUED_MS_MAX
    const previous = this.#lastOfSubject.get(subject)
    const own = Promise.allSettled([previous]).then(async () => {
      if (clock.monotonicMs() > deadlineMs) throw busy()
      await this.#reader.catchUp()
      // Ignore a failure here, because the state can change during this first evaluation. `commit` evaluates the change
      // again.
      await decide(this.#reader.state).catch(() => undefined)
      return this.commit(decide)
    })
    this.#lastOfSubject.set(subject, own)
    try {
      return await own
    } finally {
      if (this.#lastOfSubject.get(subject) === own) this.#lastOfSubject.delete(subject)
    }
  }

  commit<Output>(
    decide: (state: RegistryState) => Decision<Output> | Promise<Decision<Output>>
  ): Promise<Decision<Output>> {
    const { clock, log } = this.#ports
    const deadlineMs = clock.monotonicMs() + QUEUED_MS_MAX
    return this.#oneAtATime.run(async () => {
      if (clock.monotonicMs() > deadlineMs) throw busy()
      for (let left = DECISIONS_MAX; left > 0; left--) {
        const term = await this.#lead()
        const { state, position } = this.#reader
        const decision = await decide(state)
        // A no-op request must not cause this registry to take over another registry's topic.
        if (decision.entries.length === 0) return decision
        await log.claim()
        if (!isSameTerm(this.#settled?.term, term)) await this.#append(term, [noopRecord])
        else if (this.#reader.position === position) {
          const records = [...idsToKeep(state), ...decision.entries].flatMap((entry) => state.recordsOf(entry))
          await this.#append(term, records)
          return decision
        }
      }
      throw busy()
    })
  }

  async #lead(): Promise<Term> {
    const { nodeId } = this.#ports
    const term = await this.#reader.catchUp()
    if (term?.leader !== nodeId) throw new Unavailable(`broker ${nodeId} is not its leader`)
    const settled = this.#settled
    if (settled !== undefined && isSameTerm(settled.term, term) && this.#reader.position < settled.end) {
      throw new Unavailable('its newest records cannot be read because of an open transaction')
    }
    return term
  }

  async #append(term: Term, records: readonly StoreRecord[]): Promise<void> {
    this.#settled = undefined
    this.#settled = { term, end: await this.#ports.log.append(term, records) }
  }
}
