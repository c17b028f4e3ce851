import { type BatchHeader, type KafkaRecord, openBatch, ProtocolError, readBatchHeader } from '@gregor/protocol'
import { noCoverage } from '../read/coverage.ts'
import type { RecordRow, ScanOrder } from '../responses.ts'
import type { Span } from '../read/range.ts'
import type { Sifted } from '../read/scan.ts'
import { type Slice, SLICE_BYTES } from '../read/slices.ts'
import { datumOf, type Decode } from './decode.ts'
import type { Matches } from './filter.ts'
import { recordBytes } from './open.ts'

/** A row shows at most ROW_LENGTH characters of its key and value combined. */
const KEY_LENGTH = 80
const ROW_LENGTH = 300
/** If the decompressed size of a slice exceeds this many bytes, processing stops after the current batch. */
const openedBytesMax = 8 * SLICE_BYTES
/** The maximum number of records to buffer from one batch. They are buffered so that their order can be reversed. */
const HELD_MAX = 50_000
/** The maximum number of headers per record. A header takes two bytes in the log, but about a hundred in memory. */
const HEADERS_MAX = 10_000

export interface SiftOptions<Row> {
  readonly order: ScanOrder
  readonly rowsMax: number
  readonly batchBytesMax: number
  /** Processing stops when the matching records add up to this size. Set it if rows hold complete records. */
  readonly matchedBytesMax?: number
  readonly matches: Matches
  readonly render: (partition: number, record: KafkaRecord) => Row
}

/** Filters the records of a slice, in forward or reverse order. */
export function sift<Row>(slice: Slice, options: SiftOptions<Row>): Sifted<Row> {
  const { order, rowsMax, batchBytesMax, matchedBytesMax = Infinity, matches, render } = options
  const { span } = slice
  const isForward = order === 'oldest'
  const rows: Row[] = []
  const notes: string[] = []
  const coverage = noCoverage()
  let bytes = 0
  let matchedBytes = 0
  let reachedMs: number | undefined
  const endAfter = (offset: number): Sifted<Row> => ({
    rows,
    notes,
    coverage,
    bytes,
    reachedMs,
    edge: isForward ? offset + 1 : offset
  })

  for (const batch of isForward ? batchesIn(slice) : batchesIn(slice).toReversed()) {
    const own = { ...span, from: Math.max(span.from, batch.baseOffset), to: Math.min(span.to, batch.lastOffset + 1) }
    const part = isForward ? own : { ...own, from: Math.max(own.from, own.to - HELD_MAX) }
    try {
      const opened = recordsIn({ ...slice, span: part }, batch, batchBytesMax)
      bytes += Math.max(opened.bytes, batch.sizeBytes)
      for (const record of isForward ? opened.records : [...opened.records].toReversed()) {
        reachedMs = record.timestamp
        if (!matches(record, span.partition, coverage)) continue
        rows.push(render(span.partition, record))
        matchedBytes += recordBytes(record)
        if (rows.length === rowsMax || matchedBytes >= matchedBytesMax) return endAfter(record.offset)
      }
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error
      bytes += openedBytesMax
      coverage.skipped += part.to - part.from
      notes.push(`Offsets ${part.from} to ${part.to - 1} of partition ${span.partition} were skipped: ${error.message}`)
    }
    if (bytes >= openedBytesMax || part.from > own.from) return endAfter(isForward ? part.to - 1 : part.from)
  }
  return endAfter(isForward ? span.to - 1 : span.from)
}

export const batchesIn = ({ bytes, positions }: Slice): BatchHeader[] =>
  positions.map((at) => readBatchHeader(bytes, at))

export function recordsIn({ bytes, span }: Slice, batch: BatchHeader, bytesMax: number): ReturnType<typeof openBatch> {
  const opened = openBatch(bytes, batch, { bytesMax, headersMax: HEADERS_MAX })
  return { bytes: opened.bytes, records: within(opened.records, span) }
}

function* within(records: Iterable<KafkaRecord>, { from, to }: Span): Generator<KafkaRecord> {
  for (const record of records) {
    if (record.offset >= to) return
    if (record.offset >= from) yield record
  }
}

export function rowOf(partition: number, record: KafkaRecord, decode: Decode): RecordRow {
  const { offset, timestamp, headers } = record
  const key = datumOf(decode(record, 'key'), KEY_LENGTH)
  const value = datumOf(decode(record, 'value'), ROW_LENGTH - key.text.length)
  return { partition, offset: String(offset), timestamp, key, value, headerCount: headers.length }
}
