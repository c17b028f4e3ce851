import { crc32, inflateRawSync } from 'node:zlib'
import { CompressionCodec, decompress, prepareZstd } from '@gregor/protocol'
import { AvroReader } from '@gregor/schemas/engine'
import { avroFileValues } from '../../converters/registry/formats.ts'
import { ByteStream, checksumOf, decoding, tooLarge } from './byte-stream.ts'
import {
  CutFile,
  type FileReader,
  type FileRow,
  GROUP_BYTES,
  GROUP_ROWS,
  type InputFile,
  UnreadableFile
} from './reader.ts'

const MAGIC = 'Obj\u0001'
const SYNC_BYTES = 16

const codecs = new Map<string, (data: Buffer, bytesMax: number) => Buffer>([
  ['null', (data) => data],
  ['deflate', (data, bytesMax) => inflateRawSync(data, { maxOutputLength: bytesMax })],
  [
    'snappy',
    (data, bytesMax) => {
      const block = decompress(CompressionCodec.SNAPPY, data.subarray(0, -4), bytesMax)
      if (crc32(block) !== data.readUInt32BE(data.length - 4)) throw new Error('its checksum does not match')
      return block
    }
  ],
  ['zstandard', (data, bytesMax) => decompress(CompressionCodec.ZSTD, data, bytesMax)]
])

/** Adapts a parser of Avro values to `ByteStream.header`. */
const measured =
  <Value>(parse: (input: AvroReader) => Value) =>
  (bytes: Buffer): [Value, number] => {
    const input = new AvroReader(bytes)
    return [parse(input), bytes.length - input.left]
  }

function parseHeader(input: AvroReader): { readonly metadata: ReadonlyMap<string, string>; readonly sync: Buffer } {
  const metadata = new Map<string, string>()
  input.bytes(MAGIC.length)
  for (let count = input.count(); count !== 0; count = input.count()) {
    // A negative count is followed by a size in bytes.
    if (count < 0) input.count()
    for (let left = Math.abs(count); left > 0; left--) metadata.set(input.bytes().toString(), input.bytes().toString())
  }
  return { metadata, sync: input.bytes(SYNC_BYTES) }
}

async function headerOf(file: InputFile, bytesMax: number) {
  const stream = new ByteStream(file.read(0, file.size), 0)
  try {
    const start = (await stream.peek(MAGIC.length)).toString('latin1', 0, MAGIC.length)
    if (start !== MAGIC) {
      const Unreadable = MAGIC.startsWith(start) ? CutFile : UnreadableFile
      throw new Unreadable('it is not an Avro container file; check format and file.pattern')
    }
    return { ...(await stream.header(bytesMax, measured(parseHeader))), end: stream.position }
  } finally {
    await stream.close()
  }
}

/** Reads object container files, as the Avro specification defines them. */
export function avroReader(bytesMax: number): FileReader {
  // Files in the same directory usually share a schema, and converters cache their results per schema object.
  let cached: ({ readonly text: string } & ReturnType<typeof avroFileValues>) | undefined
  return async function* (file, from) {
    const { metadata, sync, end } = await headerOf(file, bytesMax)
    const codec = metadata.get('avro.codec') ?? 'null'
    const expand = codecs.get(codec)
    if (expand === undefined)
      throw new UnreadableFile(
        `its codec ${JSON.stringify(codec)} is not supported; use one of ${[...codecs.keys()].join(', ')}`
      )
    if (codec === 'zstandard') await prepareZstd()
    const text = metadata.get('avro.schema') ?? ''
    if (cached?.text !== text) cached = { text, ...decoding('its schema', () => avroFileValues(text)) }
    const { schema, read } = cached
    const start = Math.max(end, from.byte)
    const stream = new ByteStream(file.read(start, file.size), start)
    let line = from.line - (from.blockRows ?? 0)
    let blockEnd = from.blockEnd ?? start
    let blockChecksum = from.blockChecksum ?? (await checksumOf(file, start))
    let rows: FileRow[] = []
    let groupStart = 0
    let expandedBytes = 0
    try {
      while (stream.position < file.size) {
        const byte = stream.position
        const part = `the block at byte ${byte}`
        const [[count, size], head] = await stream.header(32, (bytes) => {
          const [counts, length] = measured((input) => [input.count(), input.count()] as const)(bytes)
          return [[counts, bytes.subarray(0, length)] as const, length]
        })
        if (count < 0 || size < 0) throw new UnreadableFile(`${part} is damaged`)
        if (Math.max(count, size) > bytesMax) throw tooLarge(part, bytesMax)
        const data = await stream.take(size)
        if (!sync.equals(await stream.take(SYNC_BYTES))) throw new UnreadableFile(`${part} is damaged`)
        if (stream.position > blockEnd) {
          blockChecksum = [head, data, sync].reduce((sum, bytes) => crc32(bytes, sum), blockChecksum)
          blockEnd = stream.position
        }
        const block = decoding(`${part}, whose size is limited to block.max.bytes (${bytesMax}),`, () =>
          expand(data, bytesMax)
        )
        const input = new AvroReader(block)
        expandedBytes += block.length
        for (let blockRows = 1; blockRows <= count; blockRows++) {
          const value = decoding(part, () => read(input))
          if (blockRows === count && input.left > 0) throw new UnreadableFile(`${part} is longer than its rows`)
          if (++line > from.line)
            rows.push({ line, schema, value, next: { byte, line, blockRows, blockEnd, blockChecksum } })
          if (rows.length < GROUP_ROWS && expandedBytes - input.left - groupStart < GROUP_BYTES) continue
          yield rows
          rows = []
          groupStart = expandedBytes - input.left
        }
      }
    } catch (error) {
      // The rows before a damaged block are intact.
      if (error instanceof UnreadableFile) yield rows
      throw error
    } finally {
      await stream.close()
    }
    yield rows
  }
}
