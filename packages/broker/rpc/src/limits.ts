export interface PeerLimits {
  /**
   * The maximum message size in both directions. All nodes must use the same value, because a message that exceeds the
   * limit breaks the stream.
   */
  readonly messageBytesMax: number
  /** How many encoded bytes can be queued on one stream before `send` returns false. */
  readonly sendWindowBytes: number
  /** The HTTP/2 flow control window: how many bytes a peer may have in flight to this node. */
  readonly receiveWindowBytes: number
  /** How long a new stream may wait for the peer to accept it. */
  readonly connectTimeoutMs: number
  /** A connection is probed after it has been idle for this long. */
  readonly keepaliveTimeMs: number
  /**
   * A connection is dropped if a probe gets no response for this long, for example because the peer lost power or a
   * cable was cut. A broken connection is treated as a sign that the peer has died, so the timeout must give a busy
   * machine enough time to respond.
   */
  readonly keepaliveTimeoutMs: number
  /** How long a graceful close waits for the other side to close too. */
  readonly closeTimeoutMs: number
  /** The maximum number of concurrent streams and calls per connection. The caller queues any additional ones. */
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
