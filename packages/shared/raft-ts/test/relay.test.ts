import { describe, expect, test } from '@jest/globals'
import { type RaftMessage, votersOnly } from '../src/index.ts'
import { appendFrom2, entriesOf, LoneMember } from './support/lone-member.ts'

const confState = { ...votersOnly([1, 2, 3]), learners: [4, 5, 6] }
const to = (id: number, messages: readonly RaftMessage[]): RaftMessage[] => messages.filter((each) => each.to === id)

describe('a follower that is asked to relay', () => {
  const heartbeat = { type: 'heartbeat', from: 2, to: 1, term: 2, commit: 2, context: 0, relayTo: [4] } as const

  /** Entry 2 is committed and entry 3 is not. Learner 4 has entry 2. */
  function relay(): LoneMember {
    const member = new LoneMember({ confState, term: 2, terms: [2, 2], commit: 2 })
    member.node.step(heartbeat)
    member.sync()
    member.accept(4, 2)
    return member
  }

  test('sends an entry only once it is committed, and includes the id of the leader', () => {
    const member = relay()
    expect(to(4, member.sync())).toEqual([])
    member.node.step(appendFrom2({ prevIndex: 3, prevTerm: 2, entries: entriesOf([2], 3), commit: 3 }))
    expect(to(4, member.sync())).toMatchObject([{ type: 'append', leader: 2, entries: entriesOf([2], 2), commit: 3 }])
  })

  test('reports a learner only if it has responded since the previous heartbeat', () => {
    const member = relay()
    member.node.step(heartbeat)
    member.node.step(heartbeat)
    const reports = to(2, member.sync()).map((message) => message.type === 'heartbeatResponse' && message.relayed)
    expect(reports).toEqual([[{ id: 4, match: 2 }], undefined])
  })

  test('sends no heartbeats while the leader is silent', () => {
    const member = relay()
    member.tick(9)
    expect(member.sync()).toEqual([])
  })

  test("sends nothing until it has committed an entry of the leader's term", () => {
    const member = new LoneMember({ confState, term: 2, terms: [1], commit: 2 })
    member.node.step(heartbeat)
    expect(to(4, member.sync())).toEqual([])
  })
})

describe('a leader that relays', () => {
  function report(member: LoneMember, match: number): void {
    member.node.step({ type: 'heartbeatResponse', from: 2, to: 1, term: 2, context: 0, relayed: [{ id: 5, match }] })
  }

  /** Voter 2 is the relay for learner 5. */
  function leader(): LoneMember {
    const member = new LoneMember({ confState })
    member.lead()
    member.node.setRelaying(true)
    for (const id of [2, 3, 4, 5, 6]) member.accept(id, 2)
    member.tick(1)
    expect(to(2, member.sync())).toContainEqual(expect.objectContaining({ relayTo: [5] }))
    report(member, 2)
    member.node.propose([Uint8Array.of(1)])
    expect(member.sync().map((message) => message.to)).toEqual([2, 3, 4, 6])
    return member
  }

  test.each<[string, (member: LoneMember) => void]>([
    ['the relay stops reporting', (member) => member.tick(4)],
    ['the relay is unreachable', ({ node }) => node.reportUnreachable(2)],
    ['the driver asks for that', ({ node }) => node.contactDirectly(5)],
    ['relaying is disabled', (member) => [member.node.setRelaying(false), member.tick(1)]],
    [
      'the learner responds to the relay but stays behind',
      (member) => {
        member.accept(2, 3)
        for (let ticks = 0; ticks < 3; ticks++) {
          report(member, 2)
          member.tick(1)
        }
      }
    ],
    [
      'the learner becomes a voter',
      (member) => {
        member.node.proposeConfChange({ steps: [{ type: 'addVoter', id: 5 }], transition: 'auto' })
        member.sync()
        member.accept(2, 4)
      }
    ]
  ])('resumes direct replication to a learner once %s', (_, cause) => {
    const member = leader()
    cause(member)
    expect(to(5, member.sync())[0]).toMatchObject({ type: 'append', prevIndex: 2 })
  })

  test("assigns a learner to a voter of the learner's site, and divides the other learners among all voters", () => {
    const learners = [4, 5, 6, 7, 8, 9]
    const sites = ['', 'a', 'b', 'c', 'c', 'c', 'a', 'x', 'y', 'z']
    const member = new LoneMember({ confState: { ...confState, learners } })
    member.lead()
    member.node.setRelaying(true, (id) => sites[id])
    for (const id of [2, 3, ...learners]) member.accept(id, 2)
    member.tick(1)
    const relays = member.sync().flatMap((each) => (each.type === 'heartbeat' && each.relayTo ? [each] : []))
    expect(relays).toMatchObject([
      { to: 2, relayTo: [8] },
      { to: 3, relayTo: [4, 5, 9] }
    ])
  })

  test('does not treat a report from a relay as an acknowledgement of an uncommitted entry', () => {
    const member = leader()
    report(member, 3)
    expect(member.node.status().members.find(({ id }) => id === 5)?.matchIndex).toBe(2)
  })
})
