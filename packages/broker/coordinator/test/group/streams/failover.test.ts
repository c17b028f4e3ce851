import { expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import { complete } from '../../../src/runtime/core.ts'
import { compacted, NO_LISTS, StreamsStory, thread } from '../../support/streams-story.ts'

test('a new coordinator describes a stable group as stable before any heartbeat, and does not rebalance it', () => {
  const first = new StreamsStory({ 'group.streams.num.standby.replicas': 1 })
  const members = first.start(thread('a'), thread('b'))
  const story = first.reload(compacted(first.log))
  expect(story.describeStreams()).toEqual(first.describeStreams())
  const { length } = story.log
  for (const member of members) expect(story.beat(member, NO_LISTS)).toMatchObject({ errorCode: 0, ...NO_LISTS })
  expect(story.log).toHaveLength(length)
})

test('a new coordinator continues a revocation, and enforces the rebalance and session timeouts', () => {
  const first = new StreamsStory()
  const [a] = first.start(thread('a'))
  const b = thread('b')
  first.enter(b)
  first.beat(a)
  const story = first.reload()
  story.beat(b)
  expect(b.active).toEqual([])
  story.advance(30_000)
  expect(story.describeStreams().members).toMatchObject([{ memberId: 'b' }])
  story.advance(15_000)
  expect(story.describeStreams().groupState).toBe('Empty')
})

test('a task ends up with the right owner even if it briefly has two owners while the log is being loaded', () => {
  const first = new StreamsStory()
  const [a] = first.start(thread('a'))
  const head = [...first.log]
  const b = thread('b')
  first.enter(b)
  first.settle(a, b)
  first.beat(a, { rackId: 'r' })
  // The log was compacted after its head had been read, so b's tasks appear before a has released them.
  const story = first.reload([...head, ...compacted(first.log).filter((record) => !head.includes(record))])
  story.settle(a, b)
  expect([...a.active, ...b.active].sort()).toEqual(['0_0', '0_1'])
})

test('a member whose stored state is unknown to this version is fenced, and recovers by rejoining', () => {
  const first = new StreamsStory()
  const [a] = first.start(thread('a'))
  const value = { ...first.core.state.streamsGroups.get('g')!.currentOf('a'), state: 0 }
  const story = first.reload([...first.log, { type: 'streams-current', group: 'g', member: 'a', value }])
  expect(story.beat(a).errorCode).toBe(ErrorCode.FENCED_MEMBER_EPOCH)
  expect(story.start(a)[0].active).toHaveLength(2)
})

test('an assignment does not appear in heartbeat or describe responses until it is committed', () => {
  const story = new StreamsStory()
  const [a, b] = story.start(thread('a'), thread('b'))
  story.beat(b, { memberEpoch: -1 })
  story.holdAppends()
  const first = story.send(a.request())
  // The append times out, but its records stay in the log and may or may not survive.
  complete(story.held.pop()!.completion, ErrorCode.REQUEST_TIMED_OUT, story.now)
  const retry = story.send(a.request())
  expect([first.response, retry.response, story.describeStreams().groupState]).toEqual([
    undefined,
    undefined,
    'Assigning'
  ])
  story.commit()
  a.receive(retry.response!.response)
  expect(a.active).toHaveLength(2)
})

test.each([
  [ErrorCode.NOT_ENOUGH_REPLICAS, ErrorCode.COORDINATOR_NOT_AVAILABLE, ''],
  [ErrorCode.MESSAGE_TOO_LARGE, ErrorCode.UNKNOWN_SERVER_ERROR, 'raise max.message.bytes']
])('if the log rejects the first join with error %i, no state is left behind', (logError, errorCode, message) => {
  const story = new StreamsStory()
  story.holdAppends()
  const join = story.send(thread('a').joinRequest())
  story.refuse(logError)
  expect(join.response!.response).toMatchObject({ errorCode, errorMessage: expect.stringContaining(message) })
  expect([story.list(), story.core.state.streamsSoftState.size, story.timerCount]).toEqual([[], 0, 1])
})

test('the session timeout of a member restarts if the log rejects its removal', () => {
  const story = new StreamsStory()
  story.start(thread('a'))
  story.holdAppends()
  story.advance(45_000)
  story.refuse()
  expect(story.list()).toMatchObject([{ groupState: 'Stable' }])
  story.advance(45_000)
  story.commit()
  expect(story.list()).toMatchObject([{ groupState: 'Empty' }])
})
