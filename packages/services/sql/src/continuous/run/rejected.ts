import { groupBy } from '@gregor/base'
import { recordSize, type TopicPartition } from '@gregor/client'
import type { KafkaRecord, NewRecord } from '@gregor/protocol'
import type { FailedRow } from './failed-rows.ts'
import { recordsOf } from './input-partition.ts'
import type { Rejection } from './step-input.ts'
import { shortMembersOf } from './unwritable-rows.ts'

/** Share groups use the same header names for their dead letters. */
const PREFIX = '__dlq.errors.'
export const CAUSE_HEADER = `${PREFIX}cause`
const DETAIL_HEADER = `${PREFIX}detail`
const FIELDS = ['topic', 'partition', 'offset', 'cause', 'message', 'timestamp'].map((name) => PREFIX + name)

/** Returns a copy of each rejected record, with its origin and the reason in additional headers. */
export function rejectedRecords(
  rejections: readonly Rejection[],
  { timestamp, bytesMax }: { readonly timestamp: number; readonly bytesMax: number }
): NewRecord[] {
  const records: NewRecord[] = []
  for (const [portion, own] of groupBy(rejections, (rejection) => rejection.portion)) {
    const byOffset = new Map(own.map((rejection) => [rejection.offset, rejection]))
    for (const record of recordsOf(portion)) {
      const rejection = byOffset.get(record.offset)
      if (rejection !== undefined) records.push({ ...copyOf(record, rejection, bytesMax), timestamp })
    }
  }
  return records
}

/** A row of the result has no single source record, so the headers only give the reason. */
export function rejectedRow(
  { key, value, cause, message }: FailedRow,
  { timestamp, bytesMax }: { readonly timestamp: number; readonly bytesMax: number }
): NewRecord {
  const headers = Object.entries({ cause, message }).map(([name, text]) => ({
    key: PREFIX + name,
    value: Buffer.from(text)
  }))
  const record = { key: key && Buffer.from(key), value: shortMembersOf(value), headers, timestamp, offset: 0 }
  return (
    [record, { ...record, value: null }].find((one) => recordSize(one) <= bytesMax) ?? {
      ...record,
      key: null,
      value: null
    }
  )
}

function copyOf(record: KafkaRecord, { portion, offset, cause, message }: Rejection, bytesMax: number): KafkaRecord {
  const fields = { ...portion.partition.place, offset, cause, message, timestamp: record.timestamp }
  const added = Object.entries(fields).map(([name, value]) => ({
    key: PREFIX + name,
    value: Buffer.from(String(value))
  }))
  const kept = record.headers.filter(({ key }) => added.every((header) => header.key !== key))
  const copy = { ...record, headers: [...kept, ...added] }
  if (recordSize(copy) <= bytesMax) return copy
  const detail = { key: DETAIL_HEADER, value: Buffer.from('the record is too large to be copied') }
  return { ...record, key: null, value: null, headers: [...added, detail] }
}

/** A record of the topic for rejected records. */
export interface Copy<Stored extends NewRecord = KafkaRecord> {
  readonly record: Stored
  readonly origin: TopicPartition & { readonly offset: number }
  readonly cause: string
  readonly message: string
  /** Release 0.3.0 did not copy the timestamp. */
  readonly timestamp: number | undefined
  /** False if the key and the value were too large to be copied. */
  readonly isWhole: boolean
}

/** Returns undefined for a record that is no copy, such as a failed row. */
export function parseCopy<Stored extends NewRecord>(record: Stored): Copy<Stored> | undefined {
  const { headers = [] } = record
  const [topic, partition, offset, cause, message = '', timestamp] = FIELDS.map((name) =>
    headers.findLast(({ key }) => key === name)?.value?.toString()
  )
  const origin = { topic: topic!, partition: Number(partition), offset: Number(offset) }
  if (topic === undefined || cause === undefined || !Number.isInteger(origin.partition + origin.offset))
    return undefined
  return {
    record,
    origin,
    cause,
    message,
    timestamp: timestamp === undefined ? undefined : Number(timestamp),
    isWhole: headers.at(-1)?.key !== DETAIL_HEADER
  }
}

export const ownHeadersOf = ({ headers }: KafkaRecord): KafkaRecord['headers'] =>
  headers.filter(({ key }) => !FIELDS.includes(key))

export const causesOf = (copies: readonly NewRecord[]): string[] =>
  copies.flatMap((copy) => parseCopy(copy)?.cause ?? [])

export const originText = ({ topic, partition, offset }: Copy['origin']): string =>
  `offset ${offset} of ${topic}-${partition}`

/** Returns a copy for a record that has been rejected again. */
export function withReason(
  { key, value, headers }: KafkaRecord,
  { cause, message }: Pick<Copy, 'cause' | 'message'>,
  timestamp: number
): NewRecord {
  const texts = new Map([
    [CAUSE_HEADER, cause],
    [`${PREFIX}message`, message]
  ])
  const changed = headers.map((header) =>
    texts.has(header.key) ? { key: header.key, value: Buffer.from(texts.get(header.key)!) } : header
  )
  return { key, value, headers: changed, timestamp }
}
