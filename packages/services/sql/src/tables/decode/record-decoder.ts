import type { Result } from '@gregor/base'
import { type FetchedRecords, KafkaError, partitionText, type TopicPartition } from '@gregor/client'
import { type CodecCache, limitedJsonOf } from '@gregor/data'
import {
  type BatchHeader,
  hasLogAppendTime,
  headerOf,
  ProtocolError,
  type SkimmedRecord,
  type SkimmedRecords,
  skimRecords
} from '@gregor/protocol'
import type { ChildContext } from '@gregor/runtime/child'
import type { PayloadCodec } from '@gregor/schemas/engine'
import { type Chunk, CHUNK_ROWS_MAX } from '../../engine/chunk.ts'
import type { Findings } from '../inferred/findings.ts'
import type { TableDefinition } from '../table.ts'
import { ChangeReader } from './change-reader.ts'
import { HeadersVector } from './headers-vector.ts'
import { KeyReader } from './key-reader.ts'
import { setPrintable } from './printable.ts'
import { RowReader } from './row-reader.ts'
import { codecCacheOf, decode, type Decoded, schemaHeaderNames, writerOf } from './schema-decoder.ts'
import { readsOf, SchemaGuard } from './schema-guard.ts'
import { StringVector, Vector } from './vector.ts'

const CHUNK_BYTES_MAX = 2 << 20
const BATCH_BYTES_MAX = 128 << 20
/** The range of DuckDB's timestamps, in milliseconds on either side of 1970. */
const TIMESTAMP_MS_MAX = 9.2e15

export interface PartitionRecords {
  readonly place: TopicPartition
  readonly records: Pick<FetchedRecords, 'bytes' | 'batches' | 'fromOffset'>
  /** Records at this offset or later are skipped. */
  readonly endOffset?: number
  /** So are the records at these offsets. */
  readonly skipped?: ReadonlySet<number> | undefined
}

export interface DecoderOptions {
  readonly table: TableDefinition
  /** The value and metadata columns of each chunk. Values are not parsed unless one of these columns needs it. */
  readonly columns: readonly string[]
  /** Reports bad records even if no column needs the value. */
  readonly alwaysChecksValues?: boolean
  readonly findings?: Findings | undefined
  readonly onBadRecord: (partition: number, offset: number, problem: string) => void
}

export function skimBatch(place: TopicPartition, bytes: Buffer, header: BatchHeader): SkimmedRecords {
  try {
    return skimRecords(bytes, header, BATCH_BYTES_MAX)
  } catch (cause) {
    if (!(cause instanceof ProtocolError)) throw cause
    const message = `The batch at offset ${header.baseOffset} of ${partitionText(place)} cannot be decoded: ${cause.message}`
    throw new KafkaError(message, { retriable: false, cause })
  }
}

/** Converts record batches to chunks of typed columns. */
export class RecordDecoder {
  readonly #options: DecoderOptions
  readonly #rowReader: RowReader | undefined
  readonly #changes: ChangeReader | undefined
  readonly #guard: SchemaGuard | undefined
  readonly #keys: KeyReader
  readonly #codecs: CodecCache<PayloadCodec>
  /** The subjects of the keys and the values, if they are decoded. */
  readonly #subjects: Readonly<Record<'key' | 'value', string | undefined>>
  readonly #metadata
  #rows = 0
  #bytes = 0

