import { crc32 } from 'node:zlib'
import type { ColumnMetaData, DecodedArray, SchemaTree } from 'hyparquet'
import { parquetHeader } from 'hyparquet/src/column.js'
import { DEFAULT_PARSERS } from 'hyparquet/src/convert.js'
import { decompressPage, readDataPage, readDataPageV2 } from 'hyparquet/src/datapage.js'
import { readPlain } from 'hyparquet/src/plain.js'
import type { Value } from '@gregor/data'
import { type ByteStream, decoding, tooLarge } from '../byte-stream.ts'
import { UnreadableFile } from '../reader.ts'
import { compressors } from './codecs.ts'
import type { LeafType } from './leaf-types.ts'

type PageHeader = ReturnType<typeof parquetHeader>

interface Page {
  readonly count: number
  /** The definition levels. Empty if no value is null. */
  readonly definitions: readonly number[]
  /** Empty if the column is not repeated. */
  readonly repetitions: readonly number[]
  readonly values: DecodedArray
  readonly dictionary: readonly Value[] | undefined
}

const readerOf = (bytes: Uint8Array) => ({
  view: new DataView(bytes.buffer, bytes.byteOffset, bytes.length),
  offset: 0
})

/** A cursor over one column of a row group. It decodes a page at a time, because a row group may not fit in memory. */
export class Column {
  readonly path: readonly SchemaTree[]
  /** The size of the strings and byte arrays that were read. The caller resets it. */
  bytesRead = 0
  /** The number of unread rows that start in the decoded pages. The caller decrements it. */
  rowStarts = 0
  readonly #type: LeafType
  readonly #bytesMax: number
  #chunk!: ColumnMetaData
  #stream!: ByteStream
  #entriesLeft = 0
  #dictionary: Value[] | undefined
  #pages: Page[] = []
  #entryAt = 0
  #valueAt = 0

  constructor(path: readonly SchemaTree[], type: LeafType, bytesMax: number) {
    this.path = path
    this.#type = type
    this.#bytesMax = bytesMax
  }

  open(chunk: ColumnMetaData, stream: ByteStream): void {
    this.#chunk = chunk
    this.#stream = stream
    this.#entriesLeft = Number(chunk.num_values)
    this.#dictionary = undefined
    this.#pages = []
    this.#entryAt = this.#valueAt = this.rowStarts = 0
  }

  /** The last row of a page may continue in the next page. */
  get wholeRows(): number {
    return this.#entriesLeft > 0 ? this.rowStarts - 1 : this.rowStarts
  }

  get definition(): number {
    return this.#pages[0]!.definitions[this.#entryAt] ?? Infinity
  }

  get repetition(): number {
    return this.#pages[0]?.repetitions[this.#entryAt] ?? 0
  }

  /** Advances past the current entry without reading a value. */
  skip(): void {
    if (++this.#entryAt < this.#pages[0]!.count) return
    this.#pages.shift()
    this.#entryAt = this.#valueAt = 0
  }

  value(): Value {
    const { values, dictionary } = this.#pages[0]!
    const stored = values[this.#valueAt++] as number | undefined
    const value =
      stored === undefined ? undefined : dictionary ? dictionary[stored] : this.#type.convert(stored as never)
    if (value === undefined) throw new Error('a page has fewer values than it declares')
    this.bytesRead += typeof value === 'string' || value instanceof Uint8Array ? value.length + 8 : 8
    this.skip()
    return value
  }

  /** Decodes pages until a whole row is available. */
  async fill(): Promise<void> {
    const part = `a page of its column ${JSON.stringify(this.#chunk.path_in_schema.join('.'))}`
    for (let rowBytes = 0; this.wholeRows < 1;) {
      if (this.#entriesLeft <= 0) throw new UnreadableFile(`${part} is missing`)
      const header = await this.#stream.header(this.#bytesMax, (bytes) => {
        const reader = readerOf(bytes)
        const parsed = parquetHeader(reader)
        // The parser does not throw at the end of its input, so the header may be incomplete.
        if (reader.offset >= bytes.length && parsed.compressed_page_size !== 0) throw new Error('incomplete')
        return [parsed, reader.offset]
      })
      const { compressed_page_size: stored, uncompressed_page_size: expanded } = header
      const count =
        (header.data_page_header ?? header.data_page_header_v2 ?? header.dictionary_page_header)?.num_values ?? 0
      if (!(stored >= 0 && expanded >= 0 && count >= 0)) throw new UnreadableFile(`${part} is damaged`)
      if (Math.max(stored, expanded, count, rowBytes) > this.#bytesMax) throw tooLarge(part, this.#bytesMax)
      const bytes = await this.#stream.take(stored)
      if (header.crc !== undefined && header.crc >>> 0 !== crc32(bytes))
        throw new UnreadableFile(`${part} has a wrong checksum`)
      decoding(part, () => this.#add(header, bytes, count))
      if (header.type !== 'DICTIONARY_PAGE') rowBytes += Math.max(expanded, count)
    }
  }

  #add(header: PageHeader, bytes: Buffer, count: number): void {
    const { type, codec, path_in_schema: pathInSchema } = this.#chunk
    const { element } = this.path.at(-1)!
    const expand = () => decompressPage(bytes, header.uncompressed_page_size, codec, compressors)
    if (count === 0) return
    if (header.type === 'DICTIONARY_PAGE') {
      const values = readPlain(readerOf(expand()), type, count, element.type_length)
      this.#dictionary = Array.from(values as ArrayLike<unknown>, (value) => this.#type.convert(value as never))
      return
    }
    const decoder = {
      pathInSchema,
      type,
      element,
      schemaPath: [...this.path],
      codec,
      compressors,
      parsers: DEFAULT_PARSERS
    }
    const { data_page_header: first, data_page_header_v2: second } = header
    const page = first ? readDataPage(expand(), first, decoder) : readDataPageV2(bytes, header, decoder)
    const { definitionLevels: definitions = [], repetitionLevels: repetitions, dataPage: values } = page
    const dictionary = (first ?? second)!.encoding.endsWith('_DICTIONARY') ? (this.#dictionary ?? []) : undefined
    this.#pages.push({ count, definitions, repetitions, values, dictionary })
    this.#entriesLeft -= count
    this.rowStarts += repetitions.reduce((starts, level) => (level === 0 ? starts : starts - 1), count)
  }
}
