import type { RaftBatch } from '@gregor/rpc'
import { type RaftMessage, SnapshotAssembler } from 'raft-ts'

/** This is far larger than any metadata snapshot. An incomplete snapshot uses memory only for the bytes received. */
const SNAPSHOT_BYTES_MAX = 2 * 1024 ** 3

export interface Received {
  readonly messages: readonly RaftMessage[]
  /** The state of the snapshot transfer. If it is 'complete', the sender is waiting for a confirmation. */
  readonly snapshot: 'none' | 'underWay' | 'complete' | 'failed'
}

/** Reassembles the messages of one stream. An incomplete snapshot is discarded when the stream closes. */
export class RaftReceiver {
  readonly #assembler: SnapshotAssembler

  constructor(options: { readonly snapshotBytesMax: number } = { snapshotBytesMax: SNAPSHOT_BYTES_MAX }) {
    this.#assembler = new SnapshotAssembler(options)
  }

  receive(batch: RaftBatch): Received {
    const messages: RaftMessage[] = []
    let snapshot: Received['snapshot'] = 'none'
    for (const message of batch) {
      if (message.type !== 'snapshotChunk') {
        messages.push(message)
        continue
      }
      const whole = this.#assembler.add(message.chunk)
      if (whole !== undefined) messages.push(whole)
      snapshot = whole !== undefined ? 'complete' : this.#assembler.isUnderWay(message.from) ? 'underWay' : 'failed'
    }
    return { messages, snapshot }
  }
}
