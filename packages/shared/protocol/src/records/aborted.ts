import { type BatchHeader, isControl, isTransactional, producerIdOf } from './batch.ts'
import { ControlRecordType, controlRecordTypeOf } from './control.ts'
import { recordsOf } from './read.ts'

/** An aborted transaction. Consumers skip its producer's batches from `firstOffset` to the abort marker. */
export interface AbortedTransaction {
  readonly producerId: number
  readonly firstOffset: number
}

type Batch = Pick<BatchHeader, 'position' | 'attributes' | 'lastOffset'>

/** An upper bound for the size of a transaction marker. */
const MARKER_BYTES_MAX = 1 << 20

/** The predicate must be called for each batch in log order. `aborted` comes from the same fetch response. */
export function createAbortedFilter(bytes: Buffer, aborted: readonly AbortedTransaction[]): (batch: Batch) => boolean {
  const waiting = [...aborted].sort((left, right) => left.firstOffset - right.firstOffset)
  const open = new Set<number>()
  return ({ position, attributes, lastOffset }) => {
    while (waiting.length > 0 && waiting[0]!.firstOffset <= lastOffset) open.add(waiting.shift()!.producerId)
    const producerId = producerIdOf(bytes, position)
    if (!isTransactional(attributes)) return false
    if (isControl(attributes)) {
      if (isAbortMarker(bytes, position)) open.delete(producerId)
      return false
    }
    return open.has(producerId)
  }
}

export function isAbortMarker(bytes: Buffer, position: number): boolean {
  for (const { key } of recordsOf(bytes, { at: position, decompressedBytesMax: MARKER_BYTES_MAX })) {
    return controlRecordTypeOf(key) === ControlRecordType.ABORT
  }
  return false
}
