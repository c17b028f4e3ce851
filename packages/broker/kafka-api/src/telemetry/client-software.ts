import type { ClientConnection } from '../requests/request-context.ts'

/** The name and version that a client library reports (KIP-511). */
export interface ClientSoftware {
  readonly name: string
  readonly version: string
}

const unknown: ClientSoftware = { name: 'unknown', version: 'unknown' }

/** The client software of each connection. An entry lives as long as its connection. */
export class ClientSoftwareNames {
  readonly #byConnection = new WeakMap<ClientConnection, ClientSoftware>()

  set(connection: ClientConnection, software: ClientSoftware): void {
    this.#byConnection.set(connection, software)
  }

  of(connection: ClientConnection): ClientSoftware {
    return this.#byConnection.get(connection) ?? unknown
  }
}
