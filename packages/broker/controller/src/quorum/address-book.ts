import { BrokerId } from '@gregor/base'
import type { MetadataImage, QuorumMember } from '@gregor/metadata'
import { ANY_NODE, type PeerAddress, type PeerConnection, PeerPool, type Peers } from '@gregor/rpc'

export interface AddressBookOptions {
  readonly nodeId: BrokerId
  readonly peers: Peers
  readonly image: MetadataImage
  /** `controller.quorum.voters` */
  readonly configured: readonly PeerAddress[]
  /** `controller.quorum.bootstrap.servers`. The ids of the nodes at these addresses are unknown at first. */
  readonly bootstrapServers: readonly { readonly host: string; readonly port: number }[]
}

/** The connections to the other quorum nodes. A node may have several known addresses, only one of which works. */
export class AddressBook {
  readonly #options: AddressBookOptions
  /** Connections to the bootstrap servers, whose node ids are unknown. */
  readonly bootstrapConnections: readonly PeerConnection[]
  readonly #pool: PeerPool
  /** The addresses that this node learned directly from other nodes rather than from the metadata. */
  readonly #learned = new Map<BrokerId, PeerAddress>()

  constructor(options: AddressBookOptions) {
    this.#options = options
    const { peers, bootstrapServers } = options
    this.#pool = new PeerPool(peers)
    this.bootstrapConnections = bootstrapServers.map((server) => peers.connect({ ...server, nodeId: ANY_NODE }))
  }

  /** All other nodes that may be quorum members or may know who the members are. */
  get contacts(): readonly BrokerId[] {
    const { nodeId, configured, image } = this.#options
    const configuredIds = configured.map((address) => BrokerId(address.nodeId))
    const ids = [...configuredIds, ...image.quorumMembers.keys(), ...this.#learned.keys()]
    return [...new Set(ids)].filter((id) => id !== nodeId)
  }

  learn(address: PeerAddress | QuorumMember): void {
    const { nodeId, host, port } = address
    if (nodeId !== this.#options.nodeId && host !== '' && port > 0) {
      this.#learned.set(BrokerId(nodeId), { nodeId, host, port })
    }
  }

  /** Returns the connection to a node at the address that last worked, or undefined if no address is known. */
  connection(id: BrokerId): PeerConnection | undefined {
    const present = this.#pool.get(id)
    const addresses = this.#addresses(id)
    if (present !== undefined && addresses.some((address) => same(address, present.address))) return present
    const [address] = addresses
    if (address !== undefined) return this.#pool.connect(address)
    this.#pool.disconnect(id)
    return undefined
  }

  /** Notes that the node was unreachable. If the node has another address, the next attempt uses that address. */
  failed(id: BrokerId): void {
    const present = this.#pool.get(id)
    const addresses = this.#addresses(id)
    if (present === undefined || addresses.length < 2) return
    const index = addresses.findIndex((address) => same(address, present.address))
    this.#pool.connect(addresses[(index + 1) % addresses.length]!)
  }

  close(): void {
    this.#pool.close()
    for (const connection of this.bootstrapConnections) connection.close()
  }

  /** Returns the possible addresses of a node, newest first. A broker reports its address with each registration. */
  #addresses(id: BrokerId): PeerAddress[] {
    const { configured, image } = this.#options
    const broker = image.brokers.get(id)
    const candidates = [
      broker && { nodeId: id, host: broker.rpcHost, port: broker.rpcPort },
      image.quorumMembers.get(id),
      this.#learned.get(id),
      configured.find(({ nodeId }) => nodeId === id)
    ]
    const found: PeerAddress[] = []
    for (const address of candidates) {
      if (address === undefined || address.host === '' || found.some((other) => same(other, address))) continue
      const { nodeId, host, port } = address
      found.push({ nodeId, host, port })
    }
    return found
  }
}

function same(one: PeerAddress, other: PeerAddress): boolean {
  return one.host === other.host && one.port === other.port
}
