import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import { type RangeReader, type RecordMark, startOfLast } from '../../../src/commands/consume/last-records.ts'

const END = 300
const at = (offset: number) => (_: unknown, partition: number) => ({ topic: 't', partition, offset })

/** Searches for the start offsets, and returns the records that a consumer would read from there. */
async function lastOf(logs: readonly RecordMark[][], count: number, inEachPartition: boolean) {
  const read: RangeReader = async (ranges, found) => {
    for (const range of ranges)
      for (const record of logs[range.partition]!)
        if (record.offset >= range.offset && record.offset < range.end) found(range, record)
  }
  const start = await startOfLast(read, { starts: logs.map(at(0)), ends: logs.map(at(END)), count, inEachPartition })
  return logs.map((log, partition) => log.filter(({ offset }) => offset >= start[partition]!.offset))
}

const offsets = fc.uniqueArray(fc.nat(END - 1), { maxLength: 60 }).map((all) => all.sort((a, b) => a - b))
const logs = fc
  .array(offsets, { minLength: 1, maxLength: 4 })
  .map((all) => all.map((log, partition) => log.map((offset) => ({ offset, timestamp: offset * 4 + partition }))))
const times = (all: readonly RecordMark[][]) =>
  all.flatMap((log) => log.map(({ timestamp }) => timestamp)).sort((a, b) => a - b)

test('finds exactly the last records, regardless of gaps in the offsets', async () => {
  await fc.assert(
    fc.asyncProperty(logs, fc.integer({ min: 1, max: 40 }), async (all, count) => {
      expect(await lastOf(all, count, true)).toEqual(all.map((log) => log.slice(-count)))
      expect(times(await lastOf(all, count, false))).toEqual(times(all).slice(-count))
    }),
    { seed: 1, numRuns: 100 }
  )
})

test('finds the requested number of records if timestamps are equal or out of order', async () => {
  const log = (...timestamps: number[]) => timestamps.map((timestamp, offset) => ({ offset, timestamp }))
  expect(times(await lastOf([log(99, 1, 2), log(3, 4)], 3, false))).toEqual([2, 3, 4])
  expect((await lastOf([log(5, 5, 5), log(5, 5, 5)], 4, false)).map(({ length }) => length)).toEqual([2, 2])
})
