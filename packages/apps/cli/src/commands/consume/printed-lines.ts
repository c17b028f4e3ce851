import { DECOMPRESSED_BYTES_MAX, type FetchedRecords, type TopicPartition } from '@gregor/client'
import { type KafkaRecord, type SkimmedRecord, visitRecords } from '@gregor/protocol'
import { PrintBuffer } from '../../format/print-buffer.ts'
import { type PrintOptions, recordPrinter } from './print-record.ts'

/** The approximate size of one write. A closed pipe (`| head`) is noticed only between writes. */
const PRINT_BYTES_MAX = 64 * 1024

export interface PrintedLines {
  readonly bytes: Buffer
  readonly records: number
  /** The offset after the last printed record, or the offset of the first record that was not printed. */
  readonly nextOffset: number
}

export interface PrintLimits {
  readonly endOffset: number
  readonly recordsMax: number
}

export type LinePrinter = (
  place: TopicPartition,
  fetched: FetchedRecords,
  limits: PrintLimits
) => Iterable<PrintedLines> | AsyncIterable<PrintedLines>

export function linePrinter(
  options: PrintOptions
): (place: TopicPartition, fetched: FetchedRecords, limits: PrintLimits) => Iterable<PrintedLines> {
  const { json, keys, headers, format, terminal } = options
  const isPlain = !terminal && format === undefined && ![json, keys, headers].includes(true)
  if (isPlain) return (_, fetched, limits) => valueLines(fetched, limits)
  const print = recordPrinter(options)
  return (place, fetched, limits) => recordLines(fetched, limits, (record, output) => print(place, record, output))
}

function* recordLines(
  fetched: FetchedRecords,
  { endOffset, recordsMax }: PrintLimits,
  print: (record: KafkaRecord, output: PrintBuffer) => void
): Generator<PrintedLines> {
  const output = new PrintBuffer()
  let records = 0
  let total = 0
  let nextOffset = fetched.fromOffset
  for (const record of fetched) {
    if (total === recordsMax || record.offset >= endOffset) {
      nextOffset = record.offset
      break
    }
    print(record, output)
    records++
    total++
    nextOffset = record.offset + 1
    if (output.length < PRINT_BYTES_MAX) continue
    yield { bytes: output.take(), records, nextOffset }
    records = 0
  }
  yield { bytes: output.take(), records, nextOffset }
}

const LINE_FEED = 0x0a
const nothing = Buffer.from('null')

/** Packs the values in place, overwriting the fetched bytes. This is five times faster than copying each value. */
function* valueLines(
  { bytes: fetched, batches, fromOffset }: FetchedRecords,
  { endOffset, recordsMax }: PrintLimits
): Generator<PrintedLines> {
  let left = recordsMax
  for (const batch of batches) {
    let end = 0
    let records = 0
    let nextOffset: number | undefined
    const bytes = visitRecords(fetched, batch, DECOMPRESSED_BYTES_MAX, (record, all) => {
      const offset = batch.baseOffset + record.offsetDelta
      if (offset < fromOffset || nextOffset !== undefined) return
      if (records === left || offset >= endOffset) nextOffset = offset
      else {
        end = moveLine(all, end, record)
        records++
      }
    })
    left -= records
    yield { bytes: bytes.subarray(0, end), records, nextOffset: nextOffset ?? batch.lastOffset + 1 }
    if (nextOffset !== undefined) return
  }
}

/** The line always fits at `start`, because an encoded record is at least two bytes longer than its line. */
function moveLine(bytes: Buffer, start: number, { valueStart, valueBytes }: SkimmedRecord): number {
  let end = start
  if (valueBytes < 0) end += nothing.copy(bytes, start)
  else {
    bytes.copyWithin(start, valueStart, valueStart + valueBytes)
    end += valueBytes
  }
  bytes[end] = LINE_FEED
  return end + 1
}
