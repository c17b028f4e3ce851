import { expect, test } from '@jest/globals'
import { append, flushed } from '../support/logs.ts'
import { meteredLog } from '../support/metered-log.ts'

const smallRecords = Array.from({ length: 1000 }, () => 'small')
const largeRecord = ['x'.repeat(100_000)]

test.each([
  ['grow', smallRecords, largeRecord],
  ['shrink', largeRecord, smallRecords]
])(
  'if record sizes %s, the size of a backlog is exact in the cache and within one batch on disk',
  async (_, first, second) => {
    const { log } = await meteredLog()
    const starts = Array.from({ length: 100 }, (_unused, batch) => {
      const start = { offset: log.logEndOffset, position: log.sizeBytes }
      append(log, batch < 50 ? first : second)
      return start
    })
    const errors = () =>
      starts.map(({ offset, position }) => log.bytesBetween(offset, log.logEndOffset) - (log.sizeBytes - position))
    expect(new Set(errors())).toEqual(new Set([0]))
    await flushed(log)
    expect(errors().filter((error) => error < 0 || error > 101_000)).toEqual([])
  }
)
