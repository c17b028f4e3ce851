export interface StreamEnd {
  /** 'closed': either side ended it gracefully. 'refused': the peer rejected this node. 'broken': anything else. */
  readonly kind: 'closed' | 'refused' | 'broken'
  readonly message: string
}

/**
 * One end of a bidirectional message stream to a peer. Messages are delivered in order. If that is not possible, the
 * stream ends. The send window is bounded, so wait for `onWritable` after `send` returns false. The simulator has its
 * own implementation.
 */
export interface PeerStream<Outgoing, Incoming> {
  /**
   * Queues a message of about `bytes` bytes. Returns false if the window is now full. Does nothing if the stream has
   * ended. The caller must not modify the message or its buffers afterwards, because they are encoded later and are not
   * copied.
   */
  send(message: Outgoing, bytes?: number): boolean
  readonly writable: boolean
  close(): void
  /** Sets the handlers and delivers any messages received so far. `onEnd` is called exactly once, at the very end. */
  listen(handlers: {
    /** True if `onMessage` does not keep views of a message's `bytes` fields, so their memory can be reused. */
    readonly copiesBytes?: boolean
    readonly onMessage: (message: Incoming) => void
    readonly onWritable?: () => void
    readonly onEnd: (end: StreamEnd) => void
  }): void
}

/** The node at the other end of an accepted stream. Its cluster id and node id have already been checked. */
export interface PeerIdentity {
  readonly nodeId: number
  readonly incarnationId: string
  /** The features that the peer supports. Undefined if a node calls its own controller. */
  readonly features?: string | undefined
  /** The `directory.id` of the peer's metadata log. Undefined if the caller is a tool, and not a running node. */
  readonly directoryId?: string | undefined
  /** The peer's `broker.rack`. The metadata has no rack for a node that is only a controller. */
  readonly rack?: string | undefined
}
