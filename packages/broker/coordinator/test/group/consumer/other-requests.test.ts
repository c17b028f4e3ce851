import { describe, expect, test } from '@jest/globals'
import { ZERO_TOPIC_ID } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import type { OffsetFetchResponseGroup } from '@gregor/protocol/messages/offset-fetch'
import { StoryConsumer, withTopics } from '../../support/consumer.ts'
import { GroupStory } from '../../support/group-story.ts'

/** Creates a group with one member at epoch 1. */
function withMember(...[settings]: ConstructorParameters<typeof GroupStory>): {
  readonly story: GroupStory
  readonly member: StoryConsumer
} {
  const story = withTopics(new GroupStory(settings), { t: 2 })
  const member = new StoryConsumer('a')
  member.join(story)
  return { story, member }
}

describe('offsets of a consumer group', () => {
  const commit = (story: GroupStory, memberId: string, memberEpoch: number, version = 9): number | undefined =>
    story.commitError({ t: [5] }, { memberId, generationIdOrMemberEpoch: memberEpoch, version })

  function fetchError(story: GroupStory, memberId: string | null, memberEpoch: number): number {
    const topics = [{ name: 't', topicId: ZERO_TOPIC_ID, partitionIndexes: [0] }]
    return story.ask<OffsetFetchResponseGroup>((requestId) => ({
      type: 'offset-fetch',
      requestId,
      requireStable: false,
      group: { groupId: 'g', memberId, memberEpoch, topics }
    })).errorCode!
  }

  test('can be committed with an older member epoch only if the member has owned the partition since that epoch', () => {
    const { story, member: a } = withMember()
    const b = new StoryConsumer('b')
    const codes = (memberId: string, generationIdOrMemberEpoch: number) =>
      [0, 1].map((partitionIndex) => {
        const partitions = [{ partitionIndex, committedOffset: 1, committedLeaderEpoch: -1, committedMetadata: '' }]
        const topics = [{ name: 't', topicId: ZERO_TOPIC_ID, partitions }]
        return story.commitError({}, { memberId, generationIdOrMemberEpoch, topics })
      })
    const { NONE, STALE_MEMBER_EPOCH: STALE } = ErrorCode
    b.join(story)
    for (const member of [a, a, b]) member.beat(story)
    expect([a.owned, a.epoch, b.owned, b.epoch]).toEqual([['t-0'], 2, ['t-1'], 2])
    expect([codes('a', 1), codes('b', 1)]).toEqual([
      [NONE, STALE],
      [STALE, STALE]
    ])
    b.leave(story)
    a.beat(story)
    expect([a.owned, a.epoch]).toEqual([['t-0', 't-1'], 3])
    expect([1, 2, 3, 4].map((epoch) => codes('a', epoch))).toEqual([
      [NONE, STALE],
      [NONE, STALE],
      [NONE, NONE],
      [STALE, STALE]
    ])
  })

  test('are committed and fetched with the current member epoch', () => {
    const { story } = withMember()
    expect(commit(story, 'a', 1)).toBe(ErrorCode.NONE)
    expect(commit(story, 'a', 0)).toBe(ErrorCode.STALE_MEMBER_EPOCH)
    expect(commit(story, 'b', 1)).toBe(ErrorCode.UNKNOWN_MEMBER_ID)
    expect(commit(story, '', -1)).toBe(ErrorCode.UNKNOWN_MEMBER_ID)
    expect(commit(story, 'a', 1, 8)).toBe(ErrorCode.UNSUPPORTED_VERSION)
    expect(fetchError(story, 'a', 1)).toBe(ErrorCode.NONE)
    expect(fetchError(story, 'a', 0)).toBe(ErrorCode.STALE_MEMBER_EPOCH)
    expect(fetchError(story, 'b', 1)).toBe(ErrorCode.UNKNOWN_MEMBER_ID)
    expect(fetchError(story, null, -1)).toBe(ErrorCode.NONE)
    expect(story.offset('t', 0)).toBe(5)
  })

  test('can be committed by any client while the group is empty', () => {
    const { story, member } = withMember()
    member.leave(story)
    expect(commit(story, '', -1)).toBe(ErrorCode.NONE)
  })

  test('can be deleted for topics that no member subscribes to', () => {
    const { story } = withMember()
    story.commitOffsets({ t: [1], u: [2] }, { memberId: 'a', generationIdOrMemberEpoch: 1 })
    const codeOf = (topic: string): number | undefined =>
      story.deleteOffsets(topic, 0).response!.topics[0]!.partitions[0]!.errorCode
    expect(codeOf('t')).toBe(ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC)
    expect(codeOf('u')).toBe(ErrorCode.NONE)
    expect(story.offsets()).toEqual({ 't-0': 1 })
  })

  test('expire after the retention time unless a member subscribes to their topic', () => {
    const retentionMs = 10_080 * 60_000
    const { story, member } = withMember({ 'group.consumer.session.timeout.ms': 3 * retentionMs })
    story.commitOffsets({ t: [1], u: [2] }, { memberId: 'a', generationIdOrMemberEpoch: 1 })
    story.advance(retentionMs)
    expect(story.offsets()).toEqual({ 't-0': 1 })
    member.leave(story)
    story.advance(600_000)
    expect(story.list()).toEqual([])
    expect(story.hardState()).toEqual({ groups: [], committed: [], consumerGroups: [] })
    expect(story.core.state.consumerSoftState.size).toBe(0)
  })
})

