import { describe, expect, test } from '@jest/globals'
import { linkMemberId } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { GroupStory } from '../../support/group-story.ts'

const DAY_MS = 86_400_000

const copy = (story: GroupStory, offset: number, adoptedAtMs?: number) =>
  story.commitError({ t: [offset] }, { memberId: linkMemberId(adoptedAtMs) })

/** Each function adds a member, and returns a function that removes the member. */
const protocols = {
  classic(story: GroupStory) {
    const member = story.joinTwice().response!
    story.sync(member, { [member.memberId]: 'all' })
    return () => void story.leave(member.memberId)
  },
  consumer(story: GroupStory) {
    story.consumerHeartbeat({
      memberId: 'm',
      rebalanceTimeoutMs: 1000,
      subscribedTopicNames: ['t'],
      topicPartitions: []
    })
    return () => void story.consumerHeartbeat({ memberId: 'm', memberEpoch: -1 })
  }
}

describe.each(Object.entries(protocols))("a link's commit to a %s group", (_, join) => {
  test('is rejected once the group has had members, even after a coordinator change', () => {
    const story = new GroupStory()
    expect(copy(story, 1)).toBe(ErrorCode.NONE)
    const leave = join(story)
    expect(copy(story, 2)).toBe(ErrorCode.NON_EMPTY_GROUP)
    leave()
    expect(copy(story, 3)).toBe(ErrorCode.NON_EMPTY_GROUP)
    expect(copy(new GroupStory({}, story.log), 4)).toBe(ErrorCode.NON_EMPTY_GROUP)
    expect(story.offsets()).toEqual({ 't-0': 1 })
    story.deleteGroup()
    expect(copy(story, 5)).toBe(ErrorCode.NONE)
  })

  test('ignores members from before the link was reversed, but is rejected if a member joins afterwards', () => {
    const story = new GroupStory()
    story.commitOffsets({ t: [9], local: [4] })
    const leave = join(story)
    story.advance(1)
    const adoptedAtMs = story.now.wallMs
    story.advance(1)
    expect(copy(story, 1, adoptedAtMs)).toBe(ErrorCode.NON_EMPTY_GROUP)
    leave()
    expect([copy(story, 2, adoptedAtMs), copy(story, 3, adoptedAtMs)]).toEqual([ErrorCode.NONE, ErrorCode.NONE])
    expect(copy(new GroupStory({}, story.log), 4, adoptedAtMs)).toBe(ErrorCode.NONE)
    join(story)()
    expect(copy(story, 5, adoptedAtMs)).toBe(ErrorCode.NON_EMPTY_GROUP)
    expect(story.offsets()).toEqual({ 't-0': 3, 'local-0': 4 })
  })

  test('keeps the offsets from expiring after the link is reversed', () => {
    const story = new GroupStory({ 'offsets.retention.check.interval.ms': DAY_MS })
    join(story)()
    const adoptedAtMs = story.now.wallMs
    for (let day = 0; day < 10; day += 5) {
      story.advance(1)
      copy(story, 1, adoptedAtMs)
      story.advance(5 * DAY_MS)
    }
    expect(story.offsets()).toEqual({ 't-0': 1 })
  })
})
