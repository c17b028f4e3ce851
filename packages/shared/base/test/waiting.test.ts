import { expect, test } from '@jest/globals'
import { backoffMs } from '../src/index.ts'

test('the backoff doubles up to its maximum, and stays there however long the failures last', () => {
  const delays = [0, 1, 2, 3, 4, 31, 32, 1e6].map((retry) => backoffMs(retry, { minMs: 50, maxMs: 500 }))
  expect(delays).toEqual([50, 100, 200, 400, 500, 500, 500, 500])
})
