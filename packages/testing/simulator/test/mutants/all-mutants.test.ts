import { describe, expect, test } from '@jest/globals'
import { allMutants } from '../../src/mutants/all-mutants.ts'

/**
 * .ci/full checks that the mutants match the code (`npm test -- mutants --check`). That check is separate, so renaming
 * something in the code does not fail the gate.
 */
describe('the planted bugs', () => {
  test('there are many mutants, and each has a unique name', () => {
    expect(new Set(allMutants.map(({ name }) => name)).size).toBe(allMutants.length)
    expect(allMutants.filter(({ outside }) => outside === undefined).length).toBeGreaterThanOrEqual(45)
  })

  test('each mutant states what it breaks, which invariants detect it and, if it has a dedicated test, why', () => {
    for (const { breaks, violates, outside } of allMutants) {
      expect(breaks).toMatch(/^[^ ].*\.$/)
      expect(violates.length).toBeGreaterThan(0)
      if (outside === undefined) continue
      expect(outside.suite).toMatch(/^packages\/[a-z]+\/[a-z-]+\/test\/.*\.test\.ts$/)
      expect(outside.why).toMatch(/^[^ ].*\.$/)
    }
  })
})
