import { randomBytes } from 'node:crypto'
import type { Caller, HttpNode } from '@gregor/http'
import { expect, test } from '@jest/globals'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import { queueMembers } from '../../src/queues/queue-members.ts'

/** Simulates one of three brokers. The broker can host two members per group and three members in total. */
function broker() {
  const time = new ManualTime()
  const members = queueMembers.open({
    clock: time,
    scheduler: time,
    part: () => undefined,
    random: { bytes: randomBytes },
    metadata: { image: { brokers: new Set([1, 2, 3]) } },
    config: { values: { 'group.share.max.size': 12, 'group.share.max.share.sessions': 18 } }
  } as unknown as HttpNode)
  const openSession = () => ({ clock: time, newId: () => 'id', close() {} })
  const of = (principal: string, group: string, topics = ['jobs']) =>
    members.of({ principal, openSession } as unknown as Caller, { group, topics })
  return { time, members, of }
}

test('workers that belong to the same user share one member, and other users cannot see that member', () => {
  const { members, of } = broker()
  const alice = of('alice', 'a')
  expect(of('alice', 'a')).toBe(alice)
  expect(of('bob', 'a')).not.toBe(alice)
  expect(members.find(alice.key, { principal: 'alice', group: 'a' })).toBe(alice)
  expect(members.find(alice.key, { principal: 'bob', group: 'a' })).toBeUndefined()
  expect(members.find(alice.key, { principal: 'alice', group: 'b' })).toBeUndefined()
})

test("reserves capacity for Kafka clients: half of a group's member slots and half of the share sessions", () => {
  const { time, of } = broker()
  of('alice', 'a')
  of('alice', 'a', ['jobs', 'more'])
  expect(() => of('bob', 'a')).toThrow('limit of 2 members in group a')
  of('bob', 'b')
  expect(() => of('bob', 'c')).toThrow('limit of 3 members in share groups')
  time.advance(5000)
  expect(of('bob', 'a').principal).toBe('bob')
})

test('limits the number of records that workers hold', () => {
  const { of } = broker()
  of('alice', 'a').member.locksHeld = 50_000
  expect(() => of('alice', 'a')).toThrow('Accept or release some')
})
