import type { Address, ClientContext } from '@gregor/client'

/** The context in which an operation runs, on the command line or inside a broker. It has no terminal. */
export interface Session extends ClientContext {
  /**
   * The time in the Date header of a node's admin server, in whole seconds, with the duration of the request. Undefined when there is
   * no answer or no such header.
   */
  readonly httpDate: (
    host: string,
    port: number,
    nodeId: number
  ) => Promise<{ dateMs: number; tookMs: number } | undefined>
  /** Reads a document of a node's admin server. Rejects when it cannot be reached. */
  readonly httpGet: (
    host: string,
    port: number,
    path: string,
    nodeId: number
  ) => Promise<{ readonly status: number; readonly text: string }>
  /**
   * Calls a route of an admin server that checks rights, with the certificate and the login of `--command-config`. Rejects with a
   * KafkaError when it cannot be reached. Undefined inside a broker, where `httpGet` is in the name of the caller.
   */
  readonly httpGetAsUser?: (
    address: Address,
    path: string
  ) => Promise<{ readonly status: number; readonly text: string }>
  /** The same for a route that changes something, and may take `answerMs` for it. */
  readonly httpPostAsUser?: (
    address: Address,
    path: string,
    answerMs: number
  ) => Promise<{ readonly status: number; readonly text: string }>
}
