import { expect, test } from '@jest/globals'
import { drawRun, runSeed } from '../../src/index.ts'

test('E1: slow processes alone cause no leader or controller election', async () => {
  const seeds = Array.from({ length: 100 }, (_, seed) => seed)
  const { failure, faults } = await runSeed(seeds.find((seed) => drawRun(seed).calm)!)
  expect(failure).toBeUndefined()
  expect([...faults.keys()]).toEqual(['slow'])
}, 60_000)
