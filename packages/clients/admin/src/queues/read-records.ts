import { DECOMPRESSED_BYTES_MAX, type FetchedRecords, type FetchPosition, type TopicPartition } from '@gregor/client'
import {
  type BatchHeader,
  ErrorCode,
  type KafkaRecord,
  openRecords,
  ProtocolError,
  type Reader,
  recordAt,
  skimRecord
} from '@gregor/protocol'
import { ConflictError } from '../errors.ts'
import type { Session } from '../session.ts'
import { recordText } from './queue.ts'

/** How much more memory than its stored batch a record may take inside a broker. */
const GROWTH_BYTES_MAX = 4 << 20
/** The memory that a record or a header takes as an object. */
const OBJECT_BYTES = 100

/** Thrown only inside a broker. */
export class RecordTooLargeError extends ConflictError {
  constructor(position: FetchPosition) {
    super(
      `the record ${recordText(position)} or its batch is too large to be read inside a broker; use the gregor command instead`
    )
  }
}

export interface ReadRecord {
  readonly offset: number
  /** Above `offset` if the rest of a batch is too large to read. */
  readonly lastOffset: number
  /** A copy, which does not keep its batch in memory. Undefined if it is too large to read. */
  readonly record: KafkaRecord | undefined
  /** The memory that the record takes, or would take. */
  readonly bytes: number
}

/** Decodes one record at a time. Inside a broker, it leaves out what could use up the broker's memory. */
export function* readRecords(
  { batchBytesMax }: Pick<Session, 'batchBytesMax'>,
  { bytes: fetched, batches, fromOffset }: FetchedRecords
): Generator<ReadRecord> {
  for (const batch of batches) {
    const reader = open(fetched, batch, Math.max(batchBytesMax ?? DECOMPRESSED_BYTES_MAX, batch.sizeBytes))
    if (reader === undefined) {
      const offset = Math.max(batch.baseOffset, fromOffset)
      yield { offset, lastOffset: batch.lastOffset, record: undefined, bytes: Infinity }
      continue
    }
    const bytesMax = batchBytesMax === undefined ? Infinity : batch.sizeBytes + GROWTH_BYTES_MAX
    for (let left = batch.count; left > 0; left--) {
      const skimmed = skimRecord(reader)
      const offset = batch.baseOffset + skimmed.offsetDelta
      if (offset < fromOffset) continue
      const bytes = skimmed.length + OBJECT_BYTES * (1 + skimmed.headerCount)
      const record = bytes > bytesMax ? undefined : recordAt(reader.buffer, skimmed, batch, { copies: true })
      yield { offset, lastOffset: offset, record, bytes }
    }
  }
}

/** Like `readRecords`, for callers that must not miss a record below `endOffset`. */
export function* everyRecord(
  session: Pick<Session, 'batchBytesMax'>,
  { place, records }: { readonly place: TopicPartition; readonly records: FetchedRecords },
  endOffset = Infinity
): Generator<KafkaRecord> {
  for (const { offset, record } of readRecords(session, records)) {
    if (offset >= endOffset) return
    if (record === undefined) throw new RecordTooLargeError({ ...place, offset })
    yield record
  }
}

function open(fetched: Buffer, batch: BatchHeader, bytesMax: number): Reader | undefined {
  try {
    return openRecords(fetched, batch, bytesMax)
  } catch (error) {
    const isOverOwnLimit = bytesMax < DECOMPRESSED_BYTES_MAX
    if (isOverOwnLimit && error instanceof ProtocolError && error.code === ErrorCode.MESSAGE_TOO_LARGE) return undefined
    throw error
  }
}
