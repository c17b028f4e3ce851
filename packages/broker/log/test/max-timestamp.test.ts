import { expect, test } from '@jest/globals'
import { TimestampMs } from '@gregor/base'
import { buildRecordBatch, crc32c, hasValidCrc, maxTimestampOf } from '@gregor/protocol'
import { ManualTime } from '../../../../test/support/manual-time.ts'
import { memoryFileSystem } from '../src/index.ts'
import { epoch, flushed, openLogs, orders, readAll, smallLog } from './support/logs.ts'

const [CRC_AT, ATTRIBUTES_AT, MAX_TIMESTAMP_AT] = [17, 21, 35]

function batchWithMaximum(timestamps: readonly number[], maximum: number): Buffer {
  const records = timestamps.map((timestamp) => ({ key: null, value: Buffer.from('v'), timestamp }))
  const batch = buildRecordBatch({ records })
  batch.writeBigInt64BE(BigInt(maximum), MAX_TIMESTAMP_AT)
  batch.writeUInt32BE(crc32c(batch.subarray(ATTRIBUTES_AT)), CRC_AT)
  return batch
}

test.each([
  ['unset, as in older versions of Sarama', -1],
  ['zero', 0],
  ['before the first record', 999]
])("a batch's maximum timestamp is corrected if it is %s", async (_, maximum) => {
  const log = await (await openLogs(memoryFileSystem(), { time: new ManualTime() })).open(orders, smallLog)
  const batch = batchWithMaximum([1000, 3000, 2000], maximum)
  expect(log.appendAsLeader(batch, { leaderEpoch: epoch(0), origin: 'client' }).ok).toBe(true)
  await flushed(log)
  const stored = await readAll(log)
  expect([maxTimestampOf(stored), hasValidCrc(stored)]).toEqual([3000, true])
  expect(await log.offsetForTimestamp(TimestampMs(2500), log.logEndOffset)).toMatchObject({ offset: 1 })
})
