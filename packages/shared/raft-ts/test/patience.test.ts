import { describe, expect, test } from '@jest/globals'
import type { RaftMessage } from '../src/index.ts'
import { LoneMember } from './support/lone-member.ts'

const heartbeat: RaftMessage = { type: 'heartbeat', from: 2, to: 1, term: 2, commit: 0, context: 0 }

describe('with a timeout factor of 3 for late heartbeats', () => {
  test('a follower waits three times as long for a silent leader, and it ignores candidates while it waits', () => {
    const member = new LoneMember({ config: { electionTicks: 10 } })
    member.node.step(heartbeat)
    member.node.setPatience(3)
    member.sync()
    member.tick(29)
    member.node.step({ type: 'preVote', from: 3, to: 1, term: 3, lastIndex: 9, lastTerm: 2 })
    expect(member.sync()).toEqual([])
    member.tick(31)
    expect(member.sync().map(({ type }) => type)).toContain('preVote')
  })

  test('a member without a known leader campaigns after the normal timeout', () => {
    const member = new LoneMember({ config: { electionTicks: 10 } })
    member.node.setPatience(3)
    member.tick(20)
    expect(member.sync().map(({ type }) => type)).toContain('preVote')
  })

  test('a leader waits three times as long for a majority before it steps down', () => {
    const member = new LoneMember({ config: { electionTicks: 10 } })
    member.lead()
    member.node.setPatience(3)
    member.tick(29)
    expect(member.node.status().role).toBe('leader')
    member.tick(31)
    expect(member.node.status().role).toBe('follower')
  })
})

test('the election timeout factor must be at least 1', () => {
  expect(() => new LoneMember().node.setPatience(0.5)).toThrow('the election timeout factor must be at least 1')
})
