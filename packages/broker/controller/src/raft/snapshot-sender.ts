import type { PeerStream, RaftBatch, SnapshotChunkMessage } from '@gregor/rpc'
import { snapshotChunks, type SnapshotMessage } from 'raft-ts'

/** The chunks are small enough that a heartbeat never waits long for the connection. */
export const CHUNK_BYTES_MAX = 1024 * 1024

export interface SnapshotSenderOptions {
  /** A dedicated stream for the snapshot, so that other messages are not queued behind it. */
  readonly stream: PeerStream<RaftBatch, RaftBatch>
  readonly message: SnapshotMessage
  /** Called once to report whether the member received the snapshot. Not called for an abandoned transfer. */
  readonly onEnd: (delivered: boolean) => void
}

/**
 * Sends one snapshot in chunks, as fast as the stream's window allows. The member responds with an empty batch once it
 * has all chunks. If the stream ends before that, the transfer has failed.
 */
export class SnapshotSender {
  readonly #options: SnapshotSenderOptions
  readonly #chunks: Iterator<SnapshotChunkMessage>
  #ended = false

  constructor(options: SnapshotSenderOptions) {
    this.#options = options
    this.#chunks = chunkMessages(options.message)
  }

  start(): void {
    this.#options.stream.listen({
      onMessage: () => this.#end(true),
      onWritable: () => this.#fill(),
      onEnd: () => this.#end(false)
    })
    this.#fill()
  }

  /** Stops without calling `onEnd`. */
  abandon(): void {
    this.#ended = true
    this.#options.stream.close()
  }

  #fill(): void {
    const { stream } = this.#options
    while (!this.#ended && stream.writable) {
      const next = this.#chunks.next()
      if (next.done === true) return
      stream.send([next.value], next.value.chunk.data.byteLength)
    }
  }

  #end(delivered: boolean): void {
    if (this.#ended) return
    this.abandon()
    this.#options.onEnd(delivered)
  }
}

function* chunkMessages(message: SnapshotMessage): Generator<SnapshotChunkMessage, void> {
  const { from, to, term } = message
  for (const chunk of snapshotChunks(message, CHUNK_BYTES_MAX)) yield { type: 'snapshotChunk', from, to, term, chunk }
}
