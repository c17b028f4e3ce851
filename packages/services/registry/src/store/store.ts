import { type Caller, HttpError } from '@gregor/http'
import { LogReplica, QUEUED_MS_MAX, type ReplicaPorts, retryUnavailable, Unavailable } from '@gregor/runtime'
import { admit, type ResultOf, audit, type Change, type ChangeName, changes } from '../changes.ts'
import type { Comparer } from '../comparer.ts'
import type { Decision } from '../core/decision.ts'
import { idsToKeep } from '../core/deleting.ts'
import { errors } from '../core/errors.ts'
import { noopRecord } from '../core/records.ts'
import { RegistryState } from '../core/state.ts'
import type { Setting } from '../proposals.ts'
import { forward, isInDoubt } from './forwarding.ts'
import { type SchemasTopic, schemasTopic } from './schemas-topic.ts'

export interface StorePorts extends ReplicaPorts, SchemasTopic {
  /** The registry rejects new entries once it uses more memory than this. */
  readonly bytesMax: number
  /** Returns the reason why this change is currently forbidden, or undefined if it is allowed. */
  readonly whyForbidden: (change: ChangeName) => string | undefined
}

type Decide<Output> = (state: RegistryState) => Promise<Decision<Output>>

const busy = (): Error =>
  errors.timeout('The schema registry did not apply this change because it is busy with other changes. Try again.')

/** Provides a consistent view on every broker: a read sees every change that was acknowledged before it started. */
export class Store {
  readonly reader: LogReplica<RegistryState>
  readonly #ports: StorePorts
  readonly #comparer: Comparer
  readonly #lastOfSubject = new Map<string, Promise<unknown>>()

  constructor(ports: StorePorts, comparer: Comparer) {
    this.#ports = ports
    this.#comparer = comparer
    this.reader = new LogReplica(ports, {
      topic: schemasTopic,
      service: 'the schema registry',
      emptyState: () => new RegistryState(),
      noop: noopRecord,
      busy
    })
  }

  async current(): Promise<RegistryState> {
    await this.#retry(() => this.reader.catchUp())
    return this.reader.state
  }

  /** True if the leader is currently reachable or if no leader is needed yet. */
  async isAvailable(): Promise<boolean> {
    try {
      await this.reader.catchUp()
      return true
    } catch (error) {
      if (error instanceof Unavailable) return false
      throw error
    }
  }

  /**
   * Looks up immutable data, such as the schema for an id. If there is no leader, the local copy is used so that
   * producers and consumers can keep working. A "not found" result requires an up-to-date copy.
   */
  async find<Value>(search: (state: RegistryState, isCurrent: boolean) => Value | Promise<Value>): Promise<Value> {
    if (await this.isAvailable()) return search(this.reader.state, true)
    const known = await Promise.resolve(this.reader.state)
      .then((state) => search(state, false))
      .catch(() => undefined)
    return known ?? search(await this.current(), true)
  }

  async change<Name extends ChangeName>(
    caller: Caller,
    name: Name,
    input: Change<Name>['input']
  ): Promise<ResultOf<Name>> {
    const change = { name, input }
    admit(caller, change)
    return this.#retry(() =>
      this.#send(caller, change).catch((error: unknown) => {
        throw changes[name].sets && isInDoubt(error) ? new Unavailable(error.message, { cause: error }) : error
      })
    )
  }

  /** Applies a change on this broker, which must be the leader. */
  async lead<Name extends ChangeName>(caller: Caller, change: Change<Name>): Promise<ResultOf<Name>> {
    admit(caller, change)
    const comparer = this.#comparer.forOneChange()
    const decide = (state: RegistryState) => this.#decide({ state, caller, comparer }, change)
    const { entries, result } = await (change.name === 'RegisterSchema'
      ? this.#prepareAndCommit(change.input.scope, decide)
      : this.#commit(decide))
    if (entries.length > 0) audit(caller, change, result)
    return result
  }

  /**
   * Evaluates the change once before queuing it for commit, so that slow schema checks do not delay other subjects.
   * `decide` must cache the results of those checks. Changes to the same subject run one at a time, because each new
   * version would invalidate the cached results of the other changes.
   */
  async #prepareAndCommit<Output>(subject: string, decide: Decide<Output>): Promise<Decision<Output>> {
    const { clock } = this.#ports
    const deadlineMs = clock.monotonicMs() + QUEUED_MS_MAX
    const previous = this.#lastOfSubject.get(subject)
    const own = Promise.allSettled([previous]).then(async () => {
      if (clock.monotonicMs() > deadlineMs) throw busy()
      await this.reader.catchUp()
      // Ignore a failure here, because the state can change during this first evaluation. The commit evaluates the
      // change again.
      await decide(this.reader.state).catch(() => undefined)
      return this.#commit(decide)
    })
    this.#lastOfSubject.set(subject, own)
    try {
      return await own
    } finally {
      if (this.#lastOfSubject.get(subject) === own) this.#lastOfSubject.delete(subject)
    }
  }

  #commit<Output>(decide: Decide<Output>): Promise<Decision<Output>> {
    return this.reader.commit(async (state) => {
      const result = await decide(state)
      // A request that changes nothing must not cause this registry to take over another registry's topic.
      if (result.entries.length === 0) return { records: [], result }
      await this.#ports.claim()
      return { records: [...idsToKeep(state), ...result.entries].flatMap((entry) => state.recordsOf(entry)), result }
    })
  }

  #retry<Value>(attempt: () => Promise<Value>): Promise<Value> {
    return retryUnavailable(this.#ports, attempt).catch((error: unknown) => {
      if (!(error instanceof Unavailable)) throw error
      if (error.cause instanceof HttpError) throw error.cause
      throw errors.noLeader(
        `Topic ${schemasTopic} is not available: ${error.message}. Try again, or run \`gregor doctor\`.`
      )
    })
  }

  async #send<Name extends ChangeName>(caller: Caller, change: Change<Name>): Promise<ResultOf<Name>> {
    const term = await this.reader.catchUp()
    if (term?.leader === this.#ports.nodeId) return this.lead(caller, change)
    if (term !== undefined) return forward(caller, term.leader, change)
    // Create the topic only if there are records to write.
    const { entries, result } = await this.#decide(
      { state: this.reader.state, caller, comparer: this.#comparer },
      change
    )
    if (entries.length === 0) return result
    await this.#ports.create()
    throw new Unavailable('it is being created')
  }

  async #decide<Name extends ChangeName>(
    setting: Setting,
    { name, input }: Change<Name>
  ): Promise<Decision<ResultOf<Name>>> {
    const { decide, sets } = changes[name]
    // Mode changes are still allowed. Otherwise nobody could free space in a registry that is both full and read-only.
    if (sets && name !== 'SetSchemaMode' && setting.state.bytes > this.#ports.bytesMax) {
      throw errors.tooLarge(
        'The schema registry is full. Delete schemas permanently, or raise gregor.memory.max.bytes.'
      )
    }
    const decision = await decide(setting, input)
    const why = decision.entries.length === 0 ? undefined : this.#ports.whyForbidden(name)
    if (why !== undefined) throw errors.notPermitted(why)
    return decision
  }
}
