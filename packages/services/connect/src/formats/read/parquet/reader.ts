import { prepareZstd } from '@gregor/protocol'
import { type ColumnMetaData, type FileMetaData, parquetMetadata, parquetSchema, type RowGroup } from 'hyparquet'
import { bytesOf, ByteStream, decoding, tooLarge } from '../byte-stream.ts'
import {
  CutFile,
  type FileReader,
  type FileRow,
  GROUP_BYTES,
  GROUP_ROWS,
  type InputFile,
  UnreadableFile
} from '../reader.ts'
import { assemblerOf } from './assembler.ts'
import { compressors } from './codecs.ts'
import type { Column } from './column.ts'

/** The length of the footer and the magic number. */
const TRAILER_BYTES = 8
/** The total read-ahead of all columns. */
const READ_AHEAD_BYTES = 8 << 20

async function metadataOf(file: InputFile, bytesMax: number): Promise<FileMetaData> {
  const trailer = await bytesOf(file.read(Math.max(0, file.size - TRAILER_BYTES), file.size))
  const magic = trailer.toString('latin1', 4)
  if (magic === 'PARE') throw new UnreadableFile('it is encrypted')
  const length = magic === 'PAR1' ? trailer.readUInt32LE() + TRAILER_BYTES : Infinity
  if (length > file.size)
    throw new CutFile('it is truncated, or it is not a Parquet file; check format and file.pattern')
  if (length > bytesMax) throw tooLarge('its footer', bytesMax)
  const footer = await bytesOf(file.read(file.size - length, file.size))
  return decoding('its footer', () => parquetMetadata(new Uint8Array(footer).buffer, { geoparquet: false }))
}

/** Reads a range in separate requests, to avoid keeping one transfer open per column. */
async function* windowsOf(file: InputFile, start: number, end: number, windowBytes: number): AsyncGenerator<Buffer> {
  for (let at = start; at < end; at += windowBytes) yield await bytesOf(file.read(at, Math.min(end, at + windowBytes)))
}

function rangeOf(chunk: ColumnMetaData, fileSize: number): readonly [number, number] {
  // Some writers store 0 if there is no dictionary.
  const start = Math.min(
    ...[chunk.dictionary_page_offset, chunk.data_page_offset].map(Number).filter((offset) => offset > 0)
  )
  const end = start + Number(chunk.total_compressed_size)
  if (!(end <= fileSize)) throw new UnreadableFile('its footer points beyond the end of the file')
  return [start, end]
}

async function openGroup(file: InputFile, group: RowGroup, columns: readonly Column[]): Promise<void> {
  const chunks = group.columns.flatMap(({ meta_data: chunk, file_path: path }) => (chunk && !path ? chunk : []))
  if (chunks.length !== columns.length)
    throw new UnreadableFile('some of its columns are encrypted or are stored in other files')
  const codec = chunks.find((chunk) => chunk.codec !== 'UNCOMPRESSED' && !(chunk.codec in compressors))?.codec
  if (codec !== undefined)
    throw new UnreadableFile(`its codec ${codec} is not supported; use one of ${Object.keys(compressors).join(', ')}`)
  if (chunks.some((chunk) => chunk.codec === 'ZSTD')) await prepareZstd()
  const ranges = chunks.map((chunk) => rangeOf(chunk, file.size))
  const [first, last] = [Math.min(...ranges.map(([start]) => start)), Math.max(...ranges.map(([, end]) => end))]
  const whole = last - first <= READ_AHEAD_BYTES ? await bytesOf(file.read(first, last)) : undefined
  for (const [index, [start, end]] of ranges.entries()) {
    const share = Math.max(64 << 10, Math.ceil((READ_AHEAD_BYTES * (end - start)) / (last - first)))
    const bytes = whole ? once(whole.subarray(start - first, end - first)) : windowsOf(file, start, end, share)
    columns[index]!.open(chunks[index]!, new ByteStream(bytes, start))
  }
}

async function* once(bytes: Buffer): AsyncGenerator<Buffer> {
  yield bytes
}

export const parquetReader = (bytesMax: number): FileReader =>
  async function* (file, from) {
    const metadata = await metadataOf(file, bytesMax)
    const { schema, columns, read } = decoding('its schema', () => assemblerOf(parquetSchema(metadata), bytesMax))
    let line = 0
    for (const group of metadata.row_groups) {
      const end = line + Number(group.num_rows)
      if (end <= Math.max(line, from.line)) {
        line = end
        continue
      }
      await openGroup(file, group, columns)
      while (line < end) {
        for (const column of columns) if (column.wholeRows < 1) await column.fill()
        const start = line
        const last = Math.min(end, line + GROUP_ROWS, ...columns.map(({ wholeRows }) => line + wholeRows))
        const rows: FileRow[] = []
        for (const column of columns) column.bytesRead = 0
        line = decoding(`a row after row ${start}`, () => {
          let row = start
          while (row < last && columns.reduce((sum, { bytesRead }) => sum + bytesRead, 0) < GROUP_BYTES) {
            const value = read()
            if (++row > from.line) rows.push({ line: row, schema, value, next: { byte: 0, line: row } })
          }
          return row
        })
        for (const column of columns) column.rowStarts -= line - start
        if (rows.length > 0) yield rows
      }
    }
  }
