import { expect, test } from '@jest/globals'
import { drawRun, runSeed } from '../../src/index.ts'

test('E1 processes that are slow, and nothing else, cost no leader and no controller its place', async () => {
  const seeds = Array.from({ length: 100 }, (_, seed) => seed)
  const { failure, faults } = await runSeed(seeds.find((seed) => drawRun(seed).calm)!)
  expect(failure).toBeUndefined()
  expect([...faults.keys()]).toEqual(['slow'])
}, 60_000)
