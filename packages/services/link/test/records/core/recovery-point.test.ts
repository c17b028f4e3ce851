import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import { RecoveryPoint } from '../../../src/records/core/recovery-point.ts'

const steps = fc.array(fc.record({ written: fc.nat(5), committed: fc.nat(5) }), { size: 'max', maxLength: 200 })

test('the recovery point is the newest fetch whose high watermark is committed', () => {
  const property = fc.property(steps, (all) => {
    const point = new RecoveryPoint()
    const highWatermarks: number[] = []
    let committedOffset = 0
    return all.every(({ written, committed }, nowMs) => {
      highWatermarks.push((highWatermarks.at(-1) ?? 1) + written)
      point.observe(highWatermarks[nowMs]!, nowMs)
      point.commit((committedOffset = Math.min(committedOffset + committed, highWatermarks[nowMs]!)))
      return (point.sentMs ?? -1) === highWatermarks.findLastIndex((offset) => offset <= committedOffset)
    })
  })
  expect(fc.check(property, { seed: 1, numRuns: 30 }).counterexample).toBeNull()
})

test('the recovery point is never too recent after fetches are dropped to save memory, and eventually becomes exact again', () => {
  const point = new RecoveryPoint()
  for (let offset = 1; offset <= 2000; offset++) point.observe(offset, offset)
  const excess = Array.from({ length: 2000 }, (_, index) => {
    point.commit(index + 1)
    return point.sentMs! - (index + 1)
  })
  expect([Math.max(...excess), excess.at(-1)]).toEqual([0, 0])
})
