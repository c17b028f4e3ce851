import type { Api } from '@gregor/protocol'
import type { Address } from './address.ts'

/** The versions of an API that the caller supports; the newest that the broker also supports is used. */
export interface VersionRange {
  readonly min?: number
  readonly max?: number
}

/** A connection to one broker. Requests may overlap. */
export interface Connection {
  readonly address: Address
  /** The lowest and highest version that the broker supports, by API key. */
  readonly served: ReadonlyMap<number, { readonly min: number; readonly max: number }>
  /** The level of each finalized feature (KIP-584), such as metadata.version. */
  readonly features: Readonly<Record<string, number>>
  /** False when the connection has ended. */
  readonly open: boolean
  /**
   * Rejects with a KafkaError when the broker supports no such version, when the connection ends, or after the timeout.
   * `extraMs` is added to the timeout, for a request that the broker may delay.
   */
  request<Request, RequestInput, Response, ResponseInput>(
    api: Api<Request, RequestInput, Response, ResponseInput>,
    message: RequestInput,
    options?: VersionRange & { readonly extraMs?: number }
  ): Promise<Response>
  /** Sends a request without a response (Produce with acks=0). Resolves when the operating system has taken it. */
  send<Request, RequestInput, Response, ResponseInput>(
    api: Api<Request, RequestInput, Response, ResponseInput>,
    message: RequestInput,
    options?: VersionRange
  ): Promise<void>
  close(): void
}

/** Connects and requests the supported versions. Rejects with a KafkaError that names the address. */
export type Dial = (address: Address) => Promise<Connection>
