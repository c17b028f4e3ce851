import { type Client, connectivityState } from '@grpc/grpc-js'

/**
 * A connection to one address without back-off: after it is lost, the next use creates a new grpc-js channel, which connects at
 * once. The reconnecting of grpc-js would fail every use until its exponential timer fires.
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

  /** After a deadline: a channel that has not connected may wait for minutes for an answer to its SYN. */
  discardUnlessReady(client: Client): void {
    if (this.#client !== client) return
    if (client.getChannel().getConnectivityState(false) !== connectivityState.READY) this.discard(client)
  }

  close(): void {
    if (this.#client !== undefined) this.discard(this.#client)
  }
}
