import { buildRecordBatch, NO_PRODUCER_ID } from '../../packages/shared/protocol/dist/index.js'

/** Builds a batch of about `batchBytes` bytes. It has one or more records, each of `recordBytes` bytes. */
export function batchOf(recordBytes, batchBytes = 16_384) {
  const count = Math.max(1, Math.floor((batchBytes - 61) / (recordBytes + 9)))
  return { records: batchOfCount(recordBytes, count), count }
}

/** Builds a batch of `count` records, each of `recordBytes` bytes. */
export function batchOfCount(recordBytes, count) {
  const value = Buffer.from(Array.from({ length: recordBytes }, (_, index) => (index * 31 + 7) & 255))
  const timestamp = Date.now()
  const records = Array.from({ length: count }, () => ({ key: null, value, timestamp, headers: [] }))
  return buildRecordBatch({ records, producerId: NO_PRODUCER_ID })
}
