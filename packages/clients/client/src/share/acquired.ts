import {
  type BatchHeader,
  batchesOf,
  ErrorCode,
  isControl,
  type KafkaRecord,
  ProtocolError,
  recordAt
} from '@gregor/protocol'
import { isCompressed, type Unpacker } from './unpacker.ts'

/** Offsets that a leader has locked for a member. */
export interface AcquiredRange {
  readonly firstOffset: number
  readonly lastOffset: number
  readonly deliveryCount: number
}

export interface AcquiredRecord extends KafkaRecord {
  /** 1 for the first delivery. */
  readonly deliveryCount: number
  /** The memory that the record takes, if it was decompressed. Otherwise 0. */
  readonly unpackedBytes: number
}

/**
 * An acquired offset that is not delivered:
 * - gap: it has no record, because that was compacted away or is a transaction marker
 * - deferred: the take is full
 * - too-large: the record or its batch exceeds this consumer's limits
 * - corrupt: no consumer can read the record
 */
export type Skipped = { readonly offset: number } & (
  | { readonly kind: 'gap' | 'deferred'; readonly why?: undefined }
  | { readonly kind: 'too-large' | 'corrupt'; readonly why: string }
)

export interface Acquired {
  readonly records: readonly AcquiredRecord[]
  readonly skipped: readonly Skipped[]
}

export interface UnpackLimits {
  readonly bytesMax: number
  readonly headersMax: number
}

/** What one take may still deliver. A leader limits a fetch by its compressed size, which says little about memory. */
export class TakeBudget {
  readonly unpacker: Unpacker
  recordsLeft: number
  /** True once a record did not fit. */
  isFull = false
  workBytes = 0
  #bytes = 0

  constructor(unpacker: Unpacker, recordsMax: number) {
    this.unpacker = unpacker
    this.recordsLeft = recordsMax
  }

  /** Returns whether the record fits. */
  add(unpackedBytes: number): boolean {
    this.isFull ||= this.recordsLeft === 0 || (unpackedBytes > 0 && !this.unpacker.hasRoom(unpackedBytes, this.#bytes))
    if (this.isFull) return false
    this.recordsLeft--
    this.#bytes += unpackedBytes
    this.unpacker.hold(unpackedBytes)
    return true
  }

  /** Called when the take ends. From then on, the caller accounts for its records. */
  close(): void {
    this.unpacker.free(this.#bytes)
    this.unpacker.dropUnused()
  }
}

interface Reading {
  /** The delivery count of each offset that is still unaccounted for. */
  readonly counts: Map<number, number>
  readonly records: AcquiredRecord[]
  readonly skipped: Skipped[]
  readonly budget: TakeBudget
}

/** A leader returns complete batches, but this member has acquired only the records in `ranges` (KIP-932). */
export function readAcquired(bytes: Buffer, ranges: readonly AcquiredRange[], budget: TakeBudget): Acquired {
  const counts = new Map<number, number>()
  for (const { firstOffset, lastOffset, deliveryCount } of ranges)
    for (let offset = firstOffset; offset <= lastOffset; offset++) counts.set(offset, deliveryCount)
  const reading: Reading = { counts, records: [], skipped: [], budget }
  const { records, skipped } = reading
  for (const header of batchesOf(bytes)) {
    const offsets = ranges.flatMap((range) => offsetsIn(header, range))
    if (offsets.length === 0 || isControl(header.attributes)) continue
    const skipRest = (how: (offset: number) => Skipped): void => {
      for (const offset of offsets) if (counts.delete(offset)) skipped.push(how(offset))
    }
    const { unpacker } = budget
    const workBefore = unpacker.workBytes
    // Decompression blocks the event loop, so a take also ends once it has decompressed as much as it may hold.
    budget.isFull ||= budget.workBytes >= unpacker.limits.heldBytesMax
    try {
      if (!budget.isFull) readBatch({ bytes, header, offsets }, reading)
      if (budget.isFull) skipRest((offset) => ({ offset, kind: 'deferred' }))
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error
      const isTooLarge = error.code === ErrorCode.MESSAGE_TOO_LARGE
      const problem = isTooLarge
        ? `decompresses to more than ${unpacker.limits.batchBytesMax} bytes`
        : `cannot be decoded (${error.message})`
      const why = `the batch at offset ${header.baseOffset} ${problem}`
      skipRest((offset) => ({ offset, kind: isTooLarge ? 'too-large' : 'corrupt', why }))
    }
    budget.workBytes += unpacker.workBytes - workBefore
  }
  for (const offset of counts.keys()) skipped.push({ offset, kind: 'gap' })
  return { records, skipped }
}

function offsetsIn({ baseOffset, lastOffset }: BatchHeader, range: AcquiredRange): number[] {
  const first = Math.max(baseOffset, range.firstOffset)
  return Array.from({ length: Math.min(lastOffset, range.lastOffset) - first + 1 }, (_, index) => first + index)
}

function readBatch(
  {
    bytes,
    header,
    offsets
  }: { readonly bytes: Buffer; readonly header: BatchHeader; readonly offsets: readonly number[] },
  { counts, records, skipped, budget }: Reading
): void {
  const { recordBytesMax, headersMax, costOf } = budget.unpacker.limits
  const copies = isCompressed(header)
  let left = offsets.length
  for (const { records: all, record } of budget.unpacker.skim(bytes, header, offsets[0]!)) {
    const offset = header.baseOffset + record.offsetDelta
    const deliveryCount = counts.get(offset)
    if (deliveryCount === undefined) continue
    const isTooLong = copies && record.length > recordBytesMax
    const unpackedBytes = copies ? (costOf?.(all.subarray(record.start, record.end)) ?? record.length) : 0
    if (isTooLong || record.headerCount > headersMax) {
      const excess = isTooLong ? `${recordBytesMax} bytes` : `${headersMax} headers`
      skipped.push({ offset, kind: 'too-large', why: `the record at offset ${offset} has more than ${excess}` })
    } else if (budget.add(unpackedBytes))
      records.push({ ...recordAt(all, record, header, { copies }), deliveryCount, unpackedBytes })
    else return
    counts.delete(offset)
    if (--left === 0) return
  }
}
