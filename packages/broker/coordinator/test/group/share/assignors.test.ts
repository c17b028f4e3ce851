import { expect, test } from '@jest/globals'
import * as fc from 'fast-check'
import { type Assignment, NO_PARTITIONS, partitionsIn } from '../../../src/group/consumer/assignment.ts'
import { type ShareAssignorMember, shareAssignors } from '../../../src/group/share/assignors.ts'

type Target = ReadonlyMap<string, Assignment>

const partitionsOf = (counts: readonly number[]): Assignment =>
  new Map(counts.map((count, topic) => [`t${topic}`, [...Array(count).keys()]]))
const namesIn = (assignment: Assignment = NO_PARTITIONS): string[] =>
  Array.from(partitionsIn(assignment), (partition) => partition.join('-'))
const gap = (counts: readonly number[]): number => Math.max(...counts) - Math.min(...counts)

/** Creates members m0, m1 and so on with these subscriptions. */
const membersOf = (subscriptions: readonly Iterable<string>[], before: Target = new Map()): ShareAssignorMember[] =>
  subscriptions.map((topicIds, index) => ({
    memberId: `m${index}`,
    topicIds: new Set(topicIds),
    previous: before.get(`m${index}`) ?? NO_PARTITIONS
  }))

function assignEqual(memberCount: number, partitions: Assignment, before?: Target): Target {
  return shareAssignors.simple(
    membersOf(
      Array.from({ length: memberCount }, () => partitions.keys()),
      before
    ),
    partitions
  )
}

/** Counts the partitions that were taken away from the remaining members. */
const lost = (before: Target, after: Target): number =>
  [...after].flatMap(([id, own]) => namesIn(before.get(id)).filter((name) => !namesIn(own).includes(name))).length

const topics = fc.array(fc.integer({ min: 1, max: 9 }), { minLength: 1, maxLength: 3 }).map(partitionsOf)
const memberCount = fc.integer({ min: 1, max: 20 })

test('the assignment stays balanced after any change, and either each partition has one member or each member has one partition', () => {
  const property = fc.property(fc.array(fc.tuple(memberCount, topics), { minLength: 1 }), (changes) => {
    let target: Target | undefined
    for (const [count, partitions] of changes) {
      target = assignEqual(count, partitions, target)
      const given = [...target.values()].map(namesIn)
      const sharing = namesIn(partitions).map((name) => given.filter((own) => own.includes(name)).length)
      const sizes = given.map(({ length }) => length)
      expect(given.flat()).toHaveLength(Math.max(count, sharing.length))
      expect(Math.min(...sharing, ...sizes)).toBe(1)
      expect(Math.max(gap(sharing), gap(sizes))).toBeLessThanOrEqual(1)
    }
  })
  fc.assert(property)
})

test('a join moves only the partitions that the new member receives, and a leave takes a partition from at most one other member', () => {
  const property = fc.property(memberCount, topics, (count, partitions) => {
    const before = assignEqual(count, partitions)
    expect(assignEqual(count, partitions, before)).toEqual(before)
    const more = assignEqual(count + 1, partitions, before)
    const isShared = count >= namesIn(partitions).length
    expect(lost(before, more)).toBe(isShared ? 0 : namesIn(more.get(`m${count}`)).length)
    expect(lost(more, assignEqual(count, partitions, more))).toBeLessThanOrEqual(isShared ? 1 : 0)
  })
  fc.assert(property)
})

test('assigns every partition and gives every subscriber a partition, even if subscriptions differ', () => {
  const subscriptions = fc.array(fc.subarray(['t0', 't1', 't2']), { maxLength: 12 })
  const property = fc.property(subscriptions, subscriptions, topics, (earlier, wanted, partitions) => {
    const members = membersOf(wanted, shareAssignors.simple(membersOf(earlier), partitions))
    const target = shareAssignors.simple(members, partitions)
    const possible = shareAssignors.all(members, partitions)
    for (const { memberId } of members) {
      const [own, all] = [namesIn(target.get(memberId)), namesIn(possible.get(memberId))]
      expect(all).toEqual(expect.arrayContaining(own))
      expect(own.length > 0).toBe(all.length > 0)
    }
    expect(new Set([...target.values()].flatMap(namesIn))).toEqual(new Set([...possible.values()].flatMap(namesIn)))
    expect(shareAssignors.simple(members.toReversed(), new Map([...partitions].toReversed()))).toEqual(target)
  })
  fc.assert(property)
})

test("each topic's partitions are spread across the members", () => {
  expect([...assignEqual(2, partitionsOf([2, 2])).values()].map(namesIn)).toEqual([
    ['t0-0', 't1-0'],
    ['t0-1', 't1-1']
  ])
})
