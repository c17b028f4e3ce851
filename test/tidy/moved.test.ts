import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { seededRandom } from '../support/seeded-random.ts'
import { repository } from '../support/sources.ts'

/** `npm run bench -- --compare` uses this rule to decide whether a change is significant. */
const { hasMoved } = (await import(join(repository, 'scripts/bench/moved.mjs'))) as {
  hasMoved: (ratios: readonly number[]) => boolean
}

test.each([
  ['all pairs show a clear decrease', [0.8, 0.82, 0.79, 0.85, 0.81], true],
  ['all pairs show a clear increase', [1.2, 1.22, 1.3, 1.25, 1.21], true],
  ['one of five pairs disagrees', [0.8, 0.82, 0.79, 1.01, 0.81], false],
  ['one of nine pairs disagrees', [0.8, 0.82, 0.79, 1.01, 0.81, 0.8, 0.8, 0.83, 0.78], true],
  ['two of nine pairs disagree', [0.8, 0.82, 0.79, 1.01, 0.81, 0.8, 1.02, 0.83, 0.78], false],
  ['the pairs agree on the direction but not on the size', [0.5, 0.99, 0.98, 0.7, 0.97], false],
  ['nothing changes', [1, 1, 1, 1, 1], false],
  ['there are only four pairs', [0.5, 0.5, 0.5, 0.5], false]
])('correctly decides whether a metric has changed, given that %s', (_, ratios, expected) => {
  expect(hasMoved(ratios)).toBe(expected)
})

test('a change that is twice as large as the noise is usually detected, but noise alone is rarely reported as a change', () => {
  const random = seededRandom()
  /** The sum of three uniform draws is nearly normal. It is scaled to a standard deviation of 1. */
  const noise = () => (random.int(1000) + random.int(1000) + random.int(1000)) / 500 - 3
  const ratios = (change: number, pairs: number) =>
    Array.from({ length: pairs }, () => Math.exp(0.05 * (noise() + change)))
  for (const pairs of [5, 9, 13]) {
    const share = (change: number) =>
      Array.from({ length: 400 }, () => hasMoved(ratios(change, pairs))).filter(Boolean).length / 400
    expect(share(0)).toBeLessThan(0.055)
    expect(share(2)).toBeGreaterThan(0.7)
  }
})
