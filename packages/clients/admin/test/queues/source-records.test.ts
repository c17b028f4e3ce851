import { FetchedRecords } from '@gregor/client'
import { batchesOf, buildRecordBatch, CompressionCodec, type NewRecord } from '@gregor/protocol'
import { expect, test } from '@jest/globals'
import { everyRecord, RecordTooLargeError } from '../../src/queues/read-records.ts'
import { SourceRecords } from '../../src/queues/source-records.ts'
import type { Session } from '../../src/session.ts'

const place = { topic: 'mail', partition: 0 }
const inBroker = { batchBytesMax: 6 << 20 }
const job = (bytes: number, headerCount = 0): NewRecord => ({
  key: null,
  value: Buffer.alloc(bytes),
  timestamp: 0,
  headers: Array.from({ length: headerCount }, () => ({ key: '', value: null }))
})
const batchOf = (
  baseOffset: number,
  records: readonly NewRecord[],
  compression: CompressionCodec = CompressionCodec.GZIP
) => buildRecordBatch({ baseOffset, records, compression })
const log = Buffer.concat([
  batchOf(0, [job(1), job(5 << 20), job(2), job(3, 50_000), job(4)]),
  batchOf(5, [job(5), job(7 << 20)]),
  batchOf(7, [job(7 << 20)], CompressionCodec.NONE),
  batchOf(8, [job(6)])
])

function fetchedFrom(offset: number): FetchedRecords {
  const batches = [...batchesOf(log)].filter(({ lastOffset }) => lastOffset >= offset)
  return new FetchedRecords(log, batches, offset)
}

/** Returns the size of each message's value. */
async function sizesIn(limits: Pick<Session, 'batchBytesMax'>): Promise<unknown[]> {
  const cluster = {
    topic: async () => ({ name: 'mail', partitions: [place] }),
    withLeader: async ({ offset }: { offset: number }) => ({ records: fetchedFrom(offset), nextOffset: 9 })
  }
  const session = { ...limits, cluster, clock: { monotonicMs: () => 0 }, stopping: new AbortController().signal }
  const sources = new SourceRecords(session as unknown as Session)
  const sizes = []
  for (let offset = 0; offset < 9; offset++)
    sizes.push(
      await sources.at({ ...place, offset }).then(
        (record) => record?.value?.length,
        (error: unknown) => (error instanceof RecordTooLargeError ? 'too large' : error)
      )
    )
  return sizes
}

test('the command line reads messages of any size', async () => {
  expect(await sizesIn({})).toEqual([1, 5 << 20, 2, 3, 4, 5, 7 << 20, 7 << 20, 6])
})

test('a broker refuses only the messages that grow too much, and never takes them for deleted', async () => {
  expect(await sizesIn(inBroker)).toEqual([1, 'too large', 2, 'too large', 4, 'too large', 'too large', 7 << 20, 6])
})

test('a scan inside a broker fails at a record that it cannot read, unless it ends before that', () => {
  const scan = (endOffset?: number) => [...everyRecord(inBroker, { place, records: fetchedFrom(2) }, endOffset)]
  expect(scan(3)).toMatchObject([{ offset: 2 }])
  expect(scan).toThrow('the record mail-0@3 or its batch is too large to be read inside a broker')
})
