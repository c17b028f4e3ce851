import {
  BATCH_HEADER_BYTES,
  type BatchHeader,
  ErrorCode,
  headerOf,
  type KafkaRecord,
  openRecords,
  ProtocolError,
  type Reader,
  readTimeHeader,
  skimRecord
} from '@gregor/protocol'

/** The properties that determine when a record may be delivered. */
export interface RecordTraits {
  readonly offset: number
  /** The hash of the key. Undefined if the record has no key or the group does not order by key. */
  readonly key: number | undefined
  /** Each of these times is NaN if its header cannot be parsed. */
  readonly deliverWallMs: number | undefined
  readonly expiresWallMs: number | undefined
}

export interface Wanted {
  readonly keys: boolean
  readonly times: boolean
}

export type Unreadable = 'too-large' | 'corrupt'

export interface Inspection {
  /** The traits of each record in order, or 'plain' if none of the records has any traits. */
  readonly traits: readonly RecordTraits[] | 'plain' | Unreadable
  /** The number of bytes inspected, as a measure of the work done. */
  readonly bytes: number
}

const DELIVER_AT = Buffer.from('deliver-at')
const EXPIRES_AT = Buffer.from('expires-at')
/** Marks a dead letter. A dead letter's time headers are ignored, as they may have caused the original failure. */
const DEAD_LETTER_OFFSET = Buffer.from('__dlq.errors.offset')

/**
 * Returns the traits of up to `recordsMax` records in a batch, starting at `fromOffset`. If keys are not needed, the
 * records are decoded only when a byte search finds one of the header names.
 */
export function inspectBatch(
  records: Buffer,
  batch: BatchHeader,
  wanted: Wanted & { readonly fromOffset: number; readonly recordsMax: number; readonly bytesMax: number }
): Inspection {
  if (!wanted.keys && !wanted.times) return { traits: 'plain', bytes: 0 }
  try {
    const reader = openRecords(records, batch, Math.max(wanted.bytesMax, batch.sizeBytes - BATCH_HEADER_BYTES))
    const { buffer } = reader
    const times = wanted.times && (buffer.includes(DELIVER_AT) || buffer.includes(EXPIRES_AT))
    const traits = wanted.keys || times ? traitsOf(reader, batch, { ...wanted, times }) : 'plain'
    return { traits, bytes: buffer.length }
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error
    return { traits: error.code === ErrorCode.MESSAGE_TOO_LARGE ? 'too-large' : 'corrupt', bytes: wanted.bytesMax }
  }
}

function traitsOf(reader: Reader, batch: BatchHeader, wanted: Parameters<typeof inspectBatch>[2]): RecordTraits[] {
  const { buffer } = reader
  const traits: RecordTraits[] = []
  for (let left = batch.count; left > 0 && traits.length < wanted.recordsMax; left--) {
    const record = skimRecord(reader)
    const offset = batch.baseOffset + record.offsetDelta
    // The offset delta comes from the producer and may not have been validated.
    if (offset < wanted.fromOffset || offset > batch.lastOffset) continue
    const hasTimes = wanted.times && headerOf(buffer, record, DEAD_LETTER_OFFSET) === undefined
    traits.push({
      offset,
      key: wanted.keys && record.keyBytes >= 0 ? hashOf(buffer, record.keyStart, record.keyBytes) : undefined,
      deliverWallMs: hasTimes ? timeOf(headerOf(buffer, record, DELIVER_AT)) : undefined,
      expiresWallMs: hasTimes ? timeOf(headerOf(buffer, record, EXPIRES_AT)) : undefined
    })
  }
  return traits
}

/** Returns the time at which a decoded record is due, or undefined if it has no valid time header. */
export function deliverAtOf({ headers }: Pick<KafkaRecord, 'headers'>): number | undefined {
  const wallMs = timeOf(headers.findLast(({ key }) => key === DELIVER_AT.toString())?.value)
  return Number.isNaN(wallMs) ? undefined : wallMs
}

const timeOf = (header: Buffer | null | undefined): number | undefined =>
  header === undefined ? undefined : readTimeHeader(header)

/** A 53-bit hash built from two multiplicative hashes. Records whose keys collide merely wait for each other. */
function hashOf(bytes: Buffer, start: number, length: number): number {
  let low = 0x81_1c_9d_c5
  let high = length
  for (let at = start; at < start + length; at++) {
    low = Math.imul(low ^ bytes[at]!, 0x01_00_01_93)
    high = Math.imul(high + bytes[at]! + 1, 0x9e_37_79_b1)
    high ^= high >>> 15
  }
  return (high >>> 11) * 2 ** 32 + (low >>> 0)
}
