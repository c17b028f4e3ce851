import { err, ok, type ProducerEpoch, type ProducerId, type Result } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import type { AppendRefusal } from '../types.ts'
import {
  type EndMarker,
  lastSequence,
  NO_SEQUENCE,
  type ProducedBatch,
  type ProducerBatch,
  type ProducerEntry,
  SEQUENCE_MODULUS
} from './producer-entry.ts'

/** Starting with this transaction.version, each transaction has its own producer epoch (KIP-890). */
const EPOCH_PER_TRANSACTION_VERSION = 2
/** The maximum producer epoch. Only transaction markers use this epoch, and it cannot be bumped. */
const EPOCH_MAX = 32_767

/** A rejected batch that its producer will retry. */
export interface PostponedBatch {
  readonly producerEpoch: ProducerEpoch
  readonly baseSequence: number
}

/**
 * Checks a client's batch against the producer state in the log. Returns the original batch if this one is a duplicate,
 * and undefined otherwise. If the batch opens a transaction, `transactionVersion` is that transaction's version, if
 * known.
 *
 * A producer that has no batches in the log may start with any sequence number (KIP-360), because retention may have
 * removed its batches or the topic may have been recreated. The same applies if the log has only an end marker for the
 * producer. Apache Kafka rejects the batch in that case, and librdkafka treats the rejection as fatal.
 */
export function checkBatch(
  entry: ProducerEntry | undefined,
  batch: ProducedBatch,
  transactionVersion: number,
  postponed: PostponedBatch | undefined
): Result<ProducerBatch | undefined, AppendRefusal> {
  const fenced = entry && checkEpoch(entry, batch)
  if (fenced !== undefined) return err(fenced)
  if (entry === undefined || (entry.producerEpoch === batch.producerEpoch && entry.batches.length === 0)) {
    return checkFirst(batch, transactionVersion, postponed)
  }
  if (batch.producerEpoch !== entry.producerEpoch) return checkNewEpoch(entry, batch)
  const repeated = findRepeated(entry, batch)
  if (repeated !== undefined) return ok(repeated)
  const openElsewhere = checkTransaction(entry, batch)
  if (openElsewhere !== undefined) return err(openElsewhere)
  return checkSequence(entry, batch)
}

/**
 * Checks whether a batch skips sequence numbers that may have been lost in a failover. The producer cannot send those
 * batches again, because the old cluster acknowledged them. In that situation, librdkafka treats
 * OUT_OF_ORDER_SEQUENCE_NUMBER as fatal.
 */
export function followsLostBatches(
  entry: ProducerEntry | undefined,
  batch: ProducedBatch,
  lossOffset: number
): boolean {
  const last = entry?.batches.at(-1)
  if (last === undefined || last.lastOffset >= lossOffset || batch.transactional) return false
  if (batch.producerEpoch !== entry!.producerEpoch) return batch.producerEpoch > entry!.producerEpoch
  const step = (batch.baseSequence - last.lastSequence + SEQUENCE_MODULUS) % SEQUENCE_MODULUS
  return step > 1 && step < SEQUENCE_MODULUS / 2
}

export function checkEpoch(
  entry: ProducerEntry,
  batch: { readonly producerId: ProducerId; readonly producerEpoch: ProducerEpoch }
): AppendRefusal | undefined {
  if (batch.producerEpoch >= entry.producerEpoch) return undefined
  return {
    code: ErrorCode.INVALID_PRODUCER_EPOCH,
    message: `producer ${batch.producerId} sent epoch ${batch.producerEpoch}, but its current epoch is ${entry.producerEpoch}`
  }
}

/**
 * Checks whether an end marker may be appended. Starting with transaction.version 2, a marker carries the transaction's
 * epoch plus one. So if a marker carries the producer's current epoch, the marker must have arrived late, and it would
 * wrongly end the next transaction. Such a marker is harmless if no transaction is open. In that case, it is just a
 * retry, since the coordinator may write the same marker twice.
 */
