import { ErrorCode } from '@gregor/protocol'
import type { RequestOptions } from './client.ts'
import type { ClientProcess, CoordinatorKind } from './client-process.ts'

/** Error codes that require the client to rediscover the coordinator. */
export const COORDINATOR_LOST: ReadonlySet<number> = new Set([
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
])

export class CoordinatorLink {
  readonly #process: ClientProcess
  readonly #kind: CoordinatorKind
  readonly #key: string
  #nodeId: number | undefined

  constructor(process: ClientProcess, options: { readonly kind: CoordinatorKind; readonly key: string }) {
    this.#process = process
    this.#kind = options.kind
    this.#key = options.key
  }

  async node(): Promise<number> {
    return (this.#nodeId ??= await this.#process.findCoordinator(this.#kind, this.#key))
  }

  /** Sends one request to the coordinator. If there is no response, the next request rediscovers the coordinator. */
  async ask<Request, RequestInput, Response, ResponseInput>(
    options: RequestOptions<Request, RequestInput, Response, ResponseInput>
  ): Promise<Response | undefined> {
    const response = await this.#process.ask(await this.node(), options)
    if (response === undefined) this.#nodeId = undefined
    return response
  }

  /** Whether the coordinator must be rediscovered. `errorCode` is undefined if there was no response. */
  isLost(errorCode: number | undefined): boolean {
    const lost = errorCode === undefined || COORDINATOR_LOST.has(errorCode)
    if (lost) this.#nodeId = undefined
    return lost
  }
}
