import type { Api } from '@gregor/protocol'
import type { Address } from './address.ts'

/** The API versions that the caller supports. The request uses the newest version that the broker also supports. */
export interface VersionRange {
  readonly min?: number
  readonly max?: number
}

/** A connection to one broker. Several requests can be in flight at the same time. */
export interface Connection {
  readonly address: Address
  /** The lowest and highest version that the broker supports, by API key. */
  readonly served: ReadonlyMap<number, { readonly min: number; readonly max: number }>
  /** The level of each finalized feature (KIP-584), such as metadata.version. */
  readonly features: Readonly<Record<string, number>>
  readonly open: boolean
  /**
   * Rejects with a KafkaError if the broker supports no version in the range, the connection closes, or the request
   * times out. `extraMs` extends the timeout for a request that the broker may delay.
   */
  request<Request, RequestInput, Response, ResponseInput>(
    api: Api<Request, RequestInput, Response, ResponseInput>,
    message: RequestInput,
    options?: VersionRange & { readonly extraMs?: number }
  ): Promise<Response>
  /** Sends a request that has no response (Produce with acks=0). Resolves once it is written to the socket. */
  send<Request, RequestInput, Response, ResponseInput>(
    api: Api<Request, RequestInput, Response, ResponseInput>,
    message: RequestInput,
    options?: VersionRange
  ): Promise<void>
  close(): void
}

/**
 * Connects and negotiates API versions. Rejects with a KafkaError that includes the address. Aborting `signal` abandons
 * the attempt and releases its socket.
 */
export type Dial = (address: Address, signal?: AbortSignal) => Promise<Connection>
