import { describe, expect, test } from '@jest/globals'
import { allMutants } from '../../src/mutants/all-mutants.ts'

/** Whether they fit the code is looked at in the gate, by `npm test -- mutants --check`: no rename waits for them. */
describe('the planted bugs', () => {
  test('are many, and each has a name of its own', () => {
    expect(new Set(allMutants.map(({ name }) => name)).size).toBe(allMutants.length)
    expect(allMutants.filter(({ outside }) => outside === undefined).length).toBeGreaterThanOrEqual(45)
  })

  test('say what they break and what may show it, and why some are left to other tests', () => {
    for (const { breaks, violates, outside } of allMutants) {
      expect(breaks).toMatch(/^[^ ].*\.$/)
      expect(violates.length).toBeGreaterThan(0)
      if (outside === undefined) continue
      expect(outside.suite).toMatch(/^packages\/[a-z]+\/[a-z-]+\/test\/.*\.test\.ts$/)
      expect(outside.why).toMatch(/^[^ ].*\.$/)
    }
  })
})
