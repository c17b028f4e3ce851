export interface StreamEnd {
  /** 'closed': either side ended it gracefully. 'refused': the peer rejected this node. 'broken': anything else. */
  readonly kind: 'closed' | 'refused' | 'broken'
  readonly message: string
}

/**
 * One end of a bidirectional message stream to a peer. Messages arrive in order, or the stream ends. The window is
 * bounded: after `send` returns false, wait for `onWritable`. The simulator has its own implementation.
 */
export interface PeerStream<Outgoing, Incoming> {
  /**
   * Queues a message of about `bytes` bytes, and returns false if the window is now full. The call is ignored after the
   * stream has ended. The caller must not change the message or its buffers afterwards, because they are encoded later
   * without a copy.
   */
  send(message: Outgoing, bytes?: number): boolean
  readonly writable: boolean
  close(): void
  /** Sets the handlers and delivers any messages received so far. `onEnd` is called exactly once, and last. */
  listen(handlers: {
    /** True if `onMessage` keeps no views into a message's `bytes` fields. Their memory can then be reused. */
    readonly copiesBytes?: boolean
    readonly onMessage: (message: Incoming) => void
    readonly onWritable?: () => void
    readonly onEnd: (end: StreamEnd) => void
  }): void
}

/** The node at the other end of an accepted stream; its cluster id and node id have been checked. */
export interface PeerIdentity {
  readonly nodeId: number
  readonly incarnationId: string
  /** The features that the peer supports. Undefined for earlier versions, which do not report them. */
  readonly features?: string | undefined
  /** The `directory.id` of the peer's metadata log. Undefined if the peer's software version does not send it. */
  readonly directoryId?: string | undefined
}
