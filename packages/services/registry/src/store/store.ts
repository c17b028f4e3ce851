import type { Caller } from '@gregor/http'
import { admit, type ResultOf, audit, type Change, type ChangeName, changes } from '../changes.ts'
import type { Comparer } from '../comparer.ts'
import type { Decision } from '../core/decision.ts'
import { errors } from '../core/errors.ts'
import type { RegistryState } from '../core/state.ts'
import type { Setting } from '../proposals.ts'
import { forward, isInDoubt } from './forwarding.ts'
import { retryUnavailable } from './retry-unavailable.ts'
import { type ReaderPorts, StoreReader } from './reader.ts'
import { Unavailable } from './schemas-log.ts'
import { StoreWriter } from './writer.ts'

export interface StorePorts extends ReaderPorts {
  readonly nodeId: number
  /** The registry rejects new entries once it uses more memory than this. */
  readonly bytesMax: number
  /** Returns the reason why this change is currently forbidden, or undefined if it is allowed. */
  readonly whyForbidden: (change: ChangeName) => string | undefined
}

/** Provides a consistent view on every broker: a read sees every change that was acknowledged before it started. */
export class Store {
  readonly reader: StoreReader
  readonly #ports: StorePorts
  readonly #comparer: Comparer
  readonly #writer: StoreWriter

  constructor(ports: StorePorts, comparer: Comparer) {
    this.#ports = ports
    this.#comparer = comparer
    this.reader = new StoreReader(ports)
    this.#writer = new StoreWriter(ports, this.reader)
  }

  async current(): Promise<RegistryState> {
    await retryUnavailable(this.#ports, () => this.reader.catchUp())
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
    return retryUnavailable(this.#ports, () =>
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
      ? this.#writer.prepareAndCommit(change.input.scope, decide)
      : this.#writer.commit(decide))
    if (entries.length > 0) audit(caller, change, result)
    return result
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
    await this.#ports.log.create()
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
