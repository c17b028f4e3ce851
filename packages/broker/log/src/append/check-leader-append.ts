import { err, type Offset, ok, ProducerEpoch, ProducerId, type Result } from '@gregor/base'
import {
  type BatchHeader,
  batchesOf,
  type BatchRules,
  CompressionCodec,
  compressionOf,
  ErrorCode,
  hasValidCrc,
  isControl,
  isTransactional,
  validateProduceBatch
} from '@gregor/protocol'
import { compressionOfLog, isCompacted, type LogConfig, usesLogAppendTime } from '../log-config.ts'
import { logName, type LogServices, type LogState } from '../log-state.ts'
import type { ProducerBatch } from '../producers/producer-entry.ts'
import { lossOffsetOf } from '../mirror/history.ts'
import { producedBatch, readEndMarker } from '../producers/track-producer.ts'
import type { AppendRefusal, LeaderAppendOptions } from '../types.ts'
import { checkWritable } from './check-writable.ts'

const NOT_PREPARED = 'the batch must be inspected before it is appended; try again'

export interface CheckedBatches {
  /** The client's batches. Only a wrong largest timestamp has been corrected. */
  readonly records: Buffer
  readonly headers: readonly BatchHeader[]
  /** Set if the client resent a batch that the log already has. */
  readonly repeated?: ProducerBatch
}

/** Validates records that come from a client or a coordinator, and checks that the log currently accepts appends. */
export function checkLeaderAppend(
  state: LogState,
  services: LogServices,
  records: Buffer,
  options: LeaderAppendOptions
): Result<CheckedBatches, AppendRefusal> {
  const refusal = checkWritable(state, services, options.origin)
  if (refusal !== undefined) return err(refusal)
  return options.origin === 'client'
    ? checkClientBatch(state, services, records, options)
    : checkOwnBatches(state, records, options)
}

function checkClientBatch(
  state: LogState,
  services: LogServices,
  records: Buffer,
  options: LeaderAppendOptions
): Result<CheckedBatches, AppendRefusal> {
  const { config } = state
  const checked = validateProduceBatch(records, { batchBytesMax: config['max.message.bytes'] })
  if (!checked.ok) return checked
  const header = checked.value
  if (options.preparedFor !== config) {
    const rules = batchRules(header, config, services.clock.wallMs())
    const prepared = services.quickPreparer.prepare(records, rules)
    if (prepared === undefined) return err({ code: ErrorCode.KAFKA_STORAGE_ERROR, message: NOT_PREPARED, rules })
    if (!prepared.ok) return prepared
  }
  if (header.producerId >= 0) {
    const known = state.producers.check(
      producedBatch(header),
      options.transactionVersion,
      lossOffsetOf(state.mirrorHistory)
    )
    if (!known.ok) return known
    if (known.value !== undefined) return ok({ records, headers: [], repeated: known.value })
    const unverified = checkVerified(state, header, options.transactionGuard)
    if (unverified !== undefined) return err(unverified)
  }
  return ok({ records, headers: [header] })
}

function checkOwnBatches(
  state: LogState,
  records: Buffer,
  options: LeaderAppendOptions
): Result<CheckedBatches, AppendRefusal> {
  const headers = [...batchesOf(records)]
  const last = headers.at(-1)
  if (last === undefined || last.position + last.sizeBytes !== records.length) {
    return err({ code: ErrorCode.CORRUPT_MESSAGE, message: 'the records are not complete record batches' })
  }
  for (const header of headers) {
    const refusal = checkOwnBatch(state, records, header, options)
    if (refusal !== undefined) return err(refusal)
  }
  return ok({ records, headers })
}

function checkOwnBatch(
  state: LogState,
  records: Buffer,
  header: BatchHeader,
  { transactionGuard, transactionVersion }: LeaderAppendOptions
): AppendRefusal | undefined {
  const maxMessageBytes = state.config['max.message.bytes']
  // Transaction markers are exempt, because a rejected marker would block read_committed consumers forever.
  if (header.sizeBytes > maxMessageBytes && !isControl(header.attributes)) {
    const message = `the record batch is ${header.sizeBytes} bytes, but the topic's max.message.bytes is ${maxMessageBytes}`
    return { code: ErrorCode.MESSAGE_TOO_LARGE, message }
  }
  if (!hasValidCrc(records, header.position)) {
    return { code: ErrorCode.CORRUPT_MESSAGE, message: 'the record batch does not match its CRC' }
  }
  if (header.producerId < 0) return undefined
  const marker = isControl(header.attributes) ? readEndMarker(records, header) : undefined
  if (marker !== undefined) return state.producers.checkMarker(marker, transactionVersion ?? 0)
  return state.producers.checkEpoch(producedBatch(header)) ?? checkVerified(state, header, transactionGuard)
}

/**
 * A batch may open a transaction only if it was verified after the producer's previous transaction ended in this
 * partition. Otherwise, a late batch could open a hanging transaction and block all read_committed consumers (KIP-890).
 */
function checkVerified(state: LogState, header: BatchHeader, guard: Offset | undefined): AppendRefusal | undefined {
  if (guard === undefined || !isTransactional(header.attributes) || isControl(header.attributes)) return undefined
  const producerId = ProducerId(header.producerId)
  const known = state.producers.transactionOf({ producerId, producerEpoch: ProducerEpoch(header.producerEpoch) })
  if (known.open || known.guard === guard) return undefined
  const since =
    known.guard < 0
      ? "the log was truncated, or the producer's state was removed,"
      : `a transaction ended at offset ${known.guard}`
  const message = `producer ${producerId} has no open transaction in ${logName(state)}: ${since} while this batch was in flight`
  return { code: ErrorCode.INVALID_TXN_STATE, message }
}

/** Returns what the log config requires of a client's records, in addition to being well-formed. */
function batchRules(header: BatchHeader, config: LogConfig, wallMs: number): BatchRules {
  const beforeMaxMs = config['message.timestamp.before.max.ms']
  const afterMaxMs = config['message.timestamp.after.max.ms']
  const isCompressed = compressionOf(header.attributes) !== CompressionCodec.NONE
  return {
    needsKeys: isCompacted(config),
    timestamps: usesLogAppendTime(config) ? undefined : { nowMs: wallMs, beforeMaxMs, afterMaxMs },
    compression: compressionOfLog(config),
    // As in Kafka, the limit applies only to batches that arrive compressed.
    recordBytesMax: isCompressed ? config['max.decompressed.message.bytes'] : undefined
  }
}
