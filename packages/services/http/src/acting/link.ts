/** In whose name requests are made. */
export interface Client {
  readonly principal: string
  readonly remoteAddress: string
  readonly remotePort: number
  /** The Kafka listener whose rules have admitted it. */
  readonly listener: string
  readonly clientId: string
}

/** A connection of Kafka's protocol without a socket. Its frames have no size before them. */
export interface Link {
  send(frame: Buffer): void
  close(): void
}

/** They are never called while the link is being opened. */
export interface LinkHandlers {
  readonly onFrame: (frame: Buffer) => void
  readonly onEnd: (why: string) => void
}

const SIZE_BYTES = 4

/** The frame of an encoded request or response, in memory of its own. */
export function frameOf(chunks: readonly Buffer[]): Buffer {
  return Buffer.concat(chunks).subarray(SIZE_BYTES)
}
