import type { NodeId, RaftMessage } from 'raft-ts'

export interface RaftTransportHandlers {
  readonly onMessages: (messages: readonly RaftMessage[]) => void
  /** Called when the connection to the member breaks, which means that its process is probably dead. */
  readonly onPeerLost: (peer: NodeId) => void
  /** Called when the most recently accepted snapshot transfer to a member ends. Never called from within `send`. */
  readonly onSnapshotEnd: (peer: NodeId, delivered: boolean) => void
}

/** Sends messages between quorum members. Messages may be lost but are never reordered. */
export interface RaftTransport {
  start(handlers: RaftTransportHandlers): void
  /**
   * Returns false if nothing was sent because there is no connection or the window is full. Snapshots are sent in the
   * background, and `onSnapshotEnd` reports the result.
   */
  send(to: NodeId, messages: readonly RaftMessage[]): boolean
  stop(): void
}
