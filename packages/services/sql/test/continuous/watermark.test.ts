import { describe, expect, test } from '@jest/globals'
import { type TimeRules, Watermark } from '../../src/continuous/run/watermark.ts'

function twoPartitions(rules: Partial<TimeRules> = {}, savedMs?: number) {
  const watermark = new Watermark<string>({ latenessMs: 5000, idleMs: 10_000, ...rules }, savedMs)
  for (const partition of ['a', 'b']) watermark.add(partition, 0)
  const step = (nowMs: number, newest: Record<string, number> = {}, unread: string[] = []): number => {
    const times = new Map(Object.entries(newest))
    watermark.advance(
      watermark.after(times, (partition) => unread.includes(partition)),
      times,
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
    expect(step(3, { a: 1, b: 200_000 })).toBe(95_000)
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
