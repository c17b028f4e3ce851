import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import { Offset, TimestampMs } from '@gregor/base'
import { buildRecordBatch } from '@gregor/protocol'
import type { LogConfig } from '../../src/index.ts'
import { epoch, flushed } from '../support/logs.ts'
import { meteredLog } from '../support/metered-log.ts'

/** Each batch is a list of timestamps. */
async function logWith(batches: readonly (readonly number[])[], recordBytes: number, config?: Partial<LogConfig>) {
  const { log, disk } = await meteredLog(config)
  const value = Buffer.alloc(recordBytes)
  const append = (timestamps: readonly number[]): void => {
    const batch = buildRecordBatch({ records: timestamps.map((timestamp) => ({ key: null, value, timestamp })) })
    expect(log.appendAsLeader(batch, { leaderEpoch: epoch(0), origin: 'client' }).ok).toBe(true)
  }
  for (const timestamps of batches) append(timestamps)
  await flushed(log)
  log.setHighWatermark(log.logEndOffset)
  return { log, disk, append }
}

test('the max timestamp is found without scanning the segment if the newest records are not committed', async () => {
  const { log, disk } = await logWith(
    Array.from({ length: 2000 }, (_, batch) => [batch]),
    16_000
  )
  expect(await log.maxTimestampOffset(Offset(1990))).toMatchObject({ offset: 1989, timestampMs: 1989 })
  expect(disk.bytesRead).toBeLessThan(1_000_000)
})

test('appends during a lookup do not cause the indexes to be rebuilt', async () => {
  const { log, disk, append } = await logWith(
    Array.from({ length: 2000 }, (_, batch) => [batch]),
    16_000
  )
  const lookup = log.maxTimestampOffset(log.highWatermark)
  for (const timestamp of [2000, 2001, 2002]) append([timestamp])
  expect(await lookup).toMatchObject({ offset: 1999 })
  expect(disk.bytesRead).toBeLessThan(1_000_000)
})

test('a lookup skips the records of large batches that the time index does not cover', async () => {
  const { log, disk } = await logWith(
    Array.from({ length: 50 }, (_, batch) => [batch < 48 ? 1 : 2]),
    500_000
  )
  expect(await log.offsetForTimestamp(TimestampMs(2), log.logEndOffset)).toMatchObject({ offset: 48 })
  expect(disk.bytesRead).toBeLessThan(1_000_000)
})

test('with LogAppendTime, a lookup does not return a deleted record of a partly deleted batch', async () => {
  const { log } = await logWith([[1, 2, 3]], 10, { 'message.timestamp.type': 'LogAppendTime' })
  await log.setLogStartOffset(Offset(2))
  expect(await log.offsetForTimestamp(TimestampMs(10), log.logEndOffset)).toMatchObject({ offset: 2 })
  expect(await log.maxTimestampOffset(log.logEndOffset)).toMatchObject({ offset: 2 })
})

test('lookups agree with a linear search for any timestamps and offset range', async () => {
  const anyBatches = fc.array(fc.array(fc.nat(200), { minLength: 1, maxLength: 4 }), { minLength: 10, maxLength: 30 })
  const property = fc.asyncProperty(
    anyBatches,
    fc.constantFrom(700, 60_000),
    fc.nat(9),
    async (batches, recordBytes, start) => {
      const { log } = await logWith(batches, recordBytes, { 'segment.bytes': 1 << 20 })
      await log.setLogStartOffset(Offset(start))
      const timestamps = batches.flat()
      for (let upTo = start + 1; upTo <= timestamps.length; upTo++) {
        const largest = Math.max(...timestamps.slice(start, upTo))
        const expected = { offset: timestamps.indexOf(largest, start), timestampMs: largest }
        expect(await log.maxTimestampOffset(Offset(upTo))).toMatchObject(expected)
      }
    }
  )
  await fc.assert(property, { seed: 1, numRuns: 30 })
})
