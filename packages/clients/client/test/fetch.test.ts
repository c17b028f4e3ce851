import { BATCH, buildRecordBatch } from '@gregor/protocol'
import { expect, test } from '@jest/globals'
import type { Connection } from '../src/connection.ts'
import { fetchRecords } from '../src/fetch.ts'

const batchAt = (offset: number): Buffer => {
  const batch = buildRecordBatch({ records: [{ timestamp: 1, key: null, value: Buffer.from(`amount=${offset}`) }] })
  batch.writeBigInt64BE(BigInt(offset))
  return batch
}

test.each([
  ['a value', (batch: Buffer) => (batch[batch.length - 2]! ^= 8)],
  ['the control flag', (batch: Buffer) => (batch[BATCH.ATTRIBUTES + 1]! ^= 0x20)]
])('a flipped bit in %s fails the fetch only after the records of earlier batches are returned', async (_, flip) => {
  const batches = [0, 1, 2].map(batchAt)
  flip(batches[1]!)
  const partitions = [{ partitionIndex: 0, errorCode: 0, records: Buffer.concat(batches), abortedTransactions: null }]
  const request = () => Promise.resolve({ responses: [{ topic: 'pay', partitions }] })
  const positions = [{ topic: 'pay', partition: 0, offset: 0 }]
  const [fetched] = await fetchRecords({ request } as unknown as Connection, positions, { waitMs: 0, bytesMax: 1024 })
  const values: string[] = []
  expect(() => {
    for (const { value } of fetched!.records) values.push(String(value))
  }).toThrow('record batch at offset 1: it does not match its checksum')
  expect(values).toEqual(['amount=0'])
})
