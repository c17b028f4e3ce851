import { expect, test } from '@jest/globals'
import * as fc from 'fast-check'
import { type RaftMessage, votersOnly } from '../src/index.ts'
import { entriesOf, entry, LoneMember } from './support/lone-member.ts'

const position = fc.oneof({ weight: 9, arbitrary: fc.integer({ min: -1, max: 8 }) }, fc.constant(2 ** 53 - 1))
const term = fc.integer({ min: 0, max: 5 })
const entries = fc.oneof(
  fc.array(
    fc.tuple(position, term).map(([index, of]) => entry(index, of)),
    { maxLength: 3 }
  ),
  fc.tuple(fc.array(term, { maxLength: 4 }), position).map(([terms, after]) => entriesOf(terms, after))
)
const confState = fc.subarray([1, 2, 3]).map((voters) => votersOnly(voters))
const snapshot = fc.record({ index: position, term, confState, data: fc.constant(new Uint8Array(0)) })
const bodies: Readonly<Record<RaftMessage['type'], fc.Arbitrary<object>>> = {
  preVote: fc.record({ lastIndex: position, lastTerm: term }),
  preVoteResponse: fc.record({ granted: fc.boolean(), commit: position, commitTerm: term }),
  vote: fc.record({ lastIndex: position, lastTerm: term, transfer: fc.boolean() }),
  voteResponse: fc.record({ granted: fc.boolean(), commit: position, commitTerm: term }),
  append: fc.record({ prevIndex: position, prevTerm: term, entries, commit: position }),
  appendResponse: fc.record({ index: position, reject: fc.boolean(), hintIndex: position, hintTerm: term }),
  heartbeat: fc.record({ commit: position, context: position }),
  heartbeatResponse: fc.record({ context: position }),
  snapshot: fc.record({ snapshot }),
  timeoutNow: fc.constant({}),
  readIndex: fc.record({ context: position }),
  readIndexResponse: fc.record({ context: position, index: position })
}
const message = fc
  .constantFrom(...(Object.keys(bodies) as RaftMessage['type'][]))
  .chain((type) =>
    fc
      .tuple(fc.record({ from: fc.integer({ min: 1, max: 4 }), to: fc.constant(1), term }), bodies[type])
      .map(([head, body]) => ({ type, ...head, ...body }) as RaftMessage)
  )

test('a member keeps working no matter what messages other members send', () => {
  fc.assert(
    fc.property(fc.boolean(), fc.array(message, { maxLength: 12 }), (leads, messages) => {
      const member = new LoneMember({ terms: [1, 1, 2], term: 2, commit: 2 })
      if (leads) member.lead()
      for (const each of messages) {
        member.node.step(each)
        member.sync()
        member.tick(1)
      }
      expect(member.node.status().term).toBeGreaterThanOrEqual(2)
    }),
    { numRuns: 1000 }
  )
})