  constructor(context: Pick<ChildContext, 'call'>, options: DecoderOptions) {
    const { table, columns, findings } = options
    const has = (name: string): boolean => columns.includes(name)
    const ifUsed = <Kind extends Vector>(name: string, vector: Kind): Kind | undefined =>
      has(name) ? vector : undefined
    const parsesValues =
      options.alwaysChecksValues === true ||
      table.envelope !== undefined ||
      has('_error') ||
      has('_value') ||
      table.columns.some(({ name }) => has(name))
    const { knownSchemas } = table
    const reads = knownSchemas && readsOf(knownSchemas, has)
    this.#options = options
    this.#rowReader = parsesValues ? new RowReader(table, has, table.inferred && findings, reads) : undefined
    this.#changes = table.envelope && new ChangeReader(table)
    this.#guard = reads && new SchemaGuard(table, knownSchemas, reads)
    this.#keys = new KeyReader(table, has)
    this.#codecs = codecCacheOf(context)
    this.#subjects = {
      key: table.hasKeySchema && has('_key') ? `${table.topic}-key` : undefined,
      value: parsesValues ? `${table.topic}-value` : undefined
    }
    this.#metadata = {
      _partition: ifUsed('_partition', new Vector(4)),
      _offset: ifUsed('_offset', new Vector(8)),
      _timestamp: ifUsed('_timestamp', new Vector(8)),
      _headers: ifUsed('_headers', new HeadersVector()),
      _value: ifUsed('_value', new StringVector()),
      _error: ifUsed('_error', new StringVector())
    }
  }

  /** Yields each chunk that becomes full. The remaining rows are kept for the next call or for `flush`. */
  async *decode({ place, records, endOffset = Infinity, skipped }: PartitionRecords): AsyncGenerator<Chunk> {
    for (const header of records.batches) {
      if (header.baseOffset >= endOffset) return
      const batch = skimBatch(place, records.bytes, header)
      const range = { partition: place.partition, from: records.fromOffset, end: endOffset, skipped, index: 0 }
      while (range.index < batch.records.length) {
        await this.#addRecords(batch, header, range)
        if (this.#isFull()) yield this.flush()!
      }
    }
  }

  retryLookups(): void {
    this.#codecs.retryLookups()
  }

  /** Returns the rows that are not part of a chunk yet, if there are any. */
  flush(): Chunk | undefined {
    const rows = this.#rows
    if (rows === 0) return undefined
    this.#rows = this.#bytes = 0
    const { table, columns } = this.#options
    const values = this.#rowReader?.take(rows)
    const changes = this.#changes?.take(rows)
    const metadata: Record<string, Vector | undefined> = { ...this.#keys.vectors, ...this.#metadata }
    const vectorOf = (name: string) =>
      values?.[table.columns.findIndex((column) => column.name === name)] ??
      changes?.get(name) ??
      metadata[name]!.take(rows)
    return { rows, columns: columns.map(vectorOf) }
  }

  #isFull(): boolean {
    return this.#rows === CHUNK_ROWS_MAX || this.#bytes >= CHUNK_BYTES_MAX
  }

  /** Stops when the chunk is full. It also stops if a schema must be loaded, and then returns a promise. */
  #addRecords(
    { bytes, records }: SkimmedRecords,
    header: BatchHeader,
    range: Pick<PartitionRecords, 'skipped'> & {
      readonly partition: number
      readonly from: number
      readonly end: number
      index: number
    }
  ): Promise<void> | undefined {
    const { _error: errors } = this.#metadata
    const { _partition: partitions, _offset: offsets, _timestamp: timestamps, _headers: headers } = this.#metadata
    const { schemas, inferred } = this.#options.table
    const writers = inferred ? undefined : this.#options.findings
    const needsJson = schemas !== 'registry' || this.#changes !== undefined || this.#options.columns.includes('_value')
    const isAppendTime = hasLogAppendTime(header.attributes)
    for (; range.index < records.length && !this.#isFull(); range.index++) {
      const record = records[range.index]!
      const offset = header.baseOffset + record.offsetDelta
      if (offset < range.from || offset >= range.end || range.skipped?.has(offset)) continue
      const openedKey = this.#open('key', bytes, record)
      if (openedKey?.kind === 'unloaded') return this.#codecs.load(openedKey.tag, this.#subjects.key)
      const opened = this.#open('value', bytes, record)
      if (opened?.kind === 'unloaded') return this.#codecs.load(opened.tag, this.#subjects.value)
      const key = openedKey && decode(openedKey, limitedJsonOf)
      const value = opened && decode(opened, needsJson ? limitedJsonOf : undefined)
      const row = this.#rows++
      this.#bytes += record.end - record.start + (value?.ok ? (value.value.json?.length ?? 0) : 0)
      partitions?.setInteger(row, range.partition)
      offsets?.setInteger(row, offset)
      if (timestamps)
        setTimestamp(timestamps, row, isAppendTime ? header.maxTimestamp : header.baseTimestamp + record.timestampDelta)
      headers?.setHeaders(row, bytes, record)
      const keyProblem = this.#keys.read(row, bytes, record, key)
      let problem = this.#setValue(row, bytes, record, value)
      if ((this.#guard ?? writers) && record.valueBytes >= 0) {
        const writer = value?.ok ? writerOf(opened!, value.value) : opened ? undefined : this.#rowReader?.carried
        const written = { partition: range.partition, offset, opened, problem }
        problem = (writer && this.#guard?.check(writer, written)) ?? problem
        if (writer) writers?.noteWriter(writer, problem === undefined, this.#guard?.isNew(written) ?? false)
      }
      problem ??= keyProblem
      if (problem === undefined) continue
      errors?.setText(row, problem)
      this.#options.onBadRecord(range.partition, offset, problem)
    }
    return undefined
  }

  #open(field: 'key' | 'value', bytes: Buffer, record: SkimmedRecord) {
    const subject = this.#subjects[field]
    const start = field === 'key' ? record.keyStart : record.valueStart
    const length = field === 'key' ? record.keyBytes : record.valueBytes
    if (subject === undefined || length < 0) return undefined
    const header = headerOf(bytes, record, schemaHeaderNames[field])
    // A schema prefix starts with 0 or 1.
    if (header == null && bytes[start]! > 1) return undefined
    return this.#codecs.open(bytes.subarray(start, start + length), header, subject)
  }

  #setValue(row: number, batch: Buffer, record: SkimmedRecord, decoded?: Result<Decoded, string>): string | undefined {
    const reader = this.#rowReader
    if (reader === undefined || record.valueBytes < 0) return undefined
    const { wholeValue, schemas } = this.#options.table
    const { typed, json } = decoded?.ok ? decoded.value : undecoded
    const bytes = json ?? batch
    const start = json ? 0 : record.valueStart
    const end = json ? json.length : start + record.valueBytes
    const isUndecodable = decoded?.ok === false && wholeValue !== 'text'
    const op = isUndecodable ? undefined : this.#changes?.read(row, bytes, start, end, batch, record)
    if (op === 't') this.#keys.setNull(row)
    if (op === 't' || op === 'd') return undefined
    let problem: string | undefined
    if (isUndecodable) problem = `the value cannot be decoded: ${decoded.error}`
    else if (typed && schemas === 'registry') problem = reader.readTyped(row, typed)
    else {
      const blanked = this.#changes?.withoutPlaceholders(start, end)
      problem = blanked ? this.#readJson(row, blanked, 0, blanked.length) : this.#readJson(row, bytes, start, end)
    }
    const { _value: values } = this.#metadata
    if (values !== undefined && (isUndecodable || !reader.isDeletion)) setPrintable(values, row, bytes, start, end)
    return problem
  }

  #readJson(row: number, bytes: Buffer, start: number, end: number): string | undefined {
    const problem = this.#rowReader!.read(row, bytes, start, end)
    const { table, findings } = this.#options
    if (table.inferred) findings?.note(bytes, start, end, this.#rowReader!.isMisfit)
    return problem
  }
}

const undecoded: Decoded = { typed: undefined, json: undefined }

/** The timestamp -1 means that the record has none. */
function setTimestamp(vector: Vector, row: number, timeMs: number): void {
  if (timeMs === -1 || Math.abs(timeMs) > TIMESTAMP_MS_MAX) return
  if (Number.isSafeInteger(timeMs * 1000)) vector.setInteger(row, timeMs * 1000)
  else vector.setBigInteger(row, BigInt(timeMs) * 1000n)
}
