import { err, ok, type Result } from '@gregor/base'
import { ErrorCode } from '../errors.ts'
import { malformed, ProtocolError } from '../wire/protocol-error.ts'
import { type BatchHeader, hasLogAppendTime } from './batch.ts'
import { RecordErrors, type RecordRules } from './record-errors.ts'
import type { RecordsFault } from './validate.ts'

const VARINT_BYTES_MAX = 5
const VARLONG_BYTES_MAX = 10

/**
 * Validates the uncompressed records of a batch, and returns their largest timestamp. If one record is invalid, the
 * entire batch is rejected. A leader runs this on every record, so it allocates nothing for a valid one.
 */
export function checkRecords(records: Buffer, header: BatchHeader, rules: RecordRules): Result<number, RecordsFault> {
  const errors = new RecordErrors(rules)
  let maxTimestamp: number
  try {
    maxTimestamp = walk(records, header, errors)
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error
    return err({ code: ErrorCode.INVALID_RECORD, message: `The records of the batch are invalid: ${error.message}.` })
  }
  const fault = errors.fault()
  if (fault !== undefined) return err(fault)
  return ok(hasLogAppendTime(header.attributes) ? header.maxTimestamp : maxTimestamp)
}

/**
 * Reads the same format as `skimRecord`, but describes no record, and compares positions only after each field.
 *
 * The offset deltas must ascend and end within the batch. A producer's batch spans as many offsets as it has records, so
 * that leaves only 0, 1, 2 and so on. A compacted batch may have gaps.
 */
function walk(bytes: Buffer, header: BatchHeader, errors: RecordErrors): number {
  const { count, baseTimestamp } = header
  const { needsKeys, bytesMax, earliest, latest } = errors
  const size = bytes.length
  const unusedOffsets = (header.lastOffset - header.baseOffset + 1 - count) | 0
  const cursor = new Cursor(bytes, 0)
  let maxTimestamp = -1
  for (let index = 0, offsetMin = 0; index < count; index++) {
    if (cursor.at === size) throw miscounted(index, count)
    const length = cursor.varint(VARINT_BYTES_MAX)
    const end = cursor.at + length
    if (length < 0 || end > size) throw wrong(index, 'length', length)
    cursor.at++ // record attributes, currently unused
    const timestamp = baseTimestamp + cursor.varint(VARLONG_BYTES_MAX)
    const offset = cursor.varint(VARINT_BYTES_MAX)
    if (offset < offsetMin || offset > index + unusedOffsets) throw wrong(index, 'offset delta', offset)
    offsetMin = offset + 1
    const keyBytes = cursor.varint(VARINT_BYTES_MAX)
    if (keyBytes > 0) cursor.at += keyBytes
    if (keyBytes < -1 || cursor.at >= end) throw wrong(index, 'key length', keyBytes)
    const valueBytes = cursor.varint(VARINT_BYTES_MAX)
    if (valueBytes > 0) cursor.at += valueBytes
    if (valueBytes < -1 || cursor.at >= end) throw wrong(index, 'value length', valueBytes)
    cursor.at = bytes[cursor.at] === 0 ? cursor.at + 1 : skipHeaders(bytes, cursor.at, end, index)
    if (cursor.at !== end) throw wrong(index, 'length', length)
    if (timestamp > maxTimestamp) maxTimestamp = timestamp
    if (timestamp < earliest || timestamp > latest || length > bytesMax || (needsKeys && keyBytes < 0))
      errors.check(index, keyBytes >= 0, timestamp, length)
  }
  if (cursor.at < size) throw malformed(`${size - cursor.at} bytes follow the last record`)
  return maxTimestamp
}

/** Returns the position after the headers. */
function skipHeaders(bytes: Buffer, start: number, end: number, index: number): number {
  const cursor = new Cursor(bytes, start)
  const count = cursor.varint(VARINT_BYTES_MAX)
  if (count < 0) throw wrong(index, 'header count', count)
  // Names and values alternate, and only a value may be null.
  for (let field = 0; field < 2 * count; field++) {
    const length = cursor.varint(VARINT_BYTES_MAX)
    if (length > 0) cursor.at += length
    if (length < (field % 2 === 0 ? 0 : -1) || cursor.at > end) throw wrong(index, 'header length', length)
  }
  return cursor.at
}

/** Never pass a cursor to another function. V8 then keeps it in registers instead of allocating it. */
class Cursor {
  readonly bytes: Buffer
  at = 0

  constructor(bytes: Buffer, at: number) {
    this.bytes = bytes
    this.at = at
  }

  /** Nearly all varints have one or two bytes. This method must stay small, so that V8 inlines all its calls. */
  varint(bytesMax: number): number {
    const { bytes, at } = this
    let value = bytes[at]!
    if (value < 0x80) this.at = at + 1
    else {
      const second = bytes[at + 1]!
      if (second < 0x80) this.at = at + 2
      else return wideVarint(bytes, at, (this.at = varintEnd(bytes, at, bytesMax)))
      value = (value & 0x7f) | (second << 7)
    }
    return (value >>> 1) ^ -(value & 1)
  }
}

function varintEnd(bytes: Buffer, start: number, bytesMax: number): number {
  const endMax = Math.min(start + bytesMax, bytes.length)
  for (let at = start; at < endMax; at++) if (bytes[at]! < 0x80) return at + 1
  throw malformed(endMax === bytes.length ? 'the last record is truncated' : 'a varint is too long')
}

/** The value may have more than 32 bits. The checks of each field reject a value that is too large for it. */
function wideVarint(bytes: Buffer, start: number, end: number): number {
  let half = 0
  for (let at = end - 1; at > start; at--) half = half * 128 + (bytes[at]! & 0x7f)
  half = half * 64 + ((bytes[start]! & 0x7f) >> 1)
  const value = bytes[start]! & 1 ? -half - 1 : half
  return Number.isSafeInteger(value) ? value : Infinity
}

// These messages are built outside the loop, because V8 may format a number ahead of the branch that needs it.
const wrong = (index: number, field: string, value: number): ProtocolError =>
  malformed(`record ${index} has a wrong ${field} of ${value}`)
const miscounted = (found: number, count: number): ProtocolError =>
  malformed(`the header declares ${count} records, but there are ${found}`)
