import type { Offset, ProducerEpoch, ProducerId, TimestampMs } from '@gregor/base'
import type { ControlRecordType } from '@gregor/protocol'

/**
 * The number of batches kept per producer to detect duplicates. It equals a producer's limit on in-flight requests
 * (KIP-98).
 */
export const REMEMBERED_BATCHES = 5
/** Sequence numbers wrap around at this value. */
export const SEQUENCE_MODULUS = 2 ** 31
export const NO_SEQUENCE = -1

export interface ProducerBatch {
  readonly lastSequence: number
  readonly lastOffset: Offset
  /** Number of records minus one. */
  readonly offsetDelta: number
  readonly timestampMs: TimestampMs
}

export interface ProducerEntry {
  readonly producerId: ProducerId
  producerEpoch: ProducerEpoch
  /** Epoch of the coordinator that wrote the last end marker, or -1 if there is none. */
  coordinatorEpoch: number
  lastTimestampMs: TimestampMs
  /** First offset of the open transaction, or -1 if there is none. */
  transactionStartOffset: Offset
  /** Offset of the last end marker that was appended since the log was opened, or undefined if there is none. */
  lastMarkerOffset?: Offset | undefined
  /** The last batches of the current epoch, oldest first. There are at most REMEMBERED_BATCHES. */
  batches: ProducerBatch[]
  /** Monotonic time at which `expire` first saw that the producer was idle. The next append resets it to undefined. */
  silentSinceMs?: number | undefined
}

export interface ProducedBatch {
  readonly producerId: ProducerId
  readonly producerEpoch: ProducerEpoch
  readonly baseSequence: number
  readonly lastOffsetDelta: number
  readonly maxTimestampMs: TimestampMs
  readonly transactional: boolean
}

/** The contents of an end marker, which is a control batch written by a transaction coordinator. */
export interface EndMarker {
  readonly type: ControlRecordType
  readonly producerId: ProducerId
  readonly producerEpoch: ProducerEpoch
  readonly coordinatorEpoch: number
  readonly timestampMs: TimestampMs
}

/** Returns the sequence number of the last record in a batch, or -1 if the batch has no sequence. */
export function lastSequence(batch: { readonly baseSequence: number; readonly lastOffsetDelta: number }): number {
  return batch.baseSequence < 0 ? NO_SEQUENCE : (batch.baseSequence + batch.lastOffsetDelta) % SEQUENCE_MODULUS
}
