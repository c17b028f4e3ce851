import { type Client, connectivityState } from '@grpc/grpc-js'

/**
 * A connection to one address, without backoff. After the connection is lost, the next use creates a new grpc-js
 * channel, which connects immediately. The built-in reconnect logic of grpc-js would fail every use until its
 * exponential backoff expires.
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

  /** Existing streams on `client` continue; new ones use a new connection. */
  discard(client: Client): void {
    if (this.#client === client) this.#client = undefined
    client.close()
  }

  /** Called after a deadline, because an unconnected channel may wait minutes for a response to its SYN. */
  discardUnlessReady(client: Client): void {
    if (this.#client !== client) return
    if (client.getChannel().getConnectivityState(false) !== connectivityState.READY) this.discard(client)
  }

  close(): void {
    if (this.#client !== undefined) this.discard(this.#client)
  }
}
