import { describe, expect, test } from '@jest/globals'
import { ConsumeProgress } from '../../../src/commands/consume/consume-progress.ts'

const at = (partition: number, offset: number) => ({ topic: 'shop', partition, offset })

describe('ConsumeProgress', () => {
  test('measures progress in offsets if the start and end are known, so that gaps left by compaction count as progress', () => {
    const way = new ConsumeProgress({ start: [at(0, 10), at(1, 0)], ends: [at(0, 30), at(1, 5)] })
    expect(way.total).toBe(25)
    way.reached(at(0, 30), 2)
    way.reached(at(1, 3), 3)
    expect(way.done).toBe(23)
  })

  test('measures progress in printed records if a count is given or if the start offsets come from a group', () => {
    const counted = new ConsumeProgress({ count: 7, start: [at(0, 0)], ends: [at(0, 100)] })
    counted.reached(at(0, 50), 4)
    expect([counted.done, counted.total]).toEqual([4, 7])
    const grouped = new ConsumeProgress({ ends: [at(0, 100)] })
    grouped.reached(at(0, 50), 4)
    expect([grouped.done, grouped.total]).toEqual([4, undefined])
  })
})
