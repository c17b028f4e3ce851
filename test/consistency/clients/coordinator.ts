import { ErrorCode } from '@gregor/protocol'
import { FindCoordinatorApi } from '@gregor/protocol/messages/find-coordinator'
import type { Actor } from './actor.ts'

/** The key types of FindCoordinator. */
export const CoordinatorKind = { group: 0, transaction: 1 } as const
export type CoordinatorKind = (typeof CoordinatorKind)[keyof typeof CoordinatorKind]

/** A client's cached coordinator for a group or a transactional id. */
export class Coordinator {
  readonly #actor: Actor
  readonly #kind: CoordinatorKind
  readonly #key: string
  #node: number | undefined

  constructor(actor: Actor, kind: CoordinatorKind, key: string) {
    this.#actor = actor
    this.#kind = kind
    this.#key = key
  }

  /** Returns the cached coordinator or looks it up. Returns undefined if no coordinator is available. */
  async find(): Promise<number | undefined> {
    if (this.#node !== undefined) return this.#node
    const message = { key: this.#key, keyType: this.#kind }
    const { client } = this.#actor
    const response = await this.#actor.ask(client.anyBroker(), { api: FindCoordinatorApi, version: 3, message })
    if (response !== undefined) this.#actor.expect('FindCoordinator', response.errorCode, this.#key)
    if (response?.errorCode === ErrorCode.NONE) this.#node = response.nodeId
    return this.#node
  }

  /** Clears the cached coordinator, so that the next request looks it up again. */
  forget(): void {
    this.#node = undefined
  }
}
