import { setImmediate as settled } from 'node:timers/promises'
import { beforeAll, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { KafkaError } from '@gregor/client'
import { BatchBuilder, ErrorCode, type NewRecord, prepareZstd, setBaseOffset } from '@gregor/protocol'
import type { FetchRequest } from '@gregor/protocol/messages/fetch'
import { HttpConsumer } from '../../src/reading/http-consumer.ts'
import { pollPartition } from '../../src/v2/poll.ts'
import { fakeRequest } from '../support/fake-request.ts'

const batchRecords = 4
const end = 10

// Load zstd up front. Otherwise the first fetch would have to wait for it in real time.
beforeAll(() => prepareZstd())

function batchAround(offset: number, record: Partial<NewRecord>): Buffer {
  const builder = new BatchBuilder()
  for (let count = 0; count < batchRecords; count++) builder.add({ key: null, value: null, timestamp: 0, ...record })
  const batch = builder.build()
  setBaseOffset(batch, 0, offset - (offset % batchRecords))
  return batch
}

/** Creates a consumer for three partitions. Its fetches stay pending until the test responds. */
function reading(record: Partial<NewRecord> = {}) {
  const leaders = [1, 2, 1]
  const fetches: { readonly broker: number; answer(errorCode?: number): void; fail(): void }[] = []
  const { request, time } = fakeRequest(leaders, async (_, { topics }: FetchRequest, broker) => {
    const errorCode = await new Promise<number | undefined>((answer, reject) =>
      fetches.push({ broker, answer, fail: () => reject(new KafkaError('gone')) })
    )
    const partitions = topics[0]!.partitions.map(({ partition, fetchOffset }) => ({
      partitionIndex: partition,
      errorCode: errorCode ?? ErrorCode.NONE,
      records: batchAround(fetchOffset, record)
    }))
    return { responses: [{ topic: 't', partitions }] }
  })
  const consumer = new HttpConsumer(request, {
    readCommitted: false,
    endOf: () => end,
    outOfRange: (_, { start }) => start
  })
  consumer.assign(leaders.map((_, partition) => ({ topic: 't', partition, offset: 0 })))
  const take = async (records: number) => {
    let isWaiting = true
    const waited = settled()
      .then(() => settled())
      .then(() => isWaiting && time.advance(1000))
    const next = consumer.next({ waitMs: 1000, signal: request.signal }, { records }).finally(() => (isWaiting = false))
    return (await Promise.all([next, waited]))[0]
  }
  return { consumer, leaders, fetches, take, time, signal: request.signal }
}

test('returns each record once and in order despite failed fetches, leader changes and evictions', async () => {
  const acts = ['take', 'take', 'unread', 'answer', 'answer', 'refuse', 'fail', 'elect', 'forget'] as const
  const scripts = fc.array(fc.tuple(fc.constantFrom(...acts), fc.nat(2)), { minLength: 20, maxLength: 60 })
  await fc.assert(
    fc.asyncProperty(scripts, async (script) => {
      const { consumer, leaders, fetches, take } = reading()
      const offsets: number[][] = [[], [], []]
      const deliver = async (count: number) => {
        for (const { partition, offset } of await take(count)) offsets[partition]!.push(offset)
      }
      for (const [act, n] of script) {
        if (act === 'take') await deliver(n + 1)
        else if (act === 'unread') consumer.unread(await take(n + 1))
        else if (act === 'elect') leaders[n] = 3 - leaders[n]!
        else if (act === 'forget') consumer.dropBuffered()
        else if (act === 'fail') fetches.splice(n, 1)[0]?.fail()
        else fetches.splice(n, 1)[0]?.answer(act === 'refuse' ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.NONE)
      }
      for (let round = 0; round < end; round++) {
        for (const fetch of fetches.splice(0)) fetch.answer()
        await deliver(Infinity)
      }
      expect(offsets).toEqual(leaders.map(() => Array.from({ length: end }, (_, offset) => offset)))
    }),
    { numRuns: 25 }
  )
})

test('an unresponsive leader does not delay the consumer, and the next fetch waits until the buffer is empty', async () => {
  const { fetches, take } = reading()
  await take(1)
  fetches.find(({ broker }) => broker === 2)!.answer()
  for (const offset of [0, 1, 2]) expect(await take(1)).toMatchObject([{ partition: 1, offset }])
  expect(fetches).toHaveLength(2)
})

test('refetches records that have been buffered for more than a second, so that it does not deliver values that have been deleted', async () => {
  const record = { value: Buffer.from('secret') }
  const { consumer, fetches, take, time, signal } = reading(record)
  await take(1)
  fetches.splice(0, 1)[0]!.answer()
  expect(await take(1)).toMatchObject([{ partition: 0, offset: 0, value: Buffer.from('secret') }])
  record.value = Buffer.from('erased')
  time.advance(1001)
  const next = consumer.next({ waitMs: 0, signal }, { records: 5 })
  while (!fetches.some(({ broker }) => broker === 1)) await settled()
  fetches.find(({ broker }) => broker === 1)!.answer()
  expect((await next).map(({ partition, offset, value }) => `${partition}@${offset} ${String(value)}`)).toEqual([
    ...[0, 1, 2, 3].map((offset) => `2@${offset} erased`),
    '0@1 erased'
  ])
})

test('fails when the Read permission is revoked', async () => {
  const { fetches, take } = reading()
  await take(1)
  fetches[0]!.answer(ErrorCode.TOPIC_AUTHORIZATION_FAILED)
  await expect(take(1)).rejects.toThrow('TOPIC_AUTHORIZATION_FAILED')
})

/**
 * Creates a consumer for one partition. Its fetches return a storage error while `fails` is true. Every third failing
 * fetch returns an empty result instead.
 */
function withStorageErrors(fails: (elapsedMs: number, offset: number) => boolean) {
  let fetches = 0
  const { request, time } = fakeRequest([1], (_, { topics }: FetchRequest) => {
    const { fetchOffset } = topics[0]!.partitions[0]!
    const outcome = fails(elapsedMs(), fetchOffset)
      ? { errorCode: fetches++ % 3 === 0 ? ErrorCode.NONE : ErrorCode.KAFKA_STORAGE_ERROR, records: null }
      : { errorCode: ErrorCode.NONE, records: batchAround(fetchOffset, {}) }
    return { responses: [{ topic: 't', partitions: [{ partitionIndex: 0, highWatermark: end, ...outcome }] }] }
  })
  const startMs = time.monotonicMs()
  const elapsedMs = (): number => time.monotonicMs() - startMs
  const consumer = new HttpConsumer(request, { readCommitted: false, outOfRange: (_, { start }) => start })
  consumer.assign([{ topic: 't', partition: 0, offset: 0 }])
  const { signal } = request
  const read = async (): Promise<unknown> => {
    const query = new URLSearchParams({ max_bytes: '1' })
    const options = { format: 'binary', timeoutMs: 0, bytesMin: 0, signal, endOf: async () => end } as const
    return JSON.parse(await pollPartition({ ...request, query }, consumer, options))
  }
  return { consumer, read, elapsedMs }
}

test('a read fails after 15 s of storage errors, even if its timeout is shorter, and the consumer recovers after a seek', async () => {
  const { consumer, read, elapsedMs } = withStorageErrors((_, offset) => offset === 0)
  const failure = { status: 500, code: 50002, message: expect.stringMatching(/offset 0 .*`gregor why t-0`/) }
  await expect(read()).rejects.toMatchObject(failure)
  await expect(read()).rejects.toMatchObject(failure)
  expect(Math.floor(elapsedMs() / 1000)).toBe(15)
  consumer.assign([{ topic: 't', partition: 0, offset: 4 }])
  expect(await read()).toMatchObject([4, 5, 6, 7].map((offset) => ({ offset })))
})

test('keeps retrying if each storage error clears within 15 s', async () => {
  const { read } = withStorageErrors((elapsedMs, offset) => elapsedMs < (offset === 0 ? 14_000 : 28_000))
  expect(await read()).toMatchObject([0, 1, 2, 3].map((offset) => ({ offset })))
  expect(await read()).toMatchObject([4, 5, 6, 7].map((offset) => ({ offset })))
})

test('rejects a record with too many headers', async () => {
  const { fetches, take } = reading({ headers: Array.from({ length: 10_001 }, () => ({ key: '', value: null })) })
  await take(1)
  fetches[0]!.answer()
  await expect(take(1)).rejects.toThrow(/more than 10000 headers.*continue at offset 4/)
})
