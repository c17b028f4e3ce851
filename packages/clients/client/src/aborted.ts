import {
  ControlRecordType,
  controlRecordTypeOf,
  isControl,
  isTransactional,
  producerIdOf,
  recordsOf
} from '@gregor/protocol'

/** An aborted transaction: readers skip the batches of its producer from that offset to the marker. */
export interface AbortedTransaction {
  readonly producerId: number
  readonly firstOffset: number
}

/** A batch of fetched bytes, as returned by `batchesOf`. */
interface Batch {
  readonly position: number
  readonly attributes: number
  readonly lastOffset: number
}

/** Larger than any marker. */
const MARKER_BYTES_MAX = 1 << 20

/**
 * Tells for each batch of a fetched partition, in their order, whether it belongs to an aborted transaction. `aborted` is the
 * list in the same response.
 */
export function createAbortedFilter(bytes: Buffer, aborted: readonly AbortedTransaction[]): (batch: Batch) => boolean {
  const waiting = [...aborted].sort((left, right) => left.firstOffset - right.firstOffset)
  const open = new Set<number>()
  return ({ position, attributes, lastOffset }) => {
    while (waiting.length > 0 && waiting[0]!.firstOffset <= lastOffset) open.add(waiting.shift()!.producerId)
    const producerId = producerIdOf(bytes, position)
    if (!isTransactional(attributes)) return false
    if (isControl(attributes)) {
      if (isAbort(bytes, position)) open.delete(producerId)
      return false
    }
    return open.has(producerId)
  }
}

function isAbort(bytes: Buffer, position: number): boolean {
  for (const { key } of recordsOf(bytes, { at: position, decompressedBytesMax: MARKER_BYTES_MAX })) {
    return controlRecordTypeOf(key) === ControlRecordType.ABORT
  }
  return false
}
