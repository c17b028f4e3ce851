import { expect, test } from '@jest/globals'
import { ZERO_TOPIC_ID } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import type { OffsetFetchResponseGroup } from '@gregor/protocol/messages/offset-fetch'
import type { TxnOffsetCommitResponse } from '@gregor/protocol/messages/txn-offset-commit'
import { StreamsStory, thread } from '../../support/streams-story.ts'

const { NONE, STALE_MEMBER_EPOCH, ILLEGAL_GENERATION, UNKNOWN_MEMBER_ID } = ErrorCode

/** Commits one offset in each of the two ways. Returns the error codes of OffsetCommit and of TxnOffsetCommit. */
function commit(story: StreamsStory, memberId: string, epoch: number, { task = '0_0', name = 'in' } = {}) {
  const partitions = [
    { partitionIndex: Number(task.at(-1)), committedOffset: 1, committedLeaderEpoch: -1, committedMetadata: '' }
  ]
  const fields = { memberId, generationIdOrMemberEpoch: epoch, topics: [{ name, topicId: ZERO_TOPIC_ID, partitions }] }
  const request = {
    ...fields,
    groupId: 'g',
    groupInstanceId: null,
    transactionalId: 't',
    producerId: 1,
    producerEpoch: 0
  }
  const { response } = story.ask<TxnOffsetCommitResponse>((requestId) => ({
    type: 'txn-offset-commit',
    requestId,
    version: 5,
    guard: undefined,
    request
  }))
  return [story.commitError({}, fields), response!.topics[0]!.partitions[0]!.errorCode]
}

const accepted = [NONE, NONE]
const stale = [STALE_MEMBER_EPOCH, ILLEGAL_GENERATION]

test('a commit requires a known member id, the current member epoch and OffsetCommit v9', () => {
  const story = new StreamsStory()
  const [a] = story.start(thread('a'))
  expect(commit(story, 'a', a.epoch)).toEqual(accepted)
  expect(commit(story, 'a', a.epoch + 1)).toEqual(stale)
  expect(commit(story, 'b', a.epoch)).toEqual([UNKNOWN_MEMBER_ID, UNKNOWN_MEMBER_ID])
  expect(story.commitError({ in: [1] }, { memberId: 'a', generationIdOrMemberEpoch: a.epoch, version: 8 })).toBe(
    ErrorCode.UNSUPPORTED_VERSION
  )
})

test('an admin client can commit only while the group is empty, but a producer without a member id always can', () => {
  const story = new StreamsStory()
  const [a] = story.start(thread('a'))
  expect(commit(story, '', -1)).toEqual([UNKNOWN_MEMBER_ID, NONE])
  story.beat(a, { memberEpoch: -1 })
  expect(commit(story, '', -1)).toEqual(accepted)
})

test('an older epoch is accepted only if the member has owned the task since that epoch, even after a failover', () => {
  const first = new StreamsStory()
  const [a] = first.start(thread('a'))
  const before = a.epoch
  const b = thread('b')
  first.enter(b)
  first.settle(a, b)
  const [kept, moved] = [{ task: a.active[0]! }, { task: b.active[0]! }]
  expect(commit(first, 'a', before, kept)).toEqual(accepted)
  expect(commit(first, 'a', before, moved)).toEqual(stale)
  first.beat(b, { memberEpoch: -1 })
  first.settle(a)
  for (const story of [first, first.reload()]) {
    expect(commit(story, 'a', before, kept)).toEqual(accepted)
    expect(commit(story, 'a', before - 1, kept)).toEqual(stale)
    expect(commit(story, 'a', before, moved)).toEqual(stale)
    expect(commit(story, 'a', before, { ...kept, name: 'log' })).toEqual(stale)
  }
})

test('an older epoch is accepted for a task that is being revoked', () => {
  const story = new StreamsStory()
  const [a] = story.start(thread('a'))
  const before = a.epoch
  story.beat(a, { rackId: 'r' })
  story.enter(thread('b'))
  story.beat(a)
  expect([a.active.length, a.epoch]).toEqual([1, before + 1])
  for (const task of ['0_0', '0_1']) expect(commit(story, 'a', before, { task })).toEqual(accepted)
})

test('a member fetches offsets with its epoch', () => {
  const story = new StreamsStory()
  const [a] = story.start(thread('a'))
  const fetch = (memberId: string, memberEpoch: number) =>
    story.ask<OffsetFetchResponseGroup>((requestId) => ({
      type: 'offset-fetch',
      requestId,
      requireStable: false,
      group: { groupId: 'g', memberId, memberEpoch, topics: null }
    })).errorCode
  expect([fetch('a', a.epoch), fetch('a', 1), fetch('b', a.epoch)]).toEqual([
    NONE,
    STALE_MEMBER_EPOCH,
    UNKNOWN_MEMBER_ID
  ])
})

test('a group and its input topic offsets can be deleted only if the group is empty, and the deletion leaves no state behind', () => {
  const story = new StreamsStory()
  story.commitOffsets({ in: [1, 2], log: [3] })
  const [a] = story.start(thread('a'))
  const remove = (topic: string) => story.deleteOffsets(topic, 0).response!.topics[0]!.partitions[0]!.errorCode
  expect([remove('in'), remove('log'), story.deleteGroup().errorCode]).toEqual([
    ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC,
    NONE,
    ErrorCode.NON_EMPTY_GROUP
  ])
  story.beat(a, { memberEpoch: -1 })
  expect([remove('in'), story.deleteGroup().errorCode]).toEqual([NONE, NONE])
  expect([story.list(), story.offsets(), story.core.state.streamsSoftState.size, story.timerCount]).toEqual([
    [],
    {},
    0,
    1
  ])
})

test('the offsets of input topics expire only when the group is empty, and then the group expires too', () => {
  const story = new StreamsStory({ 'offsets.retention.minutes': 1, 'offsets.retention.check.interval.ms': 40_000 })
  story.commitOffsets({ in: [1], log: [3] })
  const [a] = story.start(thread('a'))
  story.advance(40_000)
  story.beat(a)
  story.advance(40_000)
  expect(story.offsets()).toEqual({ 'in-0': 1 })
  story.advance(40_000)
  expect([story.list(), story.reload().list()]).toEqual([[], []])
})
