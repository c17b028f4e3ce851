import { expect, test } from '@jest/globals'
import { LagTrend } from '../../src/overview/client-watch.ts'

test.each([
  [1500, 500],
  [1000, 0],
  [900, -100]
])('when the lag changes from 1000 to %i, its growth is %i', (lag, growth) => {
  const group = { id: 'billing', state: 'Stable', lag: 1000, lagSeconds: 240, worst: null }
  const trend = new LagTrend()
  trend.add([group], 0)
  expect(trend.add([{ ...group, lag }], 30_000)).toMatchObject([{ growth }])
})

test('a group is not catching up if its worst partition has not advanced for a minute', () => {
  const group = { id: 'billing', state: 'Stable', lag: 1000, lagSeconds: 240, worst: null, worstPosition: 't-0@5' }
  const trend = new LagTrend()
  trend.add([group], 0)
  expect(trend.add([{ ...group, lag: 900 }], 60_000)).toMatchObject([{ growth: 0 }])
  expect(trend.add([{ ...group, lag: 800, worstPosition: 't-0@6' }], 70_000)).toMatchObject([{ growth: -200 }])
})
