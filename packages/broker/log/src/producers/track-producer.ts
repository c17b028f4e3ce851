import { Offset, ProducerEpoch, ProducerId, TimestampMs } from '@gregor/base'
import {
  batchBytesOf,
  type BatchHeader,
  controlRecordTypeOf,
  isControl,
  isTransactional,
  type KafkaRecord,
  recordsOf
} from '@gregor/protocol'
import type { AbortedTransaction } from '../types.ts'
import type { EndMarker, ProducedBatch } from './producer-entry.ts'
import type { ProducerStateManager } from './producer-state-manager.ts'

/** Control records are tiny and never compressed. */
const CONTROL_BYTES_MAX = 4096

/** Updates the producer state. Used by leaders, followers and recovery. Returns the aborted transaction, if any. */
export function trackProducer(
  producers: ProducerStateManager,
  source: Buffer,
  header: BatchHeader
): AbortedTransaction | undefined {
  // An id above MAX_SAFE_INTEGER can occur only in a mirror, and such a producer cannot write to this cluster.
  if (header.producerId < 0 || header.producerId > Number.MAX_SAFE_INTEGER) return undefined
  if (!isControl(header.attributes)) {
    producers.append(producedBatch(header), Offset(header.baseOffset))
    return undefined
  }
  const marker = readEndMarker(source, header)
  return marker === undefined ? undefined : producers.appendMarker(marker, Offset(header.baseOffset))
}

export function producedBatch(header: BatchHeader): ProducedBatch {
  return {
    producerId: ProducerId(header.producerId),
    producerEpoch: ProducerEpoch(header.producerEpoch),
    baseSequence: header.baseSequence,
    lastOffsetDelta: header.lastOffset - header.baseOffset,
    maxTimestampMs: TimestampMs(header.maxTimestamp),
    transactional: isTransactional(header.attributes)
  }
}

/** Reads an end marker. Returns undefined for other control batches, or if compaction has emptied the marker. */
export function readEndMarker(source: Buffer, header: BatchHeader): EndMarker | undefined {
  const record = controlRecord(source, header)
  const type = controlRecordTypeOf(record?.key ?? null)
  if (type === undefined || record === undefined || record.value === null || record.value.length < 6) return undefined
  return {
    type,
    producerId: ProducerId(header.producerId),
    producerEpoch: ProducerEpoch(header.producerEpoch),
    coordinatorEpoch: record.value.readInt32BE(2),
    timestampMs: TimestampMs(record.timestamp)
  }
}

/** Returns the first record of a control batch, or undefined if it is unreadable and its type is therefore unknown. */
function controlRecord(source: Buffer, header: BatchHeader): KafkaRecord | undefined {
  if (header.count === 0) return undefined
  const bytes = source.subarray(header.position, header.position + batchBytesOf(source, header.position))
  try {
    return recordsOf(bytes, { decompressedBytesMax: CONTROL_BYTES_MAX }).next().value ?? undefined
  } catch {
    return undefined
  }
}
