import { configsOfOne } from '@gregor/admin/configs'
import { count } from '@gregor/base/format'
import {
  DEFAULT_BATCH_BYTES_MAX,
  holdBack,
  ifAllowed,
  InvalidInputError,
  LongLineError,
  partitionOfKey,
  Producer,
  unknownPartition
} from '@gregor/client'
import { CompressionCodec } from '@gregor/protocol'
import { CommandError, isExpected } from '../../errors.ts'
import type { RecordEncoder } from '../schemas/record-encoder.ts'
import type { CsvFlags } from './csv-records.ts'
import { type LineForm, LineParser, type LineRecord } from './record-lines.ts'
import type { TerminalSession } from '../../terminal-session.ts'
import type { Report } from '../../report.ts'

export interface ProduceOptions extends LineForm, CsvFlags {
  readonly message?: string
  readonly partition?: number
  readonly acks: 'all' | '1' | '0'
  readonly compression: Lowercase<keyof typeof CompressionCodec>
}

const acksNumbers = { all: -1, '1': 1, '0': 0 } as const

/** If the input is no larger than this, all of it is validated before the first record is written. */
const holdLimits = { bytesMax: 32 << 20, quietMs: 100 }
/** The hard limit for the length of a line. */
const READ_BYTES_MAX = 512 << 20

interface Written {
  readonly partition: number
  readonly records: number
  /** Null with acks=0. */
  readonly firstOffset: number | null
  readonly lastOffset: number | null
}

/** Records with the same key keep their order. */
export async function produce(session: TerminalSession, topic: string, options: ProduceOptions): Promise<Report> {
  checkOptions(options)
  const partitions = (await session.cluster.topic(topic)).partitions.length
  checkPartition(topic, options.partition, partitions)
  const written = new Map<number, Written>()
  const messageBytesMax = await messageBytesMaxOf(session, topic)
  const producer = new Producer(session, {
    acks: acksNumbers[options.acks],
    compression: CompressionCodec[options.compression.toUpperCase() as keyof typeof CompressionCodec],
    batchBytesMax: Math.min(DEFAULT_BATCH_BYTES_MAX, messageBytesMax),
    onWritten: ({ partition }, records, baseOffset) => note(written, partition, records, baseOffset)
  })
  try {
    // Race against `failed` so that a write failure is reported immediately, not when the next line arrives.
    const writing = writeLines(session, { topic, partitions, messageBytesMax, producer, options })
    await Promise.race([writing, producer.failed])
    return report(topic, written)
  } catch (caught) {
    const error = caught instanceof LongLineError ? explained(caught, topic, options) : caught
    const before = recordsIn(written)
    if (!isExpected(error) || before === 0) throw error
    throw new CommandError(`${error.message} (${count(before, 'record')} written before the failure)`, { cause: error })
  }
}

interface Writing {
  readonly topic: string
  readonly partitions: number
  /** The topic's max.message.bytes. */
  readonly messageBytesMax: number
  readonly producer: Producer
  readonly options: ProduceOptions
}

/** A group of lines that arrived together. Their records have already been appended to the producer. */
interface Block {
  readonly records: number
  readonly bytes: number
}

async function writeLines(session: TerminalSession, writing: Writing): Promise<void> {
  const { producer } = writing
  const checked = holdBack(queued(session, writing), ({ bytes }) => bytes, { ...holdLimits, pause: session.pause })
  let records = 0
  for await (const block of checked) {
    // Nothing has been written yet.
    if (session.stopping.aborted && records === 0) return
    records += block.records
    await producer.ready()
    session.progress(records)
    if (session.stopping.aborted) break
  }
  await producer.flush()
}

const csvFlags = {
  separator: '--separator',
  keyColumn: '--key-column',
  headerLine: '--header-line',
  columns: '--columns',
  ignoreColumn: '--ignore-column',
  decimalMark: '--decimal-mark',
  dateOrder: '--date-order'
} satisfies Record<keyof CsvFlags, string>

/** Rejects options that would have no effect. */
function checkOptions(options: ProduceOptions): void {
  const { lines, schema, keySchema, keySeparator, keyColumn } = options
  const require = (isMet: boolean, message: string): void => {
    if (!isMet) throw new InvalidInputError(message)
  }
  for (const [name, flag] of Object.entries(csvFlags))
    require(lines === 'csv' || options[name as keyof CsvFlags] === undefined, `${flag} needs --lines csv`)
  require(lines !== 'csv' || keySeparator === undefined, 'with --lines csv, choose the key with --key-column')
  require(options.message === undefined || schema !== undefined, '--message needs --schema')
  for (const name of ['decimalMark', 'dateOrder'] as const)
    require(options[name] === undefined ||
      (schema ?? keySchema) !==
        undefined, `${csvFlags[name]} needs --schema; without a schema, every cell is written as text`)
  const hasKeys = lines === 'json' || (keySeparator ?? keyColumn) !== undefined
  require(keySchema === undefined ||
    hasKeys, '--key-schema needs keys: add --key-separator, --key-column or --lines json')
}

