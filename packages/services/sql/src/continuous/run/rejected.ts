import { groupBy } from '@gregor/base'
import { FetchedRecords, recordSize } from '@gregor/client'
import type { KafkaRecord, NewRecord } from '@gregor/protocol'
import type { FailedRow } from './failed-rows.ts'
import type { Rejection } from './step-input.ts'
import { shortMembersOf } from './unwritable-rows.ts'

/** Share groups use the same header names for their dead letters. */
const PREFIX = '__dlq.errors.'
export const CAUSE_HEADER = `${PREFIX}cause`

/** Returns a copy of each rejected record, with its origin and the reason in additional headers. */
export function rejectedRecords(
  rejections: readonly Rejection[],
  { timestamp, bytesMax }: { readonly timestamp: number; readonly bytesMax: number }
): NewRecord[] {
  const records: NewRecord[] = []
  for (const [portion, own] of groupBy(rejections, (rejection) => rejection.portion)) {
    const byOffset = new Map(own.map((rejection) => [rejection.offset, rejection]))
    for (const { records: fetched, endOffset } of portion.slices) {
      for (const record of new FetchedRecords(fetched.bytes, fetched.batches, fetched.fromOffset)) {
        const rejection = record.offset < endOffset ? byOffset.get(record.offset) : undefined
        if (rejection !== undefined) records.push({ ...copyOf(record, rejection, bytesMax), timestamp })
      }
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
  const fields = { ...portion.partition.place, offset, cause, message }
  const added = Object.entries(fields).map(([name, value]) => ({
    key: PREFIX + name,
    value: Buffer.from(String(value))
  }))
  const kept = record.headers.filter(({ key }) => added.every((header) => header.key !== key))
  const copy = { ...record, headers: [...kept, ...added] }
  if (recordSize(copy) <= bytesMax) return copy
  const detail = { key: `${PREFIX}detail`, value: Buffer.from('the record is too large to be copied') }
  return { ...record, key: null, value: null, headers: [...added, detail] }
}

/** Names the record of which a rejected record is a copy. */
export function originOf({ headers = [] }: Pick<NewRecord, 'headers'>): string {
  const textOf = (name: string): string | undefined =>
    headers.findLast(({ key }) => key === PREFIX + name)?.value?.toString()
  return `offset ${textOf('offset')} of ${textOf('topic')}-${textOf('partition')}`
}
