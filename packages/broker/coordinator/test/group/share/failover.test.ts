import { expect, test } from '@jest/globals'
import * as fc from 'fast-check'
import { groupRecordCodec } from '../../../src/group/record-codec.ts'
import type { GroupRecord } from '../../../src/group/records.ts'
import { ShareStory, unavailable } from '../../support/share-story.ts'

test('after a failover, members keep their epochs and partitions, and their sessions restart', () => {
  const story = ShareStory.with({ t: 3 })
  for (const memberId of 'ab') story.enter(memberId)
  const assignments = story.assignments()
  const next = story.successor()
  expect(next.assignments()).toEqual(assignments)
  expect(next.log).toHaveLength(story.log.length)
  const silent = story.successor()
  silent.advance(45_000)
  expect(silent.describeShare().groupState).toBe('Empty')
})

type Step = (story: ShareStory) => unknown

const member = fc.constantFrom('a', 'b', 'c')
const topic = fc.constantFrom('t', 'u')
const step: fc.Arbitrary<Step> = fc.oneof(
  fc.tuple(member, fc.subarray(['t', 'u'], { minLength: 1 })).map(
    ([id, names]): Step =>
      (story) =>
        story.askToEnter(id, names)
  ),
  member.map(
    (id): Step =>
      (story) =>
        story.askToBeat(id, { memberEpoch: -1 })
  ),
  topic.map(
    (name): Step =>
      (story) =>
        story.createTopic(name, (story.topics.byName(name)?.partitionCount ?? 0) + 1)
  ),
  topic.map(
    (name): Step =>
      (story) =>
        story.deleteTopic(name)
  ),
  topic.map(
    (name): Step =>
      (story) =>
        story.alter({ [name]: [5] })
  ),
  topic.map(
    (name): Step =>
      (story) =>
        story.forget(name)
  ),
  fc.constantFrom(300, 2000, 31_000, 45_000).map(
    (ms): Step =>
      (story) =>
        story.advance(ms)
  ),
  fc.constantFrom<Step>(
    (story) => story.deleteGroup(),
    (story) => story.refuse(),
    (story) => story.tasks.length > 0 && story.finishTask((name) => (name.endsWith('0') ? unavailable : undefined))
  ),
  { weight: 2, arbitrary: fc.constant<Step>((story) => story.tasks.length > 0 && story.finishTask()) },
  { weight: 3, arbitrary: fc.constant<Step>((story) => story.commit()) }
)

function play(steps: readonly Step[]): ShareStory {
  const story = ShareStory.with({ t: 2, u: 1 })
  story.holdAppends()
  for (const next of steps) {
    next(story)
    const group = story.core.state.shareGroups.get('g')
    for (const [, target] of group?.target.entries() ?? []) {
      for (const [id, own] of target)
        expect(group!.states.initialized.get(id)).toEqual(expect.arrayContaining([...own]))
    }
  }
  return story
}

/** Advances time while all calls succeed. The period is longer than any backoff but shorter than a session timeout. */
function settle(story: ShareStory): void {
  for (let round = 0; round < 100; round++) {
    story.commit()
    if (story.tasks.length > 0) story.finishTask()
    story.advance(200)
  }
  story.commit()
}

test('after any sequence of events, all requests complete and all subscribed partitions are assigned', () => {
  const property = fc.property(fc.array(step, { maxLength: 40, size: 'max' }), fc.boolean(), (steps, failsOver) => {
    const played = play(steps)
    const story = failsOver ? played.successor() : played
    settle(story)
    expect(story.waitingCount).toBe(0)
    const group = story.core.state.shareGroups.get('g')
    if (group === undefined) return expect([story.core.state.shareSoftState.size, story.timerCount]).toEqual([0, 1])
    expect(story.states.deleting).toEqual([])
    const names = new Set([...group.members.entries()].flatMap(([, { subscribedTopicNames }]) => subscribedTopicNames))
    const wanted = [...names].reduce((sum, name) => sum + (story.topics.byName(name)?.partitionCount ?? 0), 0)
    const given = [...group.target.entries()].flatMap(([, own]) =>
      [...own].flatMap(([id, all]) => all.map((one) => id + one))
    )
    return expect(new Set(given).size).toBe(wanted)
  })
  fc.assert(property, { numRuns: 200 })
})

test('the state is restored from the latest record for each key, whatever the replay order and whether or not tombstones are kept', () => {
  const compactions = fc.array(step, { maxLength: 40, size: 'max' }).chain((steps) => {
    const story = play(steps)
    settle(story)
    const keyOf = (record: GroupRecord): string => groupRecordCodec.encode(record).key.toString('hex')
    const newest = [...new Map(story.log.map((record) => [keyOf(record), record])).values()]
    return fc.tuple(fc.constant(story), fc.shuffledSubarray(newest, { minLength: newest.length }), fc.boolean())
  })
  const property = fc.property(compactions, ([story, records, keepsTombstones]) => {
    const next = story.successor(records.filter(({ value }) => keepsTombstones || value !== null))
    const [before, after] = [story, next].map((coordinator) => {
      const { members, ...rest } = coordinator.describeShare()
      return { ...rest, members: new Set(members), states: rest.errorCode === 0 && coordinator.states }
    })
    expect(after).toEqual(before)
  })
  fc.assert(property, { numRuns: 50 })
})
