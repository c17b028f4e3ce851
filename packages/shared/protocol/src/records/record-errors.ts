import { ErrorCode } from '../errors.ts'
import type { RecordError, RecordsFault } from './validate.ts'

/** What a leader asks of each record of a batch, beyond what the header of the batch tells. */
export interface RecordRules {
  /** The topic is compacted: what has no key would be acknowledged, and removed by the next compaction. */
  readonly needsKeys: boolean
  /** How far the time of a producer may be from that of the broker; undefined = it does not count (LogAppendTime). */
  readonly timestamps: TimestampRules | undefined
}

interface TimestampRules {
  readonly nowMs: number
  /** `message.timestamp.before.max.ms` */
  readonly beforeMaxMs: number
  /** `message.timestamp.after.max.ms` */
  readonly afterMaxMs: number
}

/** So many records are named one by one; the message has the number of all. */
const NAMED_MAX = 1000

const NO_TIMESTAMP = -1

/** Collects what is wrong with the records of one batch, for ProduceResponse (KIP-467). */
export class RecordErrors {
  readonly #rules: RecordRules
  readonly #named: RecordError[] = []
  #count = 0
  #timestampError: string | undefined

  constructor(rules: RecordRules) {
    this.#rules = rules
  }

  check(batchIndex: number, hasKey: boolean, timestamp: number): void {
    const { needsKeys, timestamps } = this.#rules
    if (needsKeys && !hasKey) return this.#add(batchIndex, 'The record has no key, but a compacted topic requires one')
    if (timestamps === undefined || timestamp === NO_TIMESTAMP) return
    const message = timestampError(timestamp, timestamps)
    if (message === undefined) return
    this.#timestampError ??= message
    this.#add(batchIndex, message)
  }

  #add(batchIndex: number, message: string): void {
    this.#count++
    if (this.#named.length < NAMED_MAX) this.#named.push({ batchIndex, message })
  }

  /** As in Kafka a wrong timestamp outweighs a missing key. */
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

function timestampError(timestamp: number, rules: TimestampRules): string | undefined {
  const aheadMs = timestamp - rules.nowMs
  if (aheadMs > rules.afterMaxMs) {
    return `Timestamp ${timestamp} is ${aheadMs} ms in the future; message.timestamp.after.max.ms is ${rules.afterMaxMs}`
  }
  if (-aheadMs > rules.beforeMaxMs) {
    return `Timestamp ${timestamp} is ${-aheadMs} ms in the past; message.timestamp.before.max.ms is ${rules.beforeMaxMs}`
  }
  return undefined
}
