import { expect, test } from '@jest/globals'
import { CatchUpPace } from '../../src/core/catch-up-pace.ts'
import { UsualLatency } from '../../src/core/usual-latency.ts'
import { seededRandom } from '../../../../../test/support/seeded-random.ts'

const MB = 1_000_000

/**
 * Simulates producers and catch-up traffic on a shared disk that handles `capacity` bytes per second. The disk is a
 * single-server queue, so latency grows with utilization. Returns the mean catch-up rate and the p99 latency during
 * catch-up. The latency is expressed as a multiple of the baseline.
 */
function copyBeside(options: { capacity: number; requestsPerSecond: number; seconds: number; seed: number }): {
  slower: number
  bytesPerSecond: number
} {
  const { capacity, requestsPerSecond, seconds, seed } = options
  const random = seededRandom(seed)
  const latency = new UsualLatency()
  const pace = new CatchUpPace(2 ** 63)
  const second = (copied: number): number[] => {
    const meanMs = 3 / (1 - Math.min(0.99, copied / capacity))
    const waits = Array.from({ length: requestsPerSecond }, () => -meanMs * Math.log((1 + random.int(1e6)) / 1e6))
    for (const wait of waits) latency.observe(wait)
    return waits
  }
  const before = Array.from({ length: 30 }, () => second(0)).flat()
  latency.judge({ learn: true })
  let bytes = 0
  const meanwhile = Array.from({ length: seconds }, () => {
    const copied = Math.min(pace.bytesPerSecond, capacity)
    bytes += copied
    const waits = second(copied)
    pace.adjust(latency.judge({ learn: pace.isLeast }), copied)
    return waits
  }).flat()
  return { slower: p99(meanwhile) / p99(before), bytesPerSecond: bytes / seconds }
}

function p99(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[Math.floor(0.99 * values.length)]!
}

test.each([
  ['a fast disk', 500 * MB, 1000],
  ['a slow disk', 60 * MB, 1000],
  ['few producers', 200 * MB, 50]
])(
  'with %s, catch-up makes progress, and produce latency rises to no more than about twice its usual value',
  (_, capacity, requestsPerSecond) => {
    for (let seed = 1; seed <= 2; seed++) {
      const { slower, bytesPerSecond } = copyBeside({ capacity, requestsPerSecond, seconds: 120, seed })
      expect(slower).toBeLessThan(2.5)
      expect(bytesPerSecond).toBeGreaterThan(0.2 * capacity)
    }
  }
)
