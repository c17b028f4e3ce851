import type { NodeId, RaftMessage } from 'raft-ts'

export interface RaftTransportHandlers {
  readonly onMessages: (messages: readonly RaftMessage[]) => void
  /** The connection to the member broke: its process is probably dead. */
  readonly onPeerLost: (peer: NodeId) => void
  /**
   * The last snapshot that `send` accepted for this member has arrived (`delivered`), or will not arrive. Never called within
   * `send`.
   */
  readonly onSnapshotEnd: (peer: NodeId, delivered: boolean) => void
}

/** Sends messages between the members of the quorum. Messages may be lost, and arrive in order. */
export interface RaftTransport {
  start(handlers: RaftTransportHandlers): void
  /** False = not sent: no connection, or its window is full. A snapshot takes longer, and `onSnapshotEnd` reports its end. */
  send(to: NodeId, messages: readonly RaftMessage[]): boolean
  stop(): void
}
