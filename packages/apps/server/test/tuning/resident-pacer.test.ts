import { expect, test } from '@jest/globals'
import { GROWTH, ResidentPacer, REST_FACTOR, URGENT } from '../../src/tuning/resident-pacer.ts'

test('a process above its limit is collected again only after it has grown and has had time to work', () => {
  const pacer = new ResidentPacer(512)
  expect([pacer.isDue(512, 0), pacer.isDue(513, 0)]).toEqual([false, true])
  pacer.collected(520, { startMs: 0, endMs: 50 })
  const [grown, restedMs] = [520 + 512 * GROWTH + 1, 50 + 50 * REST_FACTOR]
  const due = [pacer.isDue(grown, restedMs - 1), pacer.isDue(grown - 1, restedMs), pacer.isDue(grown, restedMs)]
  expect(due).toEqual([false, false, true])
})

test('a process far above its limit gets no rest, unless it has not grown', () => {
  const pacer = new ResidentPacer(512)
  pacer.collected(500, { startMs: 0, endMs: 2000 })
  expect([pacer.isDue(512 * URGENT, 2001), pacer.isDue(512 * URGENT + 1, 2001)]).toEqual([false, true])
  pacer.collected(600, { startMs: 2001, endMs: 4000 })
  expect(pacer.isDue(601, 4001)).toBe(false)
})
