import { Offset } from '@gregor/base'
import { count, time } from '@gregor/base/format'
import { OFFSET_INDEX_ENTRY_BYTES, readOffsetEntry, readTimeEntry, TIME_INDEX_ENTRY_BYTES } from '@gregor/log'
import { type DumpedFile, readAll } from './dumped-file.ts'
import { type Cell, table } from '../../format/table.ts'
import type { Report } from '../../report.ts'

interface IndexForm<Entry> {
  readonly kind: string
  readonly entryBytes: number
  readonly read: (bytes: Buffer, at: number) => Entry
  readonly heads: readonly string[]
  readonly row: (entry: Entry) => readonly Cell[]
  readonly rises: (before: Entry, entry: Entry) => boolean
}

export function dumpOffsetIndex(file: DumpedFile, baseOffset: number): Promise<Report> {
  return dumpIndex(file, {
    kind: 'offset index',
    entryBytes: OFFSET_INDEX_ENTRY_BYTES,
    read: (bytes, at) => {
      const { lastOffset, position } = readOffsetEntry(bytes, at, Offset(baseOffset))
      return { offset: lastOffset, position }
    },
    heads: ['offset', 'position'],
    row: ({ offset, position }) => [offset, position],
    rises: (before, entry) => entry.offset > before.offset && entry.position > before.position
  })
}

/** A `.timeindex` entry guarantees that no batch at or before its offset has a later timestamp. */
export function dumpTimeIndex(file: DumpedFile, baseOffset: number): Promise<Report> {
  return dumpIndex(file, {
    kind: 'time index',
    entryBytes: TIME_INDEX_ENTRY_BYTES,
    read: (bytes, at) => {
      const { timestampMs, offset } = readTimeEntry(bytes, at, Offset(baseOffset))
      return { timestamp: timestampMs, offset }
    },
    heads: ['time', 'offset'],
    row: ({ timestamp, offset }) => [time(timestamp), offset],
    rises: (before, entry) => entry.timestamp > before.timestamp && entry.offset >= before.offset
  })
}

const ABORTED_ENTRY_BYTES = 34

/** A `.txnindex` lists aborted transactions (KIP-98). Each entry is an int16 version and four int64 fields. */
export function dumpTransactionIndex(file: DumpedFile): Promise<Report> {
  const int64 = (bytes: Buffer, at: number): number => Number(bytes.readBigInt64BE(at))
  return dumpIndex(file, {
    kind: 'transaction index',
    entryBytes: ABORTED_ENTRY_BYTES,
    read: (bytes, at) => ({
      version: bytes.readInt16BE(at),
      producerId: int64(bytes, at + 2),
      firstOffset: int64(bytes, at + 10),
      lastOffset: int64(bytes, at + 18),
      lastStableOffset: int64(bytes, at + 26)
    }),
    heads: ['producer', 'first offset', 'last offset', 'last stable offset'],
    row: (entry) => [entry.producerId, entry.firstOffset, entry.lastOffset, entry.lastStableOffset],
    rises: (before, entry) => entry.lastOffset > before.lastOffset
  })
}

async function dumpIndex<Entry>(file: DumpedFile, form: IndexForm<Entry>): Promise<Report> {
  const { kind, entryBytes } = form
  const bytes = await readAll(file)
  const used = withoutPadding(bytes, entryBytes)
  const entries: Entry[] = []
  for (let at = 0; at + entryBytes <= used; at += entryBytes) entries.push(form.read(bytes, at))
  const falls = entries.findIndex((entry, index) => index > 0 && !form.rises(entries[index - 1]!, entry))
  const torn = used % entryBytes
  const verdicts = [count(entries.length, 'entry', 'entries')]
  if (bytes.length > used) verdicts.push(`${bytes.length - used} bytes are preallocated`)
  if (falls >= 0)
    verdicts.push(
      `entry ${falls} is NOT ASCENDING: the index is damaged; if you delete it, the broker rebuilds it at its next start`
    )
  if (torn > 0) verdicts.push(`${torn} bytes at the end are an incomplete entry`)
  const rows = entries.map((entry, index) => [index, ...form.row(entry)])
  return {
    json: { file: file.path, kind, sizeBytes: bytes.length, ascending: falls < 0, tornBytes: torn, entries },
    text: `${entries.length === 0 ? '' : `${table(['entry', ...form.heads], rows)}\n`}${verdicts.join('; ')}`,
    healthy: falls < 0 && torn === 0
  }
}

/** Returns the size without trailing zeros, because Kafka preallocates the index of an active segment. */
function withoutPadding(bytes: Buffer, entryBytes: number): number {
  let end = bytes.length
  while (end >= entryBytes && bytes.subarray(end - entryBytes, end).every((byte) => byte === 0)) end -= entryBytes
  return end
}
