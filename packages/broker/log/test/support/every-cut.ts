import { describe, expect, test } from '@jest/globals'
import { tryPowerCuts } from './power-cuts.ts'
import { runsOf, type Workloads } from './workloads.ts'

/**
 * Simulates a power failure after every operation of each workload, and checks that nothing is lost. Each workload runs
 * with and without the journal.
 */
export function testEveryCut(workloads: Workloads): void {
  describe('recovers from a power cut after any operation of', () => {
    test.each(runsOf(workloads))(
      '$name',
      async ({ record }) => {
        const { cuts, disks } = await tryPowerCuts((await record()).recording())
        expect(cuts).toBeGreaterThan(100)
        expect(disks).toBeGreaterThan(100)
      },
      120_000
    )
  })
}
