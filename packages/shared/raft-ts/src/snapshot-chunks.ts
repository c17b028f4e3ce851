import type { SnapshotMessage } from './message.ts'
import type { NodeId } from './types.ts'

/** A chunk of a snapshot message, for transports that cannot carry an entire snapshot in one message. */
export interface SnapshotChunk {
  /** The snapshot message without the snapshot data. Every chunk carries the same message. */
  readonly message: SnapshotMessage
  /** The position of `data` within the snapshot. */
  readonly offset: number
  /** Total size of the snapshot in bytes. */
  readonly size: number
  readonly data: Uint8Array
}

const noData = new Uint8Array(0)

/** Splits a snapshot message into chunks of at most `chunkBytesMax`, without copying. Yields at least one chunk. */
export function* snapshotChunks(message: SnapshotMessage, chunkBytesMax: number): Generator<SnapshotChunk, void> {
  const { data } = message.snapshot
  const hollow: SnapshotMessage = { ...message, snapshot: { ...message.snapshot, data: noData } }
  let offset = 0
  do {
    const end = Math.min(offset + chunkBytesMax, data.byteLength)
    yield { message: hollow, offset, size: data.byteLength, data: data.subarray(offset, end) }
    offset = end
  } while (offset < data.byteLength)
}

interface Assembly {
  readonly message: SnapshotMessage
  readonly size: number
  readonly parts: Uint8Array[]
  received: number
}

/**
 * Reassembles snapshot messages. The chunks of a message must arrive in order. The attempt is aborted if a chunk is out
 * of order or the sender starts over. The leader will then send another snapshot.
 */
export class SnapshotAssembler {
  private readonly assemblies = new Map<NodeId, Assembly>()
  private readonly snapshotBytesMax: number

  /** Snapshots larger than `snapshotBytesMax` are discarded. */
  constructor(options: { readonly snapshotBytesMax: number }) {
    this.snapshotBytesMax = options.snapshotBytesMax
  }

  /** Returns the message once its last chunk has arrived. */
  add(chunk: SnapshotChunk): SnapshotMessage | undefined {
    const { from } = chunk.message
    if (chunk.offset === 0) this.begin(chunk)
    const assembly = this.assemblies.get(from)
    if (assembly === undefined) return undefined
    if (!continues(assembly, chunk)) {
      this.assemblies.delete(from)
      return undefined
    }
    assembly.parts.push(chunk.data)
    assembly.received += chunk.data.byteLength
    if (assembly.received < assembly.size) return undefined
    this.assemblies.delete(from)
    return whole(assembly)
  }

  /** Whether more chunks are expected from the sender `from`. Returns false if `add` has aborted the attempt. */
  isUnderWay(from: NodeId): boolean {
    return this.assemblies.has(from)
  }

  private begin({ message, size }: SnapshotChunk): void {
    this.assemblies.delete(message.from)
    if (size <= this.snapshotBytesMax) this.assemblies.set(message.from, { message, size, parts: [], received: 0 })
  }
}

function continues({ message, size, received }: Assembly, chunk: SnapshotChunk): boolean {
  const { term, snapshot } = chunk.message
  return (
    term === message.term &&
    snapshot.index === message.snapshot.index &&
    chunk.offset === received &&
    chunk.size === size &&
    // Reject empty chunks. They make no progress, so the size limit would never stop an endless series of them.
    (chunk.data.byteLength > 0 || size === 0) &&
    received + chunk.data.byteLength <= size
  )
}

function whole({ message, parts, size }: Assembly): SnapshotMessage {
  const data = new Uint8Array(size)
  let offset = 0
  for (const part of parts) {
    data.set(part, offset)
    offset += part.byteLength
  }
  return { ...message, snapshot: { ...message.snapshot, data } }
}
