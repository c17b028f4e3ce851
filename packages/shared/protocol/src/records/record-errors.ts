import { ErrorCode } from '../errors.ts'
import type { RecordError, RecordsFault } from './validate.ts'

/** The rules that a leader checks for each record, in addition to its checks of the batch header. */
export interface RecordRules {
  /** True if the topic is compacted. Keys are then required, because compaction would discard a record without one. */
  readonly needsKeys: boolean
  /** How far a producer's timestamps may differ from the broker's clock. Undefined if the topic uses LogAppendTime. */
  readonly timestamps: TimestampRules | undefined
  /** The value of `max.decompressed.message.bytes`, if it applies to the batch. */
  readonly recordBytesMax?: number | undefined
}

interface TimestampRules {
  readonly nowMs: number
  /** The value of `message.timestamp.before.max.ms`. */
  readonly beforeMaxMs: number
  /** The value of `message.timestamp.after.max.ms`. */
  readonly afterMaxMs: number
}

/** The maximum number of invalid records that are listed individually. The error message gives the total count. */
const NAMED_MAX = 1000

const NO_TIMESTAMP = -1
const TIMESTAMP_MAX = Number.MAX_SAFE_INTEGER

/** Collects the record errors of one batch for the ProduceResponse (KIP-467). */
export class RecordErrors {
  /** `check` finds nothing wrong with a record within these bounds, so the caller can skip it. */
  readonly needsKeys: boolean
  readonly bytesMax: number
  readonly earliest: number
  readonly latest: number
  readonly #rules: RecordRules
  readonly #named: RecordError[] = []
  #count = 0
  #timestampError: string | undefined

  constructor(rules: RecordRules) {
    const { needsKeys, timestamps, recordBytesMax = Infinity } = rules
    this.#rules = rules
    this.needsKeys = needsKeys
    this.bytesMax = recordBytesMax
    this.earliest = Math.max(timestamps ? timestamps.nowMs - timestamps.beforeMaxMs : -Infinity, -TIMESTAMP_MAX)
    this.latest = Math.min(timestamps ? timestamps.nowMs + timestamps.afterMaxMs : Infinity, TIMESTAMP_MAX)
  }

  check(batchIndex: number, hasKey: boolean, timestamp: number, bytes: number): void {
    const { needsKeys, timestamps, recordBytesMax } = this.#rules
    if (recordBytesMax !== undefined && bytes > recordBytesMax) {
      const limit = `the topic's max.decompressed.message.bytes is ${recordBytesMax}`
      return this.#add(batchIndex, `The record is ${bytes} bytes after decompression, but ${limit}`)
    }
    if (needsKeys && !hasKey) return this.#add(batchIndex, 'The record has no key, but a compacted topic requires one')
    if (timestamp === NO_TIMESTAMP) return
    const message = timestampError(timestamp, timestamps)
    if (message === undefined) return
    this.#timestampError ??= message
    this.#add(batchIndex, message)
  }

  #add(batchIndex: number, message: string): void {
    this.#count++
    if (this.#named.length < NAMED_MAX) this.#named.push({ batchIndex, message })
  }

  /** As in Kafka, an invalid timestamp takes precedence over a missing key. */
  fault(): RecordsFault | undefined {
    const [first] = this.#named
    if (first === undefined) return undefined
    const others = this.#count > 1 ? ` (and ${this.#count - 1} more records in the batch are invalid)` : ''
    return {
      code: this.#timestampError === undefined ? ErrorCode.INVALID_RECORD : ErrorCode.INVALID_TIMESTAMP,
      message: `No records of the batch were appended. ${this.#timestampError ?? first.message}${others}.`,
      recordErrors: this.#named
    }
  }
}

function timestampError(timestamp: number, rules: TimestampRules | undefined): string | undefined {
  if (Math.abs(timestamp) > TIMESTAMP_MAX) return 'A timestamp is beyond 2^53 ms'
  if (rules === undefined) return undefined
  const aheadMs = timestamp - rules.nowMs
  if (aheadMs > rules.afterMaxMs) {
    return `Timestamp ${timestamp} is ${aheadMs} ms in the future; message.timestamp.after.max.ms is ${rules.afterMaxMs}`
  }
  if (-aheadMs > rules.beforeMaxMs) {
    return `Timestamp ${timestamp} is ${-aheadMs} ms in the past; message.timestamp.before.max.ms is ${rules.beforeMaxMs}`
  }
  return undefined
}
