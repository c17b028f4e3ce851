import { BatchBuilder, type CompressionCodec, ErrorCode, type NewRecord, recordsOf } from '@gregor/protocol'
import type { KafkaError } from '../errors.ts'
import { type Acknowledgement, RecordRejectedError } from './produce-request.ts'

export interface RecordMetadata {
  readonly partition: number
  /** -1 with acks=0. */
  readonly offset: number
  readonly timestamp: number
}

export type SendResult = RecordMetadata | { readonly error: KafkaError }

/** A record whose sender is waiting for its individual result. */
export interface TrackedRecord {
  readonly record: NewRecord
  result: SendResult | undefined
}

export interface Batch {
  readonly builder: BatchBuilder
  /** Set for batches from `Producer.send`. Batches from `Producer.append` keep only the encoded records. */
  readonly tracked?: readonly TrackedRecord[]
  /** The first codec is used normally. The others are tried only if a single record is too large. */
  readonly codecs: readonly CompressionCodec[]
  /** False once the batch has been sent. From then on, the batch must not change. */
  isOpen: boolean
  /** The pipelined attempt to send this batch. Resolves with undefined if the attempt fails. */
  pipelined?: Promise<Acknowledgement | undefined> | undefined
}

export function trackedBatch(tracked: readonly TrackedRecord[], codecs: Batch['codecs']): Batch {
  const builder = new BatchBuilder()
  for (const { record } of tracked) builder.add(record)
  return { builder, tracked, codecs, isOpen: false }
}

/**
 * A leader can only reject a batch as a whole. This function assigns the error to the tracked records that caused the
 * rejection, and returns the remaining records as two new batches. If a record from `append` caused the rejection, it
 * throws the error instead.
 */
export function splitRejected(batch: Batch, error: RecordRejectedError): Batch[] {
  const { builder, tracked, codecs } = batch
  const isTooLarge = error.code === ErrorCode.MESSAGE_TOO_LARGE || error.code === ErrorCode.RECORD_LIST_TOO_LARGE
  if (isTooLarge && builder.count === 1 && codecs.length > 1) return [{ ...batch, codecs: codecs.slice(1) }]
  if (tracked === undefined) {
    if (!isTooLarge || builder.count === 1) throw error
    const halves = [new BatchBuilder(), new BatchBuilder()] as const
    for (const record of recordsOf(builder.build(), { decompressedBytesMax: builder.bytes }))
      halves[record.offset < builder.count >>> 1 ? 0 : 1].add(record)
    return halves.map((half) => ({ builder: half, codecs, isOpen: false }))
  }
  for (const { batchIndex, batchIndexErrorMessage: message } of error.recordErrors) {
    const invalid = tracked[batchIndex]
    if (invalid !== undefined)
      invalid.result = {
        error: new RecordRejectedError(message ?? error.message, { topic: error.topic, code: ErrorCode.INVALID_RECORD })
      }
  }
  if (tracked.length === 1) tracked[0]!.result ??= { error }
  const rest = tracked.filter(({ result }) => result === undefined)
  const half = Math.ceil(rest.length / 2)
  return [rest.slice(0, half), rest.slice(half)].flatMap((part) => (part.length > 0 ? trackedBatch(part, codecs) : []))
}
