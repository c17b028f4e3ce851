import { expect, test } from '@jest/globals'
import { LastHour } from '../../src/metrics/last-hour.ts'

test('the ring buffer keeps one hour of samples, oldest first, with timestamps aligned across brokers', () => {
  const ring = new LastHour()
  for (let step = 0; step < 400; step++) ring.add(step * 10_000 + 37, { bytesIn: step })
  const steps = Array.from({ length: 360 }, (_, index) => index + 40)
  expect(ring.read()).toEqual({ timesMs: steps.map((step) => step * 10_000), series: { bytesIn: steps } })
})

test('a missing measurement is recorded as a gap rather than as zero', () => {
  const ring = new LastHour()
  ring.add(10_000, { lagSeconds: Number.NaN })
  ring.add(20_000, { lagSeconds: 0, 'free:/data': 5 })
  ring.add(30_000, {})
  expect(ring.read().series).toEqual({ lagSeconds: [null, 0, null], 'free:/data': [null, 5, null] })
})
