import { addressText } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { KafkaError } from './errors.ts'
import type { ClientContext } from './context.ts'
import type { Connection } from './connection.ts'

export const RETRY_PAUSE_MS = 250
/** How long the coordinator may be unavailable. */
export const COORDINATOR_PATIENCE_MS = 30_000
/** Shorter interruptions are not reported. */
const QUIET_MS = 1000

/** The API that a member needs, and what is said of a broker without it. */
interface Need {
  readonly apiKey: number
  readonly lack: string
}

type LinkSession = Pick<ClientContext, 'cluster' | 'clock' | 'pause' | 'remark'>

/** The way from a member to the coordinator of its group, wherever that is at present. */
export class CoordinatorLink {
  readonly #session: LinkSession
  readonly #group: string
  readonly #need: Need
  #connection: Connection | undefined
  #trouble: { readonly sinceMs: number; told: boolean } | undefined

  constructor(session: LinkSession, group: string, need: Need) {
    this.#session = session
    this.#group = group
    this.#need = need
  }

  async connection(): Promise<Connection> {
    if (this.#connection?.open === true) return this.#connection
    const { cluster, pause } = this.#session
    const connection = await cluster.coordinator(this.#group, pause)
    if (!connection.served.has(this.#need.apiKey))
      throw new KafkaError(`${addressText(connection.address)} ${this.#need.lack}`, {
        code: ErrorCode.UNSUPPORTED_VERSION
      })
    return (this.#connection = connection)
  }

  /** The next request looks the coordinator up again. */
  forget(): void {
    this.#connection = undefined
  }

  answered(): void {
    this.#trouble = undefined
  }

  /** The coordinator is unavailable or not ready. Tells the user once, and throws when it has lasted too long. */
  failed(why: string, { waitsForEver }: { readonly waitsForEver: boolean }): void {
    const nowMs = this.#session.clock.monotonicMs()
    this.forget()
    this.#trouble ??= { sinceMs: nowMs, told: false }
    const lastedMs = nowMs - this.#trouble.sinceMs
    if (lastedMs > COORDINATOR_PATIENCE_MS && !waitsForEver)
      throw new KafkaError(`group ${this.#group} has no available coordinator: ${why}`)
    if (lastedMs > QUIET_MS && !this.#trouble.told) {
      this.#trouble.told = true
      this.#session.remark(`group ${this.#group}: the coordinator does not answer (${why}); retrying`)
    }
  }
}

/** Whether the coordinator no longer counts the member to its group. */
export const isRemoved = (errorCode: number): boolean =>
  errorCode === ErrorCode.UNKNOWN_MEMBER_ID ||
  errorCode === ErrorCode.FENCED_MEMBER_EPOCH ||
  errorCode === ErrorCode.GROUP_ID_NOT_FOUND
