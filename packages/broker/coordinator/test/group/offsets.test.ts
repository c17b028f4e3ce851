import { describe, expect, test } from '@jest/globals'
import { ZERO_TOPIC_ID } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { GroupStory } from '../support/group-story.ts'
import { stablePair } from '../support/stable-pair.ts'

const DAY_MS = 86_400_000
const SWEEP_MS = 600_000

describe('committing offsets', () => {
  test('completes once the offsets are stored', () => {
    const story = new GroupStory()
    story.holdAppends()
    const response = story.commitOffsets({ orders: [10, 11] }, { metadata: 'note' })
    expect(response.response).toBeUndefined()
    expect(story.offsets()).toEqual({})
    expect(story.offset('orders', 0)).toBe(-1)
    story.commit()
    expect(story.offset('orders', 0)).toBe(10)
    expect(response.response?.topics).toEqual([
      {
        name: 'orders',
        topicId: ZERO_TOPIC_ID,
        partitions: [
          { partitionIndex: 0, errorCode: ErrorCode.NONE },
          { partitionIndex: 1, errorCode: ErrorCode.NONE }
        ]
      }
    ])
    expect(story.offsets()).toEqual({ 'orders-0': 10, 'orders-1': 11 })
    expect(story.log).toEqual([
      {
        type: 'offset',
        key: { group: 'g', topic: 'orders', partition: 0 },
        value: {
          offset: 10,
          leaderEpoch: -1,
          metadata: 'note',
          commitTimestampMs: story.now.wallMs,
          expireTimestampMs: -1,
          topicId: ZERO_TOPIC_ID
        }
      },
      expect.objectContaining({ key: { group: 'g', topic: 'orders', partition: 1 } })
    ])
  })

  test.each([
    [ErrorCode.NOT_ENOUGH_REPLICAS, ErrorCode.COORDINATOR_NOT_AVAILABLE],
    [ErrorCode.MESSAGE_TOO_LARGE, ErrorCode.INVALID_COMMIT_OFFSET_SIZE]
  ])('keeps the earlier offsets when log error %i occurs, and responds with error %i', (code, response) => {
    const story = new GroupStory()
    story.commitOffsets({ orders: [10] })
    story.holdAppends()
    const refused = story.commitOffsets({ orders: [20] })
    story.refuse(code)
    expect(refused.response?.topics[0]?.partitions[0]?.errorCode).toBe(response)
    expect(story.offsets()).toEqual({ 'orders-0': 10 })
  })

  test("requires the member's current generation", () => {
    const story = new GroupStory()
    const { leader, follower } = stablePair(story)
    const as = (memberId: string, generationIdOrMemberEpoch: number) => ({ memberId, generationIdOrMemberEpoch })
    expect(story.commitError({ t: [1] }, as(follower.memberId, 2))).toBe(ErrorCode.NONE)
    expect(story.commitError({ t: [1] }, as(follower.memberId, 1))).toBe(ErrorCode.ILLEGAL_GENERATION)
    expect(story.commitError({ t: [1] }, as(follower.memberId, -1))).toBe(ErrorCode.ILLEGAL_GENERATION)
    expect(story.commitError({ t: [1] }, as('ghost', 2))).toBe(ErrorCode.UNKNOWN_MEMBER_ID)
    expect(story.commitError({ t: [1] }, as('', -1))).toBe(ErrorCode.UNKNOWN_MEMBER_ID)
    story.joinTwice()
    expect(story.commitError({ t: [2] }, as(follower.memberId, 2))).toBe(ErrorCode.NONE)
    story.join({ memberId: leader.memberId })
    story.join({ memberId: follower.memberId })
    expect(story.commitError({ t: [3] }, as(follower.memberId, 3))).toBe(ErrorCode.REBALANCE_IN_PROGRESS)
    expect(story.offsets()).toEqual({ 't-0': 2 })
  })

  test('requires no generation in an empty group', () => {
    const story = new GroupStory()
    expect(story.commitError({ t: [1] })).toBe(ErrorCode.NONE)
    expect(story.describe()).toMatchObject({ groupState: 'Empty', protocolType: '', members: [] })
    expect(story.commitError({ t: [1] }, { memberId: 'm', generationIdOrMemberEpoch: 0 })).toBe(
      ErrorCode.UNKNOWN_MEMBER_ID
    )
  })

  test('a member of an unknown group gets ILLEGAL_GENERATION before v9, and GROUP_ID_NOT_FOUND in v9 and later', () => {
    const story = new GroupStory()
    const member = { memberId: 'm', generationIdOrMemberEpoch: 3 }
    expect(story.commitError({ t: [1] }, { ...member, version: 8 })).toBe(ErrorCode.ILLEGAL_GENERATION)
    expect(story.commitError({ t: [1] }, { ...member, version: 9 })).toBe(ErrorCode.GROUP_ID_NOT_FOUND)
  })

  test('offset.metadata.max.bytes: oversized metadata fails only the affected partition', () => {
    const story = new GroupStory({ 'offset.metadata.max.bytes': 4 })
    expect(story.commitError({ t: [1] }, { metadata: '12345' })).toBe(ErrorCode.OFFSET_METADATA_TOO_LARGE)
    expect(story.log).toEqual([])
    expect(story.commitError({ t: [1] }, { metadata: '1234' })).toBe(ErrorCode.NONE)
    expect(story.commitError({ t: [1] }, { metadata: null })).toBe(ErrorCode.NONE)
  })
})

