import { expect, test } from '@jest/globals'
import { LoneMember } from './support/lone-member.ts'

test('a heartbeat does not commit entries from an older disk until the leader has checked them against its log', () => {
  const member = new LoneMember({ term: 1, commit: 1, terms: [1, 1, 1] })
  member.node.step({ type: 'heartbeat', from: 2, to: 1, term: 2, commit: 3, context: 0 })
  expect(member.node.status().commitIndex).toBe(1)
})
