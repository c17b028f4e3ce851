import { DECOMPRESSED_BYTES_MAX, type FetchedRecords, type TopicPartition } from '@gregor/client'
import { type KafkaRecord, type SkimmedRecord, visitRecords } from '@gregor/protocol'
import { PrintBuffer } from '../../format/print-buffer.ts'
import { type PrintOptions, recordPrinter } from './print-record.ts'

/** About how much is printed at a time; between two writes the command notices a closed pipe (`| head`). */
const PRINT_BYTES_MAX = 64 * 1024

/** Lines that are printed together. */
export interface PrintedLines {
  readonly bytes: Buffer
  readonly records: number
  /** The offset after the last record, or that of the next one which was left out. */
  readonly nextOffset: number
}

/** Which records are printed. */
export interface PrintLimits {
  readonly endOffset: number
  readonly recordsMax: number
}

/** Returns what makes lines of fetched records, in the form that the options ask for. */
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

/**
 * The values alone as lines. They are moved together where they lie, which costs a fifth of a copy of each. The fetched bytes are
 * of no use afterwards.
 */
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

/** Moves the value of a record to `start`, with a line break. A record takes at least two bytes more than its line. */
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
