import { BrokerId, type Logger, type Scheduler } from '@gregor/base'
import type { PeerConnection, PeerHandlers, PeerIdentity, PeerServer } from '@gregor/rpc'
import type { NodeId, RaftMessage } from 'raft-ts'
import { createPeerRaftTransport } from '../raft/peer-raft-transport.ts'
import type { RaftTransport, RaftTransportHandlers } from '../raft/raft-transport.ts'
import type { AddressBook } from './address-book.ts'

type Accept = PeerHandlers['raft']

export interface MembersTransportOptions {
  readonly book: AddressBook
  readonly server: PeerServer
  readonly scheduler: Scheduler
  readonly logger: Logger
  /** Called when another member has opened a connection for sending messages. */
  readonly onGreeted: (member: PeerIdentity) => void
  /** Called before the first messages are sent over a new connection to a node. */
  readonly onConnected: (connection: PeerConnection) => void
}

interface MemberLink {
  /** Undefined if the other node has connected to this one but its address is unknown. */
  readonly connection: PeerConnection | undefined
  readonly transport: RaftTransport
  readonly accept: Accept
}

/**
 * Carries Raft messages between members. Members may join, move and leave. Each member has its own transport, which is
 * replaced when its connection changes.
 */
export class MembersTransport implements RaftTransport {
  readonly #options: MembersTransportOptions
  readonly #links = new Map<NodeId, MemberLink>()
  #handlers: RaftTransportHandlers | undefined
  #stopped = false

  /** Starts accepting streams from other members. Streams that arrive before `start` are closed gracefully. */
  constructor(options: MembersTransportOptions) {
    this.#options = options
    options.server.register({
      raft: (stream, peer) => {
        options.onGreeted(peer)
        const link = this.#handlers === undefined || this.#stopped ? undefined : this.#link(peer.nodeId)
        if (link !== undefined) return link.accept(stream, peer)
        stream.listen({ onMessage: () => {}, onEnd: () => {} })
        stream.close()
      }
    })
  }

  start(handlers: RaftTransportHandlers): void {
    this.#handlers = handlers
  }

  send(to: NodeId, messages: readonly RaftMessage[]): boolean {
    if (this.#stopped) return false
    return this.#link(to).transport.send(to, messages)
  }

  stop(): void {
    this.#stopped = true
    for (const { transport } of this.#links.values()) transport.stop()
  }

  #link(id: NodeId): MemberLink {
    const connection = this.#options.book.connection(BrokerId(id))
    const known = this.#links.get(id)
    if (known !== undefined && known.connection === connection) return known
    if (known !== undefined) this.#leave(id, known)
    const link = this.#createLink(id, connection)
    this.#links.set(id, link)
    if (connection !== undefined) this.#options.onConnected(connection)
    return link
  }

  /** Stops a member's transport, and reports any snapshot in progress as failed. */
  #leave(id: NodeId, { transport }: MemberLink): void {
    transport.stop()
    this.#options.scheduler.defer(() => {
      if (!this.#stopped) this.#handlers?.onSnapshotEnd(id, false)
    })
  }

  #createLink(id: NodeId, connection: PeerConnection | undefined): MemberLink {
    const { server, scheduler, logger, book } = this.#options
    const handlers = this.#handlers!
    let accept: Accept | undefined
    const register: PeerServer['register'] = ({ raft }) => {
      accept = raft
    }
    const transport = createPeerRaftTransport({
      connections: connection === undefined ? new Map() : new Map([[id, connection]]),
      server: { register, listen: () => server.listen(), close: () => server.close() },
      scheduler,
      logger
    })
    transport.start({
      ...handlers,
      onPeerLost: (peer) => {
        book.failed(BrokerId(peer))
        handlers.onPeerLost(peer)
      }
    })
    return { connection, transport, accept: accept! }
  }
}
