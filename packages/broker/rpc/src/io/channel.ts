import { type Client, connectivityState } from '@grpc/grpc-js'

/**
 * A connection to one address that reconnects without backoff. After the connection is lost, the next request creates a
 * new grpc-js channel, which connects immediately. The built-in reconnect logic of grpc-js would fail every request
 * until its exponential backoff expired.
 */
export class Channel {
  readonly #create: () => Client
  #client: Client | undefined

  constructor(create: () => Client) {
    this.#create = create
  }

  client(): Client {
    this.#client ??= this.#create()
    return this.#client
  }

  /** Existing streams keep using `client`. New streams use a new connection. */
  discard(client: Client): void {
    if (this.#client === client) this.#client = undefined
    client.close()
  }

  /** Called when a deadline expires. A channel that is still connecting might otherwise wait minutes for a SYN-ACK. */
  discardUnlessReady(client: Client): void {
    if (this.#client !== client) return
    if (client.getChannel().getConnectivityState(false) !== connectivityState.READY) this.discard(client)
  }

  close(): void {
    if (this.#client !== undefined) this.discard(this.#client)
  }
}
