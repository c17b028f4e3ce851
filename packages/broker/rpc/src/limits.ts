export interface PeerLimits {
  /** Maximum message size in both directions. A larger message breaks the stream, so all nodes need the same value. */
  readonly messageBytesMax: number
  /** How many encoded bytes can be queued on one stream before `send` returns false. */
  readonly sendWindowBytes: number
  /** HTTP/2 flow control: bytes that a peer may have in flight to this node. */
  readonly receiveWindowBytes: number
  /** How long a new stream may wait for the peer to accept it. */
  readonly connectTimeoutMs: number
  /** A connection is probed after being idle for this long. */
  readonly keepaliveTimeMs: number
  /**
   * A connection is dropped if the probe gets no response for this long, as happens when the power fails or a cable is
   * cut. The timeout leaves a busy machine enough time to respond, because a broken connection is taken as a sign that
   * the peer has died.
   */
  readonly keepaliveTimeoutMs: number
  /** How long a graceful close waits for the other side to close too. */
  readonly closeTimeoutMs: number
  /** Maximum number of concurrent streams and calls per connection. The caller queues any beyond this limit. */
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
