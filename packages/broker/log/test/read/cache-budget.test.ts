import { expect, jest, test } from '@jest/globals'
import { Offset } from '@gregor/base'
import { CacheBudget } from '../../src/read/cache-budget.ts'
import { TailCache } from '../../src/read/tail-cache.ts'
import type { Segment } from '../../src/segment/segment.ts'

const MEBIBYTE = 1024 * 1024

test('appends do not revisit other logs with unwritten batches, and those batches are evicted once they are written', () => {
  const budget = new CacheBudget({ bytesMax: MEBIBYTE, bytesMaxPerLog: MEBIBYTE })
  const source = Buffer.alloc(16_000)
  const batch = { source, at: 0, sizeBytes: source.length, baseOffset: Offset(0), nextOffset: Offset(1) }
  const segment = { writtenBytes: 0 } as Segment
  const logs = Array.from({ length: 1000 }, () => ({ tail: new TailCache(), highWatermark: Offset(1) }))
  const evict = jest.spyOn(logs[0]!.tail, 'evict')
  for (const log of logs) {
    log.tail.append(segment, 0, batch)
    budget.account(log)
  }
  expect(evict.mock.calls.filter(([keepBytes]) => keepBytes === 0)).toHaveLength(1)
  expect(budget.memoryBytes).toBeGreaterThan(logs.length * source.length)

  segment.writtenBytes = source.length
  for (const log of logs) budget.account(log)
  expect(budget.memoryBytes).toBeLessThanOrEqual(MEBIBYTE)
})

test('the cache shrinks by the memory that it has lent', () => {
  const budget = new CacheBudget({ bytesMax: 4 * MEBIBYTE, bytesMaxPerLog: MEBIBYTE })
  const source = Buffer.alloc(16_000)
  const batch = { source, at: 0, sizeBytes: source.length, baseOffset: Offset(0), nextOffset: Offset(1) }
  const segment = { writtenBytes: source.length } as Segment
  budget.lentBytes = 3 * MEBIBYTE
  for (let count = 0; count < 200; count++) {
    const tail = new TailCache()
    tail.append(segment, 0, batch)
    budget.account({ tail, highWatermark: Offset(1) })
  }
  expect(Math.round((10 * budget.memoryBytes) / MEBIBYTE)).toBe(10)
})
