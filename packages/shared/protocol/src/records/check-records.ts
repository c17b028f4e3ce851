import { err, ok, type Result } from '@gregor/base'
import { ErrorCode } from '../errors.ts'
import { ProtocolError } from '../wire/protocol-error.ts'
import { Reader } from '../wire/reader.ts'
import type { BatchHeader } from './batch.ts'
import { RecordErrors, type RecordRules } from './record-errors.ts'
import { skimRecord } from './skim-record.ts'
import type { RecordsFault } from './validate.ts'
import { putVarint, readVarint, readVarlong, varintBytes } from './varint.ts'

/** The record properties that determine whether a batch must be rewritten. */
export interface RecordsSummary {
  readonly maxTimestamp: number
  /** Whether the offsets count up from the base offset without gaps, which is how producers send them. */
  readonly consecutive: boolean
}

/** Validates the uncompressed records of a client's batch. If one record is invalid, the entire batch is rejected. */
export function checkRecords(
  records: Buffer,
  header: BatchHeader,
  rules: RecordRules
): Result<RecordsSummary, RecordsFault> {
  const reader = new Reader(records)
  const errors = new RecordErrors(rules)
  let maxTimestamp = -1
  let consecutive = true
  let index = 0
  try {
    for (; index < header.count; index++) {
      const { length, timestampDelta, offsetDelta, keyBytes } = skimRecord(reader)
      const timestamp = header.baseTimestamp + timestampDelta
      maxTimestamp = Math.max(maxTimestamp, timestamp)
      consecutive &&= offsetDelta === index
      errors.check(index, keyBytes >= 0, timestamp, length)
    }
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error
    return refuse(`Record ${index} of the batch cannot be read: ${error.message}.`)
  }
  if (reader.remaining > 0) return refuse(`${reader.remaining} bytes follow the last record of the batch.`)
  const fault = errors.fault()
  return fault === undefined ? ok({ maxTimestamp, consecutive }) : err(fault)
}

const refuse = (message: string): Result<never, RecordsFault> => err({ code: ErrorCode.INVALID_RECORD, message })

/** Assigns the offsets 0, 1, 2 and so on to records that `checkRecords` has accepted. */
export function renumberRecords(records: Buffer, count: number): Buffer {
  const reader = new Reader(records)
  const parts: Buffer[] = []
  for (let index = 0; index < count; index++) {
    const end = readVarint(reader) + reader.position
    const start = reader.position
    reader.int8()
    readVarlong(reader)
    const before = records.subarray(start, reader.position)
    readVarint(reader)
    const after = records.subarray(reader.position, end)
    const offset = varint(index)
    parts.push(varint(before.length + offset.length + after.length), before, offset, after)
    reader.position = end
  }
  return Buffer.concat(parts)
}

function varint(value: number): Buffer {
  const bytes = Buffer.allocUnsafe(varintBytes(value))
  putVarint(bytes, 0, value)
  return bytes
}
