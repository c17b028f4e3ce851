import { describe, expect, test } from '@jest/globals'
import { RECENT_RECORDS } from '../../src/continuous/run/event-times.ts'
import { type TimeRules, Watermark } from '../../src/continuous/run/watermark.ts'

const [MINUTE, HOUR] = [60_000, 3_600_000]
const WALL_MS = 1000 * HOUR

function twoPartitions(rules: Partial<TimeRules> = {}, savedMs?: number) {
  const watermark = new Watermark<string>({ latenessMs: 5000, idleMs: 10_000, ...rules }, savedMs)
  for (const partition of ['a', 'b']) watermark.add(partition, 0)
  const step = (
    nowMs: number,
    all: Record<string, number | number[]> = {},
    unread: string[] = [],
    leadMs = 0
  ): number => {
    const seenIn = (times: number[]) => ({
      lastMs: times.slice(-RECENT_RECORDS),
      newestMs: Math.max(...times.filter((timeMs) => timeMs <= WALL_MS)),
      leadMs
    })
    const times = new Map(Object.entries(all).map(([partition, own]) => [partition, seenIn([own].flat())]))
    watermark.advance(
      watermark.after(times, (partition) => unread.includes(partition), WALL_MS + nowMs),
      nowMs
    )
    return watermark.currentMs
  }
  const silence = (untilMs: number, upstreamMs?: number): number => {
    for (const partition of ['a', 'b']) watermark.noteSilence(partition, untilMs, upstreamMs)
    return step(untilMs)
  }
  return { watermark, step, silence }
}

describe('the watermark', () => {
  test('is the earliest of the latest event times of all partitions, minus the allowed lateness, and never decreases', () => {
    const { step, watermark } = twoPartitions()
    expect(step(1, { a: 100_000 })).toBe(-Infinity)
    expect(step(2, { b: 60_000 })).toBe(55_000)
    expect(step(3, { a: 1, b: 110_000 })).toBe(95_000)
    watermark.add('c', 4)
    expect(step(5, { a: 300_000, c: 10 })).toBe(95_000)
  })

  test('ignores an idle partition that has never had a record', () => {
    const { step, watermark } = twoPartitions()
    watermark.noteSilence('b', 9999)
    expect(step(9999, { a: 100_000 })).toBe(-Infinity)
    watermark.noteSilence('b', 10_000)
    expect(step(10_000, { a: 101_000 }, ['b'])).toBe(-Infinity)
    expect(step(10_001, { a: 102_000 })).toBe(97_000)
  })

  test('advances with the clock when all partitions are idle', () => {
    const { step, silence } = twoPartitions()
    step(1000, { a: 100_000, b: 50_000 })
    expect(silence(10_999)).toBe(45_000)
    expect(silence(11_000)).toBe(105_000)
    expect(silence(61_000)).toBe(155_000)
  })

  test('does not advance with the clock until every partition is confirmed to be idle', () => {
    const { step, watermark } = twoPartitions()
    step(1000, { a: 100_000, b: 100_000 })
    watermark.noteSilence('a', 900_000)
    expect(step(900_000)).toBe(95_000)
  })

  test('continues from its saved value after a restart', () => {
    expect(twoPartitions({}, 500_000).silence(20_000)).toBe(520_000)
  })

  test("is independent of the clock with idle = 'never'", () => {
    const { step, silence } = twoPartitions({ idleMs: 'never' })
    step(1000, { a: 100_000, b: 50_000 })
    expect(silence(1e9)).toBe(45_000)
  })

  test('follows the watermark of the query that writes its input, instead of the clock', () => {
    const { step, silence } = twoPartitions()
    step(1000, { a: 100_000, b: 100_000 })
    expect(silence(20_000, 160_000)).toBe(95_000)
    expect(silence(900_000, 160_000)).toBe(95_000)
    expect(silence(901_000, 190_000)).toBe(125_000)
    step(902_000, { a: 160_000 })
    expect(silence(950_000, 700_000)).toBe(155_000)
  })

  test('pauses a partition that runs ahead of another, but only if the other partition has a backlog', () => {
    const { step, watermark } = twoPartitions()
    step(1, { a: 100_000, b: 50_000 })
    expect([...watermark.runningAhead(() => true)]).toEqual(['a'])
    expect([...watermark.runningAhead((partition) => partition === 'a')]).toEqual([])
    step(2, { b: 96_000 })
    expect([...watermark.runningAhead(() => true)]).toEqual([])
  })
})

describe('a wrong clock', () => {
  const series = (fromMs: number, count: number): number[] => Array.from({ length: count }, (_, n) => fromMs + 100 * n)
  const both = (times: number | number[]) => ({ a: times, b: times })

  test('does not move the watermark past the present, even if silence follows', () => {
    const { step, silence } = twoPartitions()
    step(0, both(WALL_MS - 1000))
    expect(step(1000, both(WALL_MS + 30 * MINUTE), [], 30 * MINUTE)).toBe(WALL_MS + 1000 - 5000)
    expect(silence(21_000)).toBe(WALL_MS + 21_000 - 5000)
  })

  test('that shows the future does not move the watermark of a replay', () => {
    const { step, silence } = twoPartitions()
    step(0, both(HOUR))
    expect(step(1000, both(WALL_MS + 30 * MINUTE))).toBe(HOUR - 5000)
    expect(silence(21_000)).toBe(HOUR + 20_000 - 5000)
  })

  test.each([20_000, 30 * MINUTE])('that is %i ms ahead in every fifth record of a backlog is ignored', (aheadMs) => {
    const { step } = twoPartitions()
    for (let round = 0; round < 20; round++) {
      const right = series(HOUR + round * 50_100, 501)
      const times = right.map((timeMs, index) => (index % 5 === 0 ? timeMs + aheadMs : timeMs))
      const behindMs = right.at(-1)! - step(round, both(times), ['a', 'b'])
      expect(behindMs).toBeGreaterThanOrEqual(5000)
      expect(behindMs).toBeLessThan(15_000)
    }
  })

  test('is told from a real leap by the records that follow', () => {
    const { step } = twoPartitions()
    step(0, both(series(HOUR, 11)))
    expect(step(1, both(2 * HOUR))).toBe(HOUR + 1000 - 5000)
    expect(step(2, both(HOUR + 2000))).toBe(HOUR + 2000 - 5000)
    expect(step(3, both(series(3 * HOUR, 21)))).toBe(3 * HOUR + 2000 - 5000)
  })

  test("is not suspected for ever: a last record counts after ten seconds of silence, also with idle = 'never'", () => {
    const { step, silence } = twoPartitions({ idleMs: 'never' })
    step(0, both([HOUR, HOUR, 2 * HOUR]))
    expect(silence(9999)).toBe(HOUR - 5000)
    expect(silence(10_000)).toBe(2 * HOUR - 5000)
  })

  test('is not suspected if all records have a local time', () => {
    const { step } = twoPartitions()
    const watermarks = [0, 1000, 2000].map((nowMs) => step(nowMs, both(WALL_MS + 9 * HOUR + nowMs), [], 9 * HOUR))
    expect(watermarks.at(-1)).toBe(WALL_MS + 9 * HOUR + 2000 - 5000)
  })
})
