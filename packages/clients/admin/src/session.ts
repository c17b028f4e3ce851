import type { Address, ClientContext } from '@gregor/client'
import type { SendCall } from './call.ts'

/** The admin port of a node. The CLI identifies the node by its address, whereas a broker uses the node id. */
export type AdminServer = Address & { readonly id: number }

export interface AdminRequest {
  /** Default: GET. */
  readonly method?: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE'
  readonly url: string
  readonly headers?: Readonly<Record<string, string>>
  readonly body?: string | undefined
  /** Whether the route checks permissions. If so, the request must include the caller's certificate and credentials. */
  readonly needsLogin?: boolean
  readonly timeoutMs?: number | undefined
}

export interface AdminResponse {
  readonly status: number
  readonly text: string
  readonly date?: string | undefined
}

/** The context in which an operation runs, either in the CLI or inside a broker. It does not provide a terminal. */
export interface Session extends ClientContext {
  /** Sends one request to the admin port of a node. Rejects with a KafkaError if there is no response. */
  readonly http: (server: AdminServer, request: AdminRequest) => Promise<AdminResponse>
  /** Makes a call to a node on behalf of the session's user. Undefined on the command line. */
  readonly call?: SendCall
  /** The admin port that the user chose. By default, operations try the brokers in turn. */
  readonly adminAddress?: Address | undefined
  /** The id of the broker in which the session runs. Undefined on the command line. */
  readonly nodeId?: number
  /** The decompressed size up to which that broker reads a batch. Undefined on the command line. */
  readonly batchBytesMax?: number
  /**
   * Adds details to the audit log. These are details that the Kafka request does not contain, such as an old value.
   * This function is set only inside a broker.
   */
  readonly audit?: (change: {
    readonly operation: string
    readonly resource: string
    readonly details?: string
  }) => void
}
