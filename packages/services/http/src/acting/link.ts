export interface Client {
  readonly principal: string
  readonly remoteAddress: string
  readonly remotePort: number
  /** The Kafka listener whose security settings were used to accept the client. */
  readonly listener: string
  readonly clientId: string
  /** Set if the client is a job's process. */
  readonly jobResources?: readonly string[]
}

/** A Kafka protocol connection without a socket. Its frames have no size prefix. */
export interface Link {
  send(frame: Buffer): void
  close(): void
}

/** These handlers are never called synchronously while the link is being opened. */
export interface LinkHandlers {
  readonly onFrame: (frame: Buffer) => void
  readonly onEnd: (why: string) => void
}

const SIZE_BYTES = 4

/** Copies an encoded request or response into a new buffer, without the size prefix. */
export function frameOf(chunks: readonly Buffer[]): Buffer {
  return Buffer.concat(chunks).subarray(SIZE_BYTES)
}