describe('deletion', () => {
  test('a group can be deleted only if it is empty, and the deletion writes a tombstone for each record', () => {
    const story = new GroupStory()
    expect(story.deleteGroup().errorCode).toBe(ErrorCode.GROUP_ID_NOT_FOUND)
    const { leader, follower } = stablePair(story)
    story.commitOffsets({ t: [1, 2] }, { memberId: leader.memberId, generationIdOrMemberEpoch: 2 })
    expect(story.deleteGroup().errorCode).toBe(ErrorCode.NON_EMPTY_GROUP)
    story.leave(leader.memberId, follower.memberId)
    const before = story.log.length
    expect(story.deleteGroup().response).toEqual({ groupId: 'g', errorCode: ErrorCode.NONE, errorMessage: null })
    expect(story.recordsSince(before)).toEqual([
      { type: 'offset', key: { group: 'g', topic: 't', partition: 0 }, value: null },
      { type: 'offset', key: { group: 'g', topic: 't', partition: 1 }, value: null },
      { type: 'group', group: 'g', value: null }
    ])
    expect(story.list()).toEqual([])
    expect(story.hardState()).toEqual({ groups: [], committed: [], consumerGroups: [] })
    expect([...story.core.state.offsets.groupIds()]).toEqual([])
  })

  test('deleting a group has no effect if the log rejects the tombstones', () => {
    const story = new GroupStory()
    story.commitOffsets({ t: [1] })
    story.holdAppends()
    const refused = story.deleteGroup()
    story.refuse()
    expect(refused.errorCode).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE)
    expect(story.offsets()).toEqual({ 't-0': 1 })
  })

  test('deleting a group with many offsets takes several appends, and completes after the last one', () => {
    const story = new GroupStory()
    story.commitOffsets({ t: Array.from({ length: 2500 }, (_, index) => index) })
    story.holdAppends()
    const response = story.deleteGroup()
    expect(story.held.map(({ records }) => records.length)).toEqual([1000, 1000, 501])
    expect(response.response).toBeUndefined()
    story.commit()
    expect(response.errorCode).toBe(ErrorCode.NONE)
    expect(story.list()).toEqual([])
  })

  test('deleting an empty group also drops its pending member ids', () => {
    const story = new GroupStory()
    story.commitOffsets({ t: [1] })
    const { memberId } = story.join().response!
    story.deleteGroup()
    expect(story.timerCount).toBe(1)
    expect(story.join({ memberId }).errorCode).toBe(ErrorCode.UNKNOWN_MEMBER_ID)
  })

  test('if members join a group while it is being deleted, they end up in a new group', () => {
    const story = new GroupStory()
    story.commitOffsets({ t: [1] })
    story.holdAppends()
    story.deleteGroup()
    const member = story.joinTwice().response!
    story.commit()
    expect(story.heartbeat(member.memberId, 1)).toBe(ErrorCode.NONE)
    expect(story.offsets()).toEqual({})
  })

  test('offsets cannot be deleted for topics that the group subscribes to', () => {
    const story = new GroupStory()
    expect(story.deleteOffsets('t', 0).errorCode).toBe(ErrorCode.GROUP_ID_NOT_FOUND)
    const { leader } = stablePair(story)
    const member = { memberId: leader.memberId, generationIdOrMemberEpoch: 2 }
    story.topics.create('former', 3)
    story.commitOffsets({ topic: [1], former: [5, 6] }, member)
    expect(story.deleteOffsets('topic', 0).response?.topics).toEqual([
      { name: 'topic', partitions: [{ partitionIndex: 0, errorCode: ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC }] }
    ])
    expect(story.deleteOffsets('former', 1, 2, 3, -1).response?.topics).toEqual([
      {
        name: 'former',
        partitions: [
          { partitionIndex: 1, errorCode: ErrorCode.NONE },
          { partitionIndex: 2, errorCode: ErrorCode.NONE },
          { partitionIndex: 3, errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION },
          { partitionIndex: -1, errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION }
        ]
      }
    ])
    expect(story.offsets()).toEqual({ 'topic-0': 1, 'former-0': 5 })
    expect(story.log.at(-1)).toEqual({
      type: 'offset',
      key: { group: 'g', topic: 'former', partition: 1 },
      value: null
    })
  })

  test("offsets cannot be deleted if the members' subscriptions are unknown", () => {
    const story = new GroupStory()
    const protocols = [{ name: 'p', metadata: Buffer.from('?') }]
    story.joinTwice({ protocolType: 'connect', protocols })
    expect(story.deleteOffsets('t', 0).errorCode).toBe(ErrorCode.NON_EMPTY_GROUP)
    const consumers = new GroupStory()
    consumers.topics.create('t', 1)
    consumers.joinTwice({ protocols })
    expect(consumers.deleteOffsets('t', 0).response?.topics[0]?.partitions[0]?.errorCode).toBe(
      ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC
    )
  })
})

