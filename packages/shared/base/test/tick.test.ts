import { describe, expect, test } from '@jest/globals'
import { untilNextTick } from '../src/index.ts'

const at = (wallMs: number) => ({ monotonicMs: () => 7.25, wallMs: () => wallMs })

describe('the next tick', () => {
  test('falls on a multiple of the period in wall-clock time, so it is the same for every caller', () => {
    expect([1_000_000, 1_000_037, 1_000_100].map((ms) => ms + untilNextTick(at(ms), 200))).toEqual([
      1_000_200, 1_000_200, 1_000_200
    ])
  })

  test('comes a full period later if the timer fired early, so that no tick runs twice', () => {
    expect(untilNextTick(at(1_000_199), 200)).toBe(201)
  })

  test('comes about one period after the previous tick if the timer fired late', () => {
    expect(untilNextTick(at(1_000_203), 200)).toBe(197)
  })
})
