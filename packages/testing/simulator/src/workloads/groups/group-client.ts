import { ErrorCode } from '@gregor/protocol'
import { FindCoordinatorApi } from '@gregor/protocol/messages/find-coordinator'
import type { ClientWorld } from '../../types.ts'
import { Client, type RequestOptions } from '../client/client.ts'
import { COORDINATOR_LOST } from '../client/coordinator-link.ts'
import { checkCode } from '../history/codes.ts'

export class GroupClient {
  readonly client: Client
  readonly groupId: string
  readonly #findVersion: number
  #coordinator: number | undefined
  /** Incremented when the process dies, so that responses to its earlier requests are ignored. */
  #life = 0

  constructor(world: ClientWorld, options: { readonly name: string; readonly groupId: string }) {
    this.client = new Client(world, { name: options.name, topics: [] })
    this.groupId = options.groupId
    this.#findVersion = 1 + world.random.int(6)
  }

  get coordinator(): number | undefined {
    return this.#coordinator
  }

  /** Simulates a crash by discarding all in-flight operations. */
  die(): void {
    this.#life++
    this.#coordinator = undefined
    this.client.close()
  }

  after(delayMs: number, then: () => void): void {
    const life = this.#life
    this.client.world.scheduler.after(delayMs, () => life === this.#life && then())
  }

  pause(then: () => void): void {
    this.after(20 + this.client.world.random.int(181), then)
  }

  find(then: () => void): void {
    const { groupId } = this
    const keys = this.#findVersion >= 4 ? { coordinatorKeys: [groupId] } : { key: groupId }
    const options = { api: FindCoordinatorApi, version: this.#findVersion, message: { ...keys, keyType: 0 } }
    const life = this.#life
    this.client.request(this.client.anyBroker(), options, (response) => {
      if (life !== this.#life) return
      const found = response === undefined ? undefined : (response.coordinators[0] ?? response)
      if (found !== undefined) checkCode('FindCoordinator', found.errorCode, this.client.name)
      if (found?.errorCode !== ErrorCode.NONE) return this.pause(() => this.find(then))
      this.#coordinator = found.nodeId
      then()
    })
  }

  /** Sends a request to the coordinator, which must already be known. */
  ask<Request, RequestInput, Response, ResponseInput>(
    options: RequestOptions<Request, RequestInput, Response, ResponseInput>,
    done: (response: Response | undefined) => void
  ): void {
    const life = this.#life
    this.client.request(this.#coordinator!, options, (response) => {
      if (life === this.#life) done(response)
    })
  }

  /** Whether the coordinator must be rediscovered. `errorCode` is undefined if there was no response. */
  isLost(errorCode: number | undefined): boolean {
    return errorCode === undefined || COORDINATOR_LOST.has(errorCode)
  }
}
