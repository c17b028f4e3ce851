import { expect, test } from '@jest/globals'
import { LoneMember } from './support/lone-member.ts'

test('after a member restarts from an outdated copy of its disk, a heartbeat commits only entries that the leader has verified', () => {
  const member = new LoneMember({ term: 1, commit: 1, terms: [1, 1, 1] })
  member.node.step({ type: 'heartbeat', from: 2, to: 1, term: 2, commit: 3, context: 0 })
  expect(member.node.status().commitIndex).toBe(1)
})
