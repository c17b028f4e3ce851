import { expect, test } from '@jest/globals'
import { readBatchHeader } from '../../src/records/batch.ts'
import { buildRecordBatch } from '../../src/records/build.ts'
import { firstRecordFrom } from '../../src/records/first-record.ts'
import { recordsOf } from '../../src/records/read.ts'

const headers = Array.from({ length: 10_001 }, () => ({ key: '', value: null }))
const records = [1, 2].map((timestamp) => ({ key: Buffer.from(`k${timestamp}`), value: null, timestamp, headers }))
const batch = buildRecordBatch({ records })

test('a reader can skip headers without decoding them', () => {
  expect([...recordsOf(batch, { decompressedBytesMax: batch.length, skipsHeaders: true })]).toEqual(
    records.map((record, offset) => ({ ...record, offset, headers: [] }))
  )
})

test('the first record is not decoded if it has too many headers', () => {
  expect(firstRecordFrom(batch, readBatchHeader(batch), 0)).toBe('unreadable')
})
