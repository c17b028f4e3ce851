/** The limits for messages and connections between two nodes. */
export interface PeerLimits {
  /** The largest message in both directions; a peer breaks the stream on a larger one. It must be the same on all nodes. */
  readonly messageBytesMax: number
  /** Encoded bytes that may wait on one stream before `send` returns false. */
  readonly sendWindowBytes: number
  /** HTTP/2 flow control: bytes that a peer may have in flight to this node. */
  readonly receiveWindowBytes: number
  /** How long a new stream may wait for the peer to accept it. */
  readonly connectTimeoutMs: number
  /** A connection is probed after this time of silence … */
  readonly keepaliveTimeMs: number
  /**
   * … and given up when the probe is unanswered for this time, as after a power failure or with a cut cable. Because a broken
   * connection is taken for the end of a process, this is longer than a busy machine needs to answer.
   */
  readonly keepaliveTimeoutMs: number
  /** How long a side that closes gracefully waits for the other. */
  readonly closeTimeoutMs: number
  /** Streams and calls that one connection may have open at a time; further ones wait at the caller. */
  readonly streamsPerConnectionMax: number
}

const MEBIBYTE = 1024 * 1024

export const defaultPeerLimits: PeerLimits = {
  messageBytesMax: 64 * MEBIBYTE,
  sendWindowBytes: 8 * MEBIBYTE,
  receiveWindowBytes: 8 * MEBIBYTE,
  connectTimeoutMs: 2_000,
  keepaliveTimeMs: 4_000,
  keepaliveTimeoutMs: 10_000,
  closeTimeoutMs: 1_000,
  streamsPerConnectionMax: 1_000
}