describe('offset expiry', () => {
  test('offsets.retention.minutes: a group and its offsets expire one retention period after the group becomes empty', () => {
    const story = new GroupStory({ 'offsets.retention.minutes': 7 * 24 * 60 })
    const member = story.joinTwice().response!
    story.sync(member, { [member.memberId]: 'all' })
    story.commitOffsets({ topic: [1] }, { memberId: member.memberId, generationIdOrMemberEpoch: 1 })
    for (let days = 0; days < 8; days++) {
      for (let elapsedMs = 0; elapsedMs < DAY_MS; elapsedMs += 9000) {
        story.advance(9000)
        story.heartbeat(member.memberId, 1)
      }
    }
    expect(story.offsets()).toEqual({ 'topic-0': 1 })
    story.leave(member.memberId)
    story.advance(7 * DAY_MS - SWEEP_MS)
    expect(story.offsets()).toEqual({ 'topic-0': 1 })
    const before = story.log.length
    story.advance(2 * SWEEP_MS)
    expect(story.recordsSince(before)).toEqual([
      { type: 'offset', key: { group: 'g', topic: 'topic', partition: 0 }, value: null },
      { type: 'group', group: 'g', value: null }
    ])
    expect(story.list()).toEqual([])
    expect(story.events).toContainEqual({ type: 'offsets-removed', group: 'g', count: 1, cause: 'expiry' })
    expect(story.events).toContainEqual({ type: 'group-deleted', group: 'g', cause: 'expiry' })
  })

  test('offsets expire one retention period after the commit if the group never had members', () => {
    const story = new GroupStory({ 'offsets.retention.minutes': 60 })
    story.commitOffsets({ t: [1, 2] })
    story.advance(30 * 60_000)
    story.commitOffsets({ t: [3] })
    story.advance(30 * 60_000 + SWEEP_MS)
    expect(story.offsets()).toEqual({ 't-0': 3 })
    story.advance(60 * 60_000)
    expect(story.list()).toEqual([])
  })

  test('the offsets of a sink connector do not expire, even after the connector is deleted', () => {
    const story = new GroupStory({ 'offsets.retention.minutes': 60 })
    story.topics.create('__job.stopped.connector', 1)
    story.commitOffsets({ t: [1] }, { groupId: 'connect-stopped' })
    story.commitOffsets({ t: [2] }, { groupId: 'connect-deleted', metadata: 'topicId=a' })
    story.commitOffsets({ t: [3] }, { groupId: 'connect-foreign' })
    story.advance(60 * 60_000 + SWEEP_MS)
    const groups = ['connect-stopped', 'connect-deleted', 'connect-foreign']
    expect(groups.map((group) => story.offsets(group))).toEqual([{ 't-0': 1 }, { 't-0': 2 }, {}])
  })

  test('offsets expire at the time specified in the commit, if there is one', () => {
    const story = new GroupStory()
    story.commitOffsets({ t: [1] }, { version: 4, retentionTimeMs: SWEEP_MS })
    story.advance(2 * SWEEP_MS)
    expect(story.offsets()).toEqual({})
  })

  test('in a stable group, offsets expire only for topics that no member subscribes to', () => {
    const story = new GroupStory({ 'offsets.retention.minutes': 60 })
    const member = story.joinTwice({ sessionTimeoutMs: 1_800_000 }).response!
    story.sync(member, { [member.memberId]: 'all' })
    story.commitOffsets({ topic: [1], former: [2] }, { memberId: member.memberId, generationIdOrMemberEpoch: 1 })
    for (let minutes = 0; minutes < 80; minutes += 20) {
      story.advance(20 * 60_000)
      story.heartbeat(member.memberId, 1)
    }
    expect(story.offsets()).toEqual({ 'topic-0': 1 })
  })

  test('offsets do not expire as long as the log keeps rejecting their tombstones', () => {
    const story = new GroupStory({ 'offsets.retention.minutes': 1 })
    story.commitOffsets({ t: [1] })
    story.holdAppends()
    story.advance(SWEEP_MS)
    story.refuse()
    expect(story.offsets()).toEqual({ 't-0': 1 })
    story.advance(SWEEP_MS)
    story.commit()
    expect(story.list()).toEqual([])
  })

  test('offsets are removed when their topics are deleted', () => {
    const story = new GroupStory()
    story.commitOffsets({ kept: [1], gone: [2, 3] })
    story.commitOffsets({ gone: [4] }, { groupId: 'other' })
    story.handle({ type: 'topics-deleted', topics: new Set(['gone', 'unknown']) })
    expect(story.offsets()).toEqual({ 'kept-0': 1 })
    expect(story.offsets('other')).toEqual({})
    expect(story.log.slice(4).every(({ value }) => value === null)).toBe(true)
  })
})

