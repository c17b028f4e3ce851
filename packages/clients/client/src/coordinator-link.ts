import { addressText } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { KafkaError } from './errors.ts'
import type { ClientContext } from './context.ts'
import type { Connection } from './connection.ts'

export const HEARTBEAT_BACKOFF_MS = 250
/** How long to wait for an unavailable coordinator. */
const COORDINATOR_TIMEOUT_MS = 30_000
/** Outages shorter than this are not reported. */
const QUIET_MS = 1000

/** The API that a member requires, and the error text for a broker that does not support it. */
interface RequiredApi {
  readonly apiKey: number
  readonly unsupported: string
}

type LinkSession = Pick<ClientContext, 'cluster' | 'clock' | 'pause' | 'remark'>

/** A member's connection to its group coordinator. Reconnects when the coordinator moves. */
export class CoordinatorLink {
  readonly #session: LinkSession
  readonly #group: string
  readonly #requiredApi: RequiredApi
  #connection: Connection | undefined
  #outage: { readonly sinceMs: number; isReported: boolean } | undefined

  constructor(session: LinkSession, group: string, requiredApi: RequiredApi) {
    this.#session = session
    this.#group = group
    this.#requiredApi = requiredApi
  }

  async connection(): Promise<Connection> {
    if (this.#connection?.open === true) return this.#connection
    const { cluster, pause } = this.#session
    const connection = await cluster.coordinator(this.#group, pause)
    if (!connection.served.has(this.#requiredApi.apiKey))
      throw new KafkaError(`${addressText(connection.address)} ${this.#requiredApi.unsupported}`, {
        code: ErrorCode.UNSUPPORTED_VERSION
      })
    return (this.#connection = connection)
  }

  forget(): void {
    this.#connection = undefined
  }

  succeeded(): void {
    this.#outage = undefined
  }

  /** Marks the coordinator as unavailable. A long outage is reported once. Throws when the timeout expires. */
  failed(why: string, { waitsForever }: { readonly waitsForever: boolean }): void {
    const nowMs = this.#session.clock.monotonicMs()
    this.forget()
    this.#outage ??= { sinceMs: nowMs, isReported: false }
    const lastedMs = nowMs - this.#outage.sinceMs
    if (lastedMs > COORDINATOR_TIMEOUT_MS && !waitsForever)
      throw new KafkaError(`group ${this.#group} has no available coordinator: ${why}`)
    if (lastedMs > QUIET_MS && !this.#outage.isReported) {
      this.#outage.isReported = true
      this.#session.remark(`group ${this.#group}: the coordinator is not responding (${why}); retrying`)
    }
  }
}

export const isRemoved = (errorCode: number): boolean =>
  errorCode === ErrorCode.UNKNOWN_MEMBER_ID ||
  errorCode === ErrorCode.FENCED_MEMBER_EPOCH ||
  errorCode === ErrorCode.GROUP_ID_NOT_FOUND
