import { describe, expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import { StoryConsumer } from '../../support/consumer.ts'
import { ShareStory, unavailable } from '../../support/share-story.ts'

/** Creates an empty group that has consumed from the topics t and u. */
function emptyGroup(): ShareStory {
  const story = ShareStory.with({ t: 2, u: 1, unread: 1 })
  story.enter('a', ['t', 'u'])
  story.exit('a')
  return story
}

test('a non-empty group cannot be deleted or have its offsets changed', () => {
  const story = emptyGroup()
  story.enter('a')
  const codes = [story.alter({ t: [1] }), story.forget('t'), story.deleteGroup()].map(({ errorCode }) => errorCode)
  expect(codes).toEqual(Array(3).fill(ErrorCode.NON_EMPTY_GROUP))
  expect(story.tasks).toEqual([])
})

describe('AlterShareGroupOffsets', () => {
  test('waits for the previous request, and then uses a higher state epoch', () => {
    const story = emptyGroup()
    const answers = [story.alter({ t: [5, -7] }), story.alter({ t: [6] })]
    expect([story.tasks.length, story.calls]).toEqual([1, ['t-0 at 5', 't-1 at -1']])
    const { stateEpoch } = story
    story.finishTask()
    expect(answers.map(({ errorCode }) => errorCode)).toEqual([0, undefined])
    expect(story.calls).toEqual(['t-0 at 6'])
    expect(story.stateEpoch).toBeGreaterThan(stateEpoch)
  })

  test('returns a separate result for each partition', () => {
    const story = emptyGroup()
    const response = story.alter({ t: [1, 2, 3], missing: [1] })
    story.finishTask((partition) => (partition === 't-1' ? unavailable : undefined))
    const codes = response.response!.responses.map(({ partitions }) => partitions.map(({ errorCode }) => errorCode))
    const unknown = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
    expect(codes).toEqual([[0, unavailable.errorCode, unknown], [unknown]])
  })

  test('creates the group, and lets share.auto.offset.reset determine the start offsets of unlisted partitions', () => {
    const story = ShareStory.with({ t: 2 })
    story.served(story.alter({ t: [5] }))
    expect(story.describeShare().groupState).toBe('Empty')
    story.askToEnter('a')
    expect(story.calls).toEqual(['t-1 at -1'])
  })

  test('is not undone by the next coordinator if a failover interrupts the request', () => {
    const story = emptyGroup()
    story.alter({ t: [5] })
    const next = story.successor()
    expect(next.told(next.askToEnter('a').response)).toEqual(['t-0', 't-1'])
    expect(next.tasks).toEqual([])
  })

  test('makes new members wait until it completes', () => {
    const story = emptyGroup()
    story.alter({ t: [5] })
    const joined = story.askToEnter('a')
    expect([joined.response, story.describeShare().groupState]).toEqual([undefined, 'Empty'])
    expect(story.told(story.served(joined))).toEqual(['t-0', 't-1'])
  })

  test('limits the number of queued requests', () => {
    const story = emptyGroup()
    const answers = Array.from({ length: 1002 }, () => story.alter({ t: [5] }))
    expect(answers.flatMap(({ errorCode }) => errorCode ?? [])).toEqual([ErrorCode.COORDINATOR_LOAD_IN_PROGRESS])
  })

  test('changes no state if the log rejects the records', () => {
    const story = emptyGroup()
    story.holdAppends()
    const response = story.alter({ t: [5] })
    story.refuse()
    expect([response.errorCode, story.tasks]).toEqual([ErrorCode.COORDINATOR_NOT_AVAILABLE, []])
  })
})

describe('DeleteShareGroupOffsets', () => {
  test("deletes each topic's state, so that the start offsets come from the config again", () => {
    const story = emptyGroup()
    const response = story.forget('t', 'unread', 'missing')
    expect(story.states).toEqual({ initializing: [], initialized: ['u-0'], deleting: ['t'] })
    expect(story.calls).toEqual(['t-0 deleted', 't-1 deleted'])
    expect(story.served(response).responses.map(({ errorCode, errorMessage }) => [errorCode, errorMessage])).toEqual([
      [0, null],
      [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, 'Group g has no offsets for topic unread'],
      [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, 'Topic missing does not exist']
    ])
    story.askToEnter('a')
    expect(story.calls).toEqual(['t-0 at -1', 't-1 at -1'])
  })

  test('retries a failed deletion before the topic is assigned to a member', () => {
    const story = emptyGroup()
    const response = story.forget('t', 'u')
    story.finishTask((partition) => (partition === 't-1' ? unavailable : undefined))
    expect(response.response!.responses.map(({ errorCode }) => errorCode)).toEqual([unavailable.errorCode, 0])
    expect(story.told(story.askToEnter('a').response)).toEqual([])
    story.advance(250)
    expect(story.calls).toEqual(['t-0 deleted', 't-1 deleted'])
    story.finishTask()
    expect(story.calls).toEqual(['t-0 at -1', 't-1 at -1'])
  })

  test('keeps an offset that was set after the deletion had failed', () => {
    const story = emptyGroup()
    story.forget('t')
    story.finishTask(() => unavailable)
    story.served(story.alter({ t: [5] }))
    story.advance(60_000)
    expect([story.tasks, story.states]).toEqual([
      [],
      { initializing: ['t-1'], initialized: ['t-0', 'u-0'], deleting: [] }
    ])
  })

  test('fails if the group does not exist', () => {
    expect(ShareStory.with({ t: 1 }).forget('t').errorCode).toBe(ErrorCode.GROUP_ID_NOT_FOUND)
  })
})

describe('DeleteGroups', () => {
  test('deletes the partition states first, and then all records of the group', () => {
    const story = emptyGroup()
    const response = story.deleteGroup()
    expect(story.calls).toEqual(['t-0 deleted', 't-1 deleted', 'u-0 deleted'])
    expect(story.served(response).errorCode).toBe(0)
    const newest = new Map(story.log.map((record) => [`${record.type} ${'member' in record}`, record.value]))
    expect([...newest.values()]).toEqual(Array(6).fill(null))
    expect([story.list(), story.core.state.shareSoftState.size, story.timerCount]).toEqual([[], 0, 1])
  })

  test('deletes the partition states after a failover, but keeps the group until the request is repeated', () => {
    const story = emptyGroup()
    story.deleteGroup()
    const next = story.successor()
    expect(next.calls).toEqual(story.calls)
    expect(next.served(next.deleteGroup()).errorCode).toBe(0)
    expect(next.list()).toEqual([])
  })

  test('keeps the group if the deletion fails', () => {
    const story = emptyGroup()
    const response = story.deleteGroup()
    story.finishTask(() => unavailable)
    expect(response.response).toEqual({ groupId: 'g', ...unavailable })
    expect(story.list()).toHaveLength(1)
  })

  test('starts a new group for a member that joins during the deletion', () => {
    const story = emptyGroup()
    const deleted = story.deleteGroup()
    const joined = story.askToEnter('a')
    story.finishTask()
    expect([deleted.errorCode, story.calls]).toEqual([0, ['t-0 at -1', 't-1 at -1']])
    expect(story.told(story.served(joined))).toEqual(['t-0', 't-1'])
  })

  test('is rejected while share groups are disabled', () => {
    const story = emptyGroup()
    story.whyNoShareGroups = 'off'
    expect(story.deleteGroup().response).toMatchObject({
      errorCode: ErrorCode.UNSUPPORTED_VERSION,
      errorMessage: 'off'
    })
  })
})

describe('alongside other group types', () => {
  const notFound = ErrorCode.GROUP_ID_NOT_FOUND

  test('a share group is listed with its type, and never expires', () => {
    const story = emptyGroup()
    story.advance(30 * 24 * 3_600_000)
    const listed = [{ groupId: 'g', groupType: 'share', protocolType: 'share', groupState: 'Empty' }]
    expect([story.list(), story.list(['empty'], ['Share']), story.list([], ['consumer'])]).toEqual([listed, listed, []])
  })

  test('requests for other group types do not affect a share group', () => {
    const story = emptyGroup()
    const written = story.log.length
    expect(story.join().errorCode).toBe(ErrorCode.INCONSISTENT_GROUP_PROTOCOL)
    expect(story.heartbeat('a', 1)).toBe(ErrorCode.UNKNOWN_MEMBER_ID)
    expect([story.commitError({ t: [1] }), story.deleteOffsets('t', 0).errorCode]).toEqual([notFound, notFound])
    expect(story.offsets()).toEqual({})
    expect(story.describe(5)).toMatchObject({ errorCode: 0, groupState: 'Dead' })
    for (const refused of [story.describe(), story.describeConsumers(), new StoryConsumer('c').join(story)]) {
      expect(refused).toMatchObject({ errorCode: notFound, errorMessage: expect.stringMatching(/share ?group/i) })
    }
    expect(story.recordsSince(written)).toEqual([])
  })

  test.each([
    ['classic', (story: ShareStory) => story.commitOffsets({ t: [1] })],
    ['consumer', (story: ShareStory) => new StoryConsumer('c').join(story)]
  ])('a share group cannot use the id of a %s group', (type, create) => {
    const story = ShareStory.with({ t: 1 })
    create(story)
    const refusal = { errorCode: notFound, errorMessage: expect.stringContaining(`It is a ${type} group`) }
    const responses = [
      story.enter('a'),
      story.describeShare(),
      story.alter({ t: [1] }).response,
      story.forget('t').response
    ]
    expect(responses).toMatchObject(responses.map(() => refusal))
  })
})

test("the history contains events and the time of each member's last heartbeat", () => {
  const story = ShareStory.with({ t: 1 })
  story.enter('a')
  const heardAtMs = story.now.wallMs
  story.advance(1000)
  expect(story.history().members).toEqual([{ member: 'a', heardAtMs }])
  story.advance(44_000)
  story.served(story.alter({ t: [1] }))
  story.served(story.forget('t'))
  const { events } = story.history()
  expect(events.map(({ what, detail }) => `${what}: ${detail}`)).toEqual([
    'joined: using the share protocol',
    'assigned: 1 member, simple',
    'left: session timeout',
    'empty: no members',
    'offsets set: 1 offsets',
    'offsets removed: 1 offsets, request'
  ])
  expect(events[2]!.partitions).toMatchObject([{ topic: 't', partition: 0 }])
})