function explained(error: LongLineError, topic: string, options: ProduceOptions): CommandError {
  if (!isStoredAsItIs(options)) return error
  return new CommandError(
    `${error.message}, the max.message.bytes of topic ${topic}; compress it with -z zstd, or raise the limit with \`gregor configs set topic ${topic} max.message.bytes=…\``,
    { cause: error }
  )
}

async function* queued(session: TerminalSession, writing: Writing): AsyncGenerator<Block> {
  const { topic, partitions, producer, options } = writing
  // Within one block of input, all keyless records go to the same partition. The next block uses the next partition.
  let sticky = session.clock.wallMs() % partitions
  for await (const records of recordsOf(session, writing)) {
    if (options.lines === 'json') for (const { partition } of records) checkPartition(topic, partition, partitions)
    let bytes = 0
    for (const record of records) {
      const byKey = record.key === null ? sticky : partitionOfKey(record.key, partitions)
      bytes += producer.append(topic, record.partition ?? options.partition ?? byKey, record)
    }
    if (records.length > 0) yield { records: records.length, bytes }
    sticky = (sticky + 1) % partitions
  }
}

/** Loads the CSV and schema code only if the input needs it. */
async function* recordsOf(session: TerminalSession, writing: Writing): AsyncGenerator<readonly LineRecord[]> {
  const { topic, options } = writing
  const openEncoder = async () =>
    (await import('../schemas/record-encoder.ts')).RecordEncoder.open(session, topic, options)
  let encoder: RecordEncoder | undefined =
    (options.schema ?? options.keySchema) === undefined ? undefined : await openEncoder()
  if (options.lines === 'csv') {
    const { csvRecords } = await import('./csv-records.ts')
    const reading = { ...options, lineBytesMax: lineBytesMax(writing), schemas: encoder?.types ?? {} }
    for await (const records of csvRecords(session, session.input(), reading))
      yield (await encoder?.encode(records)) ?? records
    return
  }
  const parser = new LineParser(options, session.remark)
  for await (const lines of session.lines(lineBytesMax(writing), options)) {
    const records = parser.recordsOf(lines, session.clock.wallMs())
    if (options.lines === 'json' && records.some(({ keySchema, valueSchema }) => keySchema ?? valueSchema))
      encoder ??= await openEncoder()
    yield encoder === undefined ? records : await encoder.encode(records)
  }
}

const isStoredAsItIs = ({ lines, compression, schema }: ProduceOptions): boolean =>
  lines !== 'json' && compression === 'none' && schema === undefined

/**
 * Returns the length of the longest line that could fit in a record. This limit allows input that has no line breaks to
 * be rejected early. With JSON input, a schema or compression, the record size is not known until the line is complete.
 */
function lineBytesMax({ messageBytesMax, options }: Writing): number {
  return isStoredAsItIs(options) ? messageBytesMax : READ_BYTES_MAX
}

async function messageBytesMaxOf({ cluster }: TerminalSession, topic: string): Promise<number> {
  const configs = await ifAllowed(configsOfOne(cluster, { kind: 'topic', name: topic }, ['max.message.bytes']))
  return Number(configs?.[0]?.value ?? READ_BYTES_MAX)
}

function checkPartition(topic: string, partition: number | undefined, partitions: number): void {
  if (partition !== undefined && partition >= partitions) throw unknownPartition({ topic, partition }, partitions)
}

const recordsIn = (written: ReadonlyMap<number, Written>): number =>
  [...written.values()].reduce((sum, { records }) => sum + records, 0)

function note(written: Map<number, Written>, partition: number, records: number, baseOffset: number): void {
  const [first, lastOffset] = baseOffset < 0 ? [null, null] : [baseOffset, baseOffset + records - 1]
  const { records: before = 0, firstOffset = first } = written.get(partition) ?? {}
  written.set(partition, { partition, records: before + records, firstOffset, lastOffset })
}

function report(topic: string, written: ReadonlyMap<number, Written>): Report {
  const records = recordsIn(written)
  const partitions = [...written.values()].toSorted((a, b) => a.partition - b.partition)
  const where = partitions.map(({ partition, firstOffset, lastOffset }) =>
    firstOffset === null ? `${partition} (not acknowledged)` : `${partition} (offsets ${firstOffset} to ${lastOffset})`
  )
  const text =
    records === 0
      ? `the input was empty: nothing was written to ${topic}`
      : `${count(records, 'record')} written to ${topic}, ${partitions.length === 1 ? 'partition' : 'partitions'} ${where.join(', ')}`
  return { json: { topic, records, partitions }, text }
}
