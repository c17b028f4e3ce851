import { expect, test } from '@jest/globals'
import { duration } from '../../src/format/durations.ts'

test.each([
  [0, '0 ms'],
  [12_340, '12.3 s'],
  [59_999, '60.0 s'],
  [303_000, '5 min 3 s'],
  [7 * 3_600_000 + 12 * 60_000, '7 h 12 min'],
  [76 * 3_600_000, '3 d 4 h']
])('formats %d ms as %s', (ms, text) => {
  expect(duration(ms)).toBe(text)
})