test('ListGroups shows a consumer group with its type and state, but DescribeGroups does not find it', () => {
  const { story } = withMember()
  story.commitOffsets({ t: [1] }, { groupId: 'simple' })
  const listed = { groupId: 'g', groupType: 'consumer', groupState: 'Stable', protocolType: 'consumer' }
  expect(story.list()).toEqual([listed, expect.objectContaining({ groupId: 'simple', groupType: 'classic' })])
  expect(story.list([], ['Consumer'])).toEqual([listed])
  expect(story.list(['stable'], ['classic'])).toEqual([])
  expect(story.describe(6)).toMatchObject({ errorCode: ErrorCode.GROUP_ID_NOT_FOUND, groupState: 'Dead' })
  expect(story.describe(5)).toMatchObject({ errorCode: ErrorCode.NONE, groupState: 'Dead', members: [] })
  expect(story.describeConsumers('simple').errorCode).toBe(ErrorCode.GROUP_ID_NOT_FOUND)
})

test('a group can be deleted only if it is empty, and the deletion writes a tombstone for each record', () => {
  const { story, member } = withMember()
  expect(story.deleteGroup().errorCode).toBe(ErrorCode.NON_EMPTY_GROUP)
  member.leave(story)
  expect(story.deleteGroup().errorCode).toBe(ErrorCode.NONE)
  expect(story.hardState()).toEqual({ groups: [], committed: [], consumerGroups: [] })
  expect(story.deleteGroup().errorCode).toBe(ErrorCode.GROUP_ID_NOT_FOUND)
  expect(new GroupStory({}, story.log).list()).toEqual([])
})

describe('a classic group and a consumer group with the same name', () => {
  test('an empty group can be replaced by a group of the other type without losing its offsets', () => {
    const { story, member } = withMember()
    story.commitOffsets({ t: [7] }, { memberId: 'a', generationIdOrMemberEpoch: 1 })
    member.leave(story)
    const classic = story.joinTwice().response!
    expect(classic.errorCode).toBe(ErrorCode.NONE)
    story.sync(classic, { [classic.memberId]: 'all' })
    expect(story.list()).toMatchObject([{ groupType: 'classic', groupState: 'Stable' }])
    expect(new GroupStory({}, story.log, story.topics).list()).toMatchObject([{ groupType: 'classic' }])
    story.leave(classic.memberId)
    member.join(story)
    expect(story.list()).toMatchObject([{ groupType: 'consumer', groupState: 'Stable' }])
    expect(new GroupStory({}, story.log, story.topics).list()).toMatchObject([{ groupType: 'consumer' }])
    expect(story.offset('t', 0)).toBe(7)
  })

  test('a member whose id was pending in the classic group joins the new consumer group', () => {
    const { story, member } = withMember()
    member.leave(story)
    const { memberId } = story.join().response!
    member.join(story)
    expect(story.join({ memberId }).errorCode).toBe(ErrorCode.NONE)
    expect(story.core.state.classicGroups.size).toBe(0)
    expect(story.describeConsumers().members.map((each) => each.memberId)).toEqual(['a', memberId])
  })

  test("no classic group is created if the log rejects the consumer group's deletion", () => {
    const { story, member } = withMember()
    member.leave(story)
    story.holdAppends()
    const joining = story.join({ groupInstanceId: 'i' })
    story.refuse()
    expect(story.heartbeat(joining.response!.memberId, 1, 'i')).toBe(ErrorCode.UNKNOWN_MEMBER_ID)
    expect(story.list()).toMatchObject([{ groupType: 'consumer', groupState: 'Empty' }])
    expect(story.core.state.classicGroups.size).toBe(0)
  })
})

test('group.coordinator.rebalance.protocols: KIP-848 groups are disabled unless the list includes "consumer"', () => {
  const story = withTopics(new GroupStory({ 'group.coordinator.rebalance.protocols': ['classic'] }), { t: 1 })
  expect(new StoryConsumer('a').join(story).errorCode).toBe(ErrorCode.UNSUPPORTED_VERSION)
})