describe('describing and listing groups', () => {
  test("a stable group shows its members' metadata and assignments", () => {
    const story = new GroupStory()
    const { leader, follower } = stablePair(story)
    expect(story.describe()).toMatchObject({
      errorCode: ErrorCode.NONE,
      groupState: 'Stable',
      protocolType: 'consumer',
      protocolData: 'range',
      members: [
        { memberId: leader.memberId, clientId: 'a', clientHost: '/127.0.0.1', memberAssignment: Buffer.from('left') },
        { memberId: follower.memberId, clientId: 'b', memberMetadata: expect.any(Buffer) }
      ]
    })
  })

  test('an unknown group is reported as Dead before v6, and as an error in v6 and later', () => {
    const story = new GroupStory()
    expect(story.describe(5)).toMatchObject({ errorCode: ErrorCode.NONE, groupState: 'Dead' })
    expect(story.describe(6)).toMatchObject({
      errorCode: ErrorCode.GROUP_ID_NOT_FOUND,
      groupState: 'Dead',
      errorMessage: 'Group g not found.'
    })
  })

  test('groups are filtered by state and type, ignoring case', () => {
    const story = new GroupStory()
    stablePair(story)
    story.commitOffsets({ t: [1] }, { groupId: 'offsets only' })
    const stable = { groupId: 'g', protocolType: 'consumer', groupState: 'Stable', groupType: 'classic' }
    const empty = { groupId: 'offsets only', protocolType: '', groupState: 'Empty', groupType: 'classic' }
    expect(story.list()).toEqual([stable, empty])
    expect(story.list(['STABLE', 'Dead'])).toEqual([stable])
    expect(story.list(['empty'], ['Classic'])).toEqual([empty])
    expect(story.list([], ['consumer'])).toEqual([])
  })
})
