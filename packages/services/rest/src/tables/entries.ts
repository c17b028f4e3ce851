// An entry holds the last record of one key in one partition. The entry's key consists of the table number, the record
// key's length, the record key and the partition. All entries for the same record key are therefore adjacent.
import type { KafkaRecord, RecordHeader } from '@gregor/protocol'
import type { Entry, KeyRange } from './key-store.ts'

export interface KeyedRecord extends KafkaRecord {
  readonly partition: number
  readonly key: Buffer
}

const INT_BYTES = 4
const KEY_START = 2 * INT_BYTES
/** The offset, the timestamp and the number of headers. */
const FIXED_BYTES = 8 + 8 + INT_BYTES
const NULL_LENGTH = -1
const ANY_PARTITION_END = 2 ** 32 - 1

function entryKey(table: number, key: Buffer, partition: number): Buffer {
  const bytes = Buffer.allocUnsafe(KEY_START + key.length + INT_BYTES)
  bytes.writeUInt32BE(table, 0)
  bytes.writeUInt32BE(key.length, INT_BYTES)
  bytes.set(key, KEY_START)
  bytes.writeUInt32BE(partition, KEY_START + key.length)
  return bytes
}

export const keyRange = (table: number, key: Buffer): KeyRange => ({
  from: entryKey(table, key, 0),
  to: entryKey(table, key, ANY_PARTITION_END)
})

export const tableRange = (table: number): KeyRange => ({
  from: entryKey(table, Buffer.alloc(0), 0),
  to: entryKey(table + 1, Buffer.alloc(0), 0)
})

export function entryOf(table: number, record: KeyedRecord): Entry {
  const fields = [record.value]
  for (const { key, value } of record.headers) fields.push(Buffer.from(key), value)
  const bytes = Buffer.allocUnsafe(fields.reduce((sum, field) => sum + INT_BYTES + (field?.length ?? 0), FIXED_BYTES))
  let at = bytes.writeDoubleBE(record.offset, 0)
  at = bytes.writeDoubleBE(record.timestamp, at)
  at = bytes.writeInt32BE(record.headers.length, at)
  for (const field of fields) {
    at = bytes.writeInt32BE(field?.length ?? NULL_LENGTH, at)
    at += field?.copy(bytes, at) ?? 0
  }
  return [entryKey(table, record.key, record.partition), bytes]
}

export function recordOf([key, bytes]: Entry): KeyedRecord {
  let at = FIXED_BYTES
  const nextField = (): Buffer | null => {
    const length = bytes.readInt32BE(at)
    const start = at + INT_BYTES
    at = start + Math.max(length, 0)
    return length === NULL_LENGTH ? null : bytes.subarray(start, at)
  }
  const value = nextField()
  const nextHeader = (): RecordHeader => ({ key: nextField()!.toString(), value: nextField() })
  return {
    partition: key.readUInt32BE(key.length - INT_BYTES),
    offset: bytes.readDoubleBE(0),
    timestamp: bytes.readDoubleBE(8),
    key: key.subarray(KEY_START, -INT_BYTES),
    value,
    headers: Array.from({ length: bytes.readInt32BE(16) }, nextHeader)
  }
}

/**
 * Given a key's last record in each partition, selects the one with the latest timestamp. A key can be in several
 * partitions if partitions were added or if producers use different partitioners. Offsets cannot be compared across
 * partitions.
 */
export const newest = (records: readonly KeyedRecord[]): KeyedRecord | undefined =>
  records.toSorted((a, b) => a.timestamp - b.timestamp || a.partition - b.partition).at(-1)
