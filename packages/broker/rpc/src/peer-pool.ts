import type { PeerAddress, PeerConnection, Peers } from './peers.ts'

/** Keeps one connection to each node. A connection is replaced when its node moves to another address. */
export class PeerPool {
  readonly #peers: Peers
  readonly #connections = new Map<number, PeerConnection>()

  constructor(peers: Peers) {
    this.#peers = peers
  }

  /** Returns the current connection to a node, regardless of its address, or undefined if there is none. */
  get(nodeId: number): PeerConnection | undefined {
    return this.#connections.get(nodeId)
  }

  connect(address: PeerAddress): PeerConnection {
    const { nodeId, host, port } = address
    const present = this.#connections.get(nodeId)
    if (present?.address.host === host && present.address.port === port) return present
    present?.close()
    const connection = this.#peers.connect({ nodeId, host, port })
    this.#connections.set(nodeId, connection)
    return connection
  }

  disconnect(nodeId: number): void {
    this.#connections.get(nodeId)?.close()
    this.#connections.delete(nodeId)
  }

  close(): void {
    for (const connection of this.#connections.values()) connection.close()
    this.#connections.clear()
  }
}
