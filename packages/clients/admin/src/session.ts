import type { Address, ClientContext } from '@gregor/client'

/** What a command needs besides its options. */
export interface Session extends ClientContext {
  /** Writes bytes to the output at once. Resolves when there is room for more, or the command is stopped. */
  readonly print: (bytes: Uint8Array) => Promise<void>
  /** Shows the number of records done, and of how many if that is known. It is cheap and may be called often. */
  readonly progress: (done: number, total?: number) => void
  /** Shows the state of something that goes on without this command: in a terminal, one line that the next replaces. */
  readonly status: (line: string) => void
  /** The lines of standard input as bytes, grouped by how they arrive. Throws a LongLineError when a line is too long. */
  readonly lines: (bytesMax: number) => AsyncIterable<readonly Buffer[]>
  /** A line that nobody else should see: typed after `prompt`, or from standard input. '' = there is none. */
  readonly secret: (prompt: string) => Promise<string>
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
  /** Whether the output is a terminal. */
  readonly terminal: boolean
}
