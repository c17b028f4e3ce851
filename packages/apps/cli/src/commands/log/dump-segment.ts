import { count, printable, time } from '@gregor/base/format'
import { scanBatches } from '@gregor/log'
import {
  BATCH_HEADER_BYTES,
  CompressionCodec,
  compressionOf,
  controlRecordTypeOf,
  ControlRecordType,
  crcOf,
  hasLogAppendTime,
  hasValidCrc,
  isControl,
  isTransactional,
  type KafkaRecord,
  prepareZstd,
  ProtocolError,
  readBatchHeader,
  recordsOf
} from '@gregor/protocol'
import { copyRecord, recordJson } from '../consume/print-record.ts'
import type { DumpedFile } from './dumped-file.ts'
import type { Report } from '../../report.ts'

/** No valid batch decompresses to this size, so a batch that exceeds it is reported as corrupt. */
const DECOMPRESSED_BYTES_MAX = 1 << 30

const codecNames = Object.fromEntries(Object.entries(CompressionCodec).map(([name, id]) => [id, name.toLowerCase()]))

type DumpedBatch = ReturnType<typeof batchAt>

export async function dumpSegment(dumped: DumpedFile, options: { readonly records: boolean }): Promise<Report> {
  await prepareZstd()
  const batches: DumpedBatch[] = []
  const end = await scanBatches(dumped.file, {
    from: 0,
    to: dumped.sizeBytes,
    visit: (buffer, at, position) => {
      batches.push(batchAt(buffer, at, position, options))
      return true
    }
  })
  const broken = end.reason === 'broken'
  const bad = batches.filter(({ crcValid }) => !crcValid).length
  const records = batches.reduce((sum, batch) => sum + batch.count, 0)
  const left = dumped.sizeBytes - end.position
  const verdicts = [
    `${count(batches.length, 'batch', 'batches')} with ${count(records, 'record')} in ${dumped.sizeBytes} bytes`,
    bad === 0
      ? 'every CRC is correct'
      : `${count(bad, 'CRC')} WRONG: the segment is damaged, and Gregor stops using a replica with a damaged segment`
  ]
  if (broken)
    verdicts.push(
      `no complete batch begins at position ${end.position}: the ${left} bytes there are an incomplete write or are corrupt (a batch has at least ${BATCH_HEADER_BYTES} bytes)`
    )
  return {
    json: {
      file: dumped.path,
      kind: 'segment',
      sizeBytes: dumped.sizeBytes,
      endPosition: end.position,
      whole: !broken,
      batches: batches.map(({ records: own, ...batch }) =>
        own === undefined ? batch : { ...batch, records: own?.map((record) => jsonOf(record, batch.control)) ?? null }
      )
    },
    text: [...batches.flatMap(batchLines), verdicts.join('; ')].join('\n'),
    healthy: bad === 0 && !broken
  }
}

/** `records` is present with --records, and is null if the records cannot be decoded. */
function batchAt(buffer: Buffer, at: number, position: number, { records }: { readonly records: boolean }) {
  const header = readBatchHeader(buffer, at)
  const { attributes } = header
  return {
    position,
    sizeBytes: header.sizeBytes,
    baseOffset: header.baseOffset,
    lastOffset: header.lastOffset,
    count: header.count,
    leaderEpoch: header.leaderEpoch,
    compression: codecNames[compressionOf(attributes)] ?? `unknown ${compressionOf(attributes)}`,
    timestampType: hasLogAppendTime(attributes) ? 'append' : 'create',
    baseTimestamp: header.baseTimestamp,
    maxTimestamp: header.maxTimestamp,
    transactional: isTransactional(attributes),
    control: isControl(attributes),
    producerId: header.producerId,
    producerEpoch: header.producerEpoch,
    baseSequence: header.baseSequence,
    crc: crcOf(buffer, at),
    crcValid: hasValidCrc(buffer, at),
    records: records ? recordsAt(buffer, at) : undefined
  }
}

/** The records are copied, because the buffer is reused for the next part of the file. */
function recordsAt(buffer: Buffer, at: number): KafkaRecord[] | null {
  try {
    return Array.from(recordsOf(buffer, { at, decompressedBytesMax: DECOMPRESSED_BYTES_MAX }), copyRecord)
  } catch (error) {
    if (error instanceof ProtocolError) return null
    throw error
  }
}

function jsonOf(record: KafkaRecord, control: boolean): object {
  return { ...recordJson(record), ...(control && { marker: markerOf(record) }) }
}

const markerOf = ({ key }: KafkaRecord): string => {
  const type = controlRecordTypeOf(key)
  return type === ControlRecordType.COMMIT ? 'commit' : type === ControlRecordType.ABORT ? 'abort' : 'other'
}

function batchLines(batch: DumpedBatch): string[] {
  const kinds = [batch.transactional ? 'transactional' : '', batch.control ? 'control' : '', batch.compression]
  const producer =
    batch.producerId < 0 ? '' : ` producer ${batch.producerId}/${batch.producerEpoch} sequence ${batch.baseSequence}`
  const line = `@${batch.position} offsets ${batch.baseOffset}-${batch.lastOffset}: ${count(batch.count, 'record')}, ${batch.sizeBytes} bytes, epoch ${batch.leaderEpoch}, ${time(batch.maxTimestamp) ?? 'no time'}, ${kinds.filter(Boolean).join(' ')}${producer}, crc ${batch.crcValid ? 'ok' : 'WRONG'}`
  if (batch.records === undefined) return [line]
  if (batch.records === null) return [line, '    its records cannot be decoded']
  return [line, ...batch.records.map((record) => recordText(record, batch.control))]
}

function recordText(record: KafkaRecord, control: boolean): string {
  const { offset, timestamp, key, value, headers } = record
  const shown = (bytes: Buffer | null): string => (bytes === null ? 'null' : printable(bytes.toString('utf8')))
  const place = `    ${offset} ${time(timestamp) ?? 'no time'}`
  if (control) return `${place} ${markerOf(record)} marker`
  const tail = headers.map((header) => ` ${printable(header.key)}=${shown(header.value)}`).join('')
  return `${place} key ${shown(key)} value ${shown(value)}${tail === '' ? '' : ` headers${tail}`}`
}
