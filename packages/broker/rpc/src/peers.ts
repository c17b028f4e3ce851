import type {
  BrokerMessage,
  BrokerMessageInput,
  CallRequest,
  CallRequestInput,
  CallResponse,
  CallResponseInput,
  ControllerMessage,
  ControllerMessageInput,
  PingResponse
} from './generated/controller.ts'
import type { RelayRequest, RelayRequestInput, RelayResponse, RelayResponseInput } from './generated/relay.ts'
import type {
  FollowerMessage,
  FollowerMessageInput,
  LeaderMessage,
  LeaderMessageInput
} from './generated/replication.ts'
import type { PeerIdentity, PeerStream } from './peer-stream.ts'
import type { RaftMessage, SnapshotChunk, SnapshotMessage } from 'raft-ts'

/** A chunk of a snapshot, with the sender, receiver and term of the snapshot message. */
export interface SnapshotChunkMessage {
  readonly type: 'snapshotChunk'
  readonly from: number
  readonly to: number
  readonly term: number
  readonly chunk: SnapshotChunk
}

/** Messages between members of the quorum. Snapshots can have any size and are therefore sent in chunks. */
export type RaftWireMessage = Exclude<RaftMessage, SnapshotMessage> | SnapshotChunkMessage

/** Messages that are sent together in one direction of a Raft stream. */
export type RaftBatch = readonly RaftWireMessage[]

export interface LocalIdentity {
  readonly nodeId: number
  /** A UUID that is generated each time the process starts. */
  readonly incarnationId: string
  /** Returns the cluster id, or '' while it is unknown. Nodes with different ids reject each other. */
  readonly clusterId: () => string
  /** The features that this version supports, as text. Peers reject a node that announces too few. */
  readonly features: string
  /** The `directory.id` that identifies this process as a member of the quorum. */
  readonly directoryId?: string
  readonly rack?: string | undefined
}

export interface PeerAddress {
  readonly nodeId: number
  readonly host: string
  readonly port: number
}

/**
 * A connection to one remote node. It connects on first use. If the connection is lost, the next stream or call
 * reconnects. There is no backoff, so callers must limit their own retry rate.
 */
export interface PeerConnection {
  readonly address: PeerAddress
  /** Set `large` for a snapshot, which must not delay other messages. */
  raft(options?: { readonly large: boolean }): PeerStream<RaftBatch, RaftBatch>
  /** Opens a broker's session with the active controller. */
  session(): PeerStream<BrokerMessageInput, ControllerMessage>
  /** Opens the stream for replicating partitions from this peer. One stream carries all of those partitions. */
  follow(): PeerStream<FollowerMessageInput, LeaderMessage>
  /** Opens a stream that relays the requests of an HTTP client. */
  relay(): PeerStream<RelayRequestInput, RelayResponse>
  /** Rejects with a PeerError. If the error is 'deadline' or 'broken', the request may still have taken effect. */
  call(request: CallRequestInput, options: { readonly deadlineMs: number }): Promise<CallResponse>
  /**
   * Checks that the peer is alive and returns its incarnation id. Uses a new connection, because the existing ones may
   * be broken.
   */
  ping(options: { readonly deadlineMs: number }): Promise<PingResponse>
  /** Ends the connection's streams gracefully and rejects its pending calls. */
  close(): void
}

/** Creates connections. Production code uses `createPeers` in `io/`. The simulator has its own implementation. */
export interface Peers {
  connect(address: PeerAddress): PeerConnection
}

/** A handler receives its stream before any message arrives. It must call `listen` on the stream synchronously. */
export interface PeerHandlers {
  readonly raft: (stream: PeerStream<RaftBatch, RaftBatch>, peer: PeerIdentity) => void
  readonly session: (stream: PeerStream<ControllerMessageInput, BrokerMessage>, peer: PeerIdentity) => void
  readonly follow: (stream: PeerStream<LeaderMessageInput, FollowerMessage>, peer: PeerIdentity) => void
  /** This handler may delay calling `listen` until its code has been loaded. */
  readonly relay: (stream: PeerStream<RelayResponseInput, RelayRequest>, peer: PeerIdentity) => void
  /** Report expected failures in the response. A thrown error is logged, and the caller gets a 'broken' PeerError. */
  readonly call: (request: CallRequest, peer: PeerIdentity) => Promise<CallResponseInput>
}

export interface PeerServer {
  /** Each handler can be registered only once. Until a handler is registered, calls to it are rejected. */
  register(handlers: Partial<PeerHandlers>): void
  /** Starts listening, and resolves with the port. Rejects if the address is in use or does not belong to this host. */
  listen(): Promise<{ readonly host: string; readonly port: number }>
  /** Stops accepting connections, ends streams gracefully and lets calls finish. Forces a close after a timeout. */
  close(): Promise<void>
}

export type PeerErrorKind = 'refused' | 'broken' | 'deadline'

export class PeerError extends Error {
  override readonly name = 'PeerError'
  readonly kind: PeerErrorKind

  constructor(kind: PeerErrorKind, message: string, options?: ErrorOptions) {
    super(message, options)
    this.kind = kind
  }
}