export function checkMarker(
  entry: ProducerEntry,
  marker: EndMarker,
  transactionVersion: number
): AppendRefusal | undefined {
  return checkEpoch(entry, marker) ?? lateMarker(entry, marker, transactionVersion) ?? zombieMarker(entry, marker)
}

function lateMarker(entry: ProducerEntry, marker: EndMarker, transactionVersion: number): AppendRefusal | undefined {
  const isRepeat = entry.transactionStartOffset < 0
  const isLater = marker.producerEpoch > entry.producerEpoch || marker.producerEpoch === EPOCH_MAX
  if (transactionVersion < EPOCH_PER_TRANSACTION_VERSION || isLater || isRepeat) return undefined
  return {
    code: ErrorCode.INVALID_PRODUCER_EPOCH,
    message: `the end marker of producer ${marker.producerId} has epoch ${marker.producerEpoch}, but a transaction with that epoch has been open since offset ${entry.transactionStartOffset}: the marker must have the next epoch`
  }
}

function zombieMarker(entry: ProducerEntry, marker: EndMarker): AppendRefusal | undefined {
  if (entry.coordinatorEpoch <= marker.coordinatorEpoch) return undefined
  return {
    code: ErrorCode.TRANSACTION_COORDINATOR_FENCED,
    message: `the end marker of producer ${marker.producerId} is from coordinator epoch ${marker.coordinatorEpoch}, but the current coordinator epoch is ${entry.coordinatorEpoch}`
  }
}

/** If the producer uses a new epoch per transaction, its first batch in a partition must have sequence number 0. */
function checkFirst(
  { producerId, producerEpoch, baseSequence }: ProducedBatch,
  transactionVersion: number,
  postponed: PostponedBatch | undefined
): Result<undefined, AppendRefusal> {
  const awaited = postponed?.producerEpoch === producerEpoch ? postponed.baseSequence : undefined
  const sequenceMax = transactionVersion >= EPOCH_PER_TRANSACTION_VERSION ? 0 : (awaited ?? baseSequence)
  if (baseSequence <= sequenceMax) return ok(undefined)
  return err({
    code: ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
    message: `producer ${producerId} sent sequence ${baseSequence}, but the batch with sequence ${sequenceMax} must come first`
  })
}

function checkNewEpoch(entry: ProducerEntry, batch: ProducedBatch): Result<undefined, AppendRefusal> {
  if (batch.baseSequence === 0) return ok(undefined)
  return err({
    code: ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
    message: `producer ${batch.producerId} started epoch ${batch.producerEpoch} with sequence ${batch.baseSequence}, after epoch ${entry.producerEpoch}; the first sequence of an epoch must be 0`
  })
}

function checkTransaction(entry: ProducerEntry, batch: ProducedBatch): AppendRefusal | undefined {
  if (entry.transactionStartOffset < 0 || batch.transactional) return undefined
  return {
    code: ErrorCode.INVALID_TXN_STATE,
    message: `producer ${batch.producerId} has had a transaction open since offset ${entry.transactionStartOffset}, but this batch is not part of it`
  }
}

function checkSequence(entry: ProducerEntry, batch: ProducedBatch): Result<undefined, AppendRefusal> {
  const last = entry.batches.at(-1)?.lastSequence ?? NO_SEQUENCE
  if (batch.baseSequence === (last + 1) % SEQUENCE_MODULUS) return ok(undefined)
  const isBehind = (last - batch.baseSequence + SEQUENCE_MODULUS) % SEQUENCE_MODULUS < SEQUENCE_MODULUS / 2
  return err({
    ...(isBehind && { overtakenProducerId: batch.producerId }),
    code: ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
    message: `producer ${batch.producerId} sent sequence ${batch.baseSequence}, but its last sequence in this partition is ${last}`
  })
}

function findRepeated(entry: ProducerEntry, batch: ProducedBatch): ProducerBatch | undefined {
  const last = lastSequence(batch)
  return entry.batches.find(
    (known) => known.lastSequence === last && known.offsetDelta === batch.lastOffsetDelta && last !== NO_SEQUENCE
  )
}
