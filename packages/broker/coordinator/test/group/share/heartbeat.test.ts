import { describe, expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import { ShareStory } from '../../support/share-story.ts'

describe('members', () => {
  test('the first response includes the partitions', () => {
    const story = ShareStory.with({ t: 2, other: 1 })
    const response = story.enter('a')
    expect(response).toMatchObject({ errorCode: 0, errorMessage: null, memberId: 'a', heartbeatIntervalMs: 5000 })
    expect(story.told(response)).toEqual(['t-0', 't-1'])
    expect(story.describeShare()).toMatchObject({
      groupState: 'Stable',
      groupEpoch: response.memberEpoch,
      assignmentEpoch: response.memberEpoch,
      assignorName: 'simple',
      members: [{ memberId: 'a', clientId: 'client', clientHost: '/127.0.0.1', subscribedTopicNames: ['t'] }]
    })
  })

  test('a no-op heartbeat writes no records and does not repeat the assignment', () => {
    const story = ShareStory.with({ t: 2 })
    const { memberEpoch } = story.enter('a')
    const written = story.log.length
    expect(story.beat('a')).toMatchObject({ memberEpoch, assignment: null })
    expect(story.told(story.beat('a', { subscribedTopicNames: ['t'] }))).toEqual(['t-0', 't-1'])
    expect(story.recordsSince(written)).toEqual([])
  })

  test('partitions are reassigned immediately when a member joins or leaves', () => {
    const story = ShareStory.with({ t: 2 })
    story.enter('a')
    expect(story.told(story.enter('b'))).toEqual(['t-1'])
    expect(story.told(story.beat('a'))).toEqual(['t-0'])
    expect(story.exit('b')).toMatchObject({ errorCode: 0, memberId: 'b', memberEpoch: -1 })
    expect(story.told(story.beat('a'))).toEqual(['t-0', 't-1'])
  })

  test('a member can change its subscription, even to an empty one', () => {
    const story = ShareStory.with({ t: 1, u: 1 })
    story.enter('a')
    expect(story.told(story.beat('a', { subscribedTopicNames: ['u'] }))).toEqual(['u-0'])
    expect(story.told(story.beat('a', { subscribedTopicNames: [] }))).toEqual([])
    expect(story.describeShare().groupState).toBe('Stable')
  })

  test('a member that missed a response gets its assignment again', () => {
    const story = ShareStory.with({ t: 2 })
    const { memberEpoch } = story.enter('a')
    story.enter('b')
    story.beat('a')
    expect(story.told(story.beat('a', { memberEpoch }))).toEqual(['t-0'])
  })

  test('kafka#21309: a fenced member can rejoin with epoch 0', () => {
    const story = ShareStory.with({ t: 2 })
    const { memberEpoch } = story.enter('a')
    for (const wrong of [memberEpoch + 1, memberEpoch - 1]) {
      expect(story.beat('a', { memberEpoch: wrong }).errorCode).toBe(ErrorCode.FENCED_MEMBER_EPOCH)
    }
    const again = story.enter('a')
    expect(again).toMatchObject({ errorCode: 0, memberEpoch })
    expect(story.told(again)).toEqual(['t-0', 't-1'])
  })

  test('kafka#22046: when the last member leaves, the assignment epoch is updated to match the group epoch', () => {
    const story = ShareStory.with({ t: 2 })
    const groupEpoch = story.enter('a').memberEpoch + 1
    story.exit('a')
    const empty = { groupState: 'Empty', groupEpoch, assignmentEpoch: groupEpoch, members: [] }
    expect(story.describeShare()).toMatchObject(empty)
    expect(story.successor().describeShare()).toMatchObject(empty)
  })

  test('a heartbeat for an unknown group or member is rejected', () => {
    const story = ShareStory.with({ t: 1 })
    const codes = () => [3, -1].map((memberEpoch) => story.beat('b', { memberEpoch }).errorCode)
    expect(codes()).toEqual([ErrorCode.GROUP_ID_NOT_FOUND, ErrorCode.GROUP_ID_NOT_FOUND])
    expect(story.core.state.shareSoftState.size).toBe(0)
    story.enter('a')
    expect(codes()).toEqual([ErrorCode.UNKNOWN_MEMBER_ID, ErrorCode.UNKNOWN_MEMBER_ID])
  })

  test.each([
    { groupId: '' },
    { memberId: '' },
    { memberId: 'm'.repeat(37) },
    { rackId: '' },
    { memberEpoch: -2 },
    { subscribedTopicNames: null },
    { subscribedTopicNames: [] }
  ])('a join with %j is invalid', (wrong) => {
    const story = ShareStory.with({ t: 1 })
    expect(story.beat('a', { subscribedTopicNames: ['t'], ...wrong }).errorCode).toBe(ErrorCode.INVALID_REQUEST)
    expect(story.log).toEqual([])
  })
})

describe('configs', () => {
  function expectSession(story: ShareStory, timeoutMs: number): void {
    story.enter('a')
    story.advance(timeoutMs - 1)
    story.beat('a')
    story.advance(timeoutMs - 1)
    expect(story.describeShare().members).toHaveLength(1)
    story.advance(1)
    expect(story.describeShare().members).toEqual([])
  }

  const ownValues = [
    ['1', 400],
    ['450', 450],
    ['9000', 500]
  ] as const

  test('group.share.session.timeout.ms: a silent member is removed after the timeout', () => {
    expectSession(ShareStory.with({ t: 1 }, { 'group.share.session.timeout.ms': 7000 }), 7000)
  })

  test.each(ownValues)(
    'share.session.timeout.ms, group.share.min.session.timeout.ms, group.share.max.session.timeout.ms: if a group sets %s, the effective timeout is %i',
    (own, timeoutMs) => {
      const bounds = { 'group.share.min.session.timeout.ms': 400, 'group.share.max.session.timeout.ms': 500 }
      const story = ShareStory.with({ t: 1 }, bounds)
      story.overrides.set('share.session.timeout.ms', own)
      expectSession(story, timeoutMs)
    }
  )

  test('group.share.heartbeat.interval.ms: the interval is sent to members', () => {
    const story = ShareStory.with({ t: 1 }, { 'group.share.heartbeat.interval.ms': 700 })
    expect(story.enter('a').heartbeatIntervalMs).toBe(700)
  })

  test.each(ownValues)(
    'share.heartbeat.interval.ms, group.share.min.heartbeat.interval.ms, group.share.max.heartbeat.interval.ms: if a group sets %s, the effective interval is %i',
    (own, intervalMs) => {
      const bounds = { 'group.share.min.heartbeat.interval.ms': 400, 'group.share.max.heartbeat.interval.ms': 500 }
      const story = ShareStory.with({ t: 1 }, bounds)
      story.overrides.set('share.heartbeat.interval.ms', own)
      expect(story.enter('a').heartbeatIntervalMs).toBe(intervalMs)
    }
  )

  test('group.share.max.size: a full group accepts only existing members', () => {
    const story = ShareStory.with({ t: 1 }, { 'group.share.max.size': 2 })
    const codes = ['a', 'b', 'c', 'a'].map((memberId) => story.enter(memberId).errorCode)
    expect(codes).toEqual([0, 0, ErrorCode.GROUP_MAX_SIZE_REACHED, 0])
  })

  test.each([
    ['share.assignment', 'all'],
    ['share.topic.priority', 'u,t']
  ])(
    'share.assignment: with %s=%s, each member gets all partitions of its topics on its next heartbeat',
    (key, value) => {
      const story = ShareStory.with({ t: 2, u: 1 })
      story.enter('a', ['t', 'u'])
      story.enter('b')
      const divided = { a: ['t-0', 'u-0'], b: ['t-1'] }
      expect(story.assignments()).toEqual(divided)
      story.overrides.set(key, value)
      expect(story.assignments()).toEqual({ a: ['t-0', 't-1', 'u-0'], b: ['t-0', 't-1'] })
      expect(story.describeShare().assignorName).toBe('all')
      story.overrides.clear()
      expect(story.assignments()).toEqual(divided)
    }
  )
})

describe('writes to the log', () => {
  test('a response is delayed until its records are committed, even if the heartbeat is repeated', () => {
    const story = ShareStory.with({ t: 2 })
    story.enter('a')
    story.holdAppends()
    const responses = [story.askToEnter('b'), story.askToEnter('b')]
    expect(responses.map(({ response }) => response)).toEqual([undefined, undefined])
    expect(story.describeShare().members).toHaveLength(1)
    story.commit()
    expect(responses.map(({ response }) => story.told(response))).toEqual([['t-1'], ['t-1']])
  })

  test("a member's session is restored if the log rejects the write that removes the member", () => {
    const story = ShareStory.with({ t: 2 })
    story.enter('a')
    story.holdAppends()
    const left = story.askToBeat('a', { memberEpoch: -1 })
    story.refuse()
    expect(left.errorCode).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE)
    story.advance(45_000)
    story.commit()
    expect(story.describeShare().groupState).toBe('Empty')
  })

  test('a group leaves no state behind if its creation is rejected', () => {
    const story = ShareStory.with({ t: 2 })
    const timers = story.timerCount
    story.holdAppends()
    const joined = story.askToEnter('a')
    story.refuse()
    story.advance(0)
    expect(joined.errorCode).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE)
    expect([story.tasks, story.list(), story.core.state.shareSoftState.size, story.timerCount]).toEqual([
      [],
      [],
      0,
      timers
    ])
  })

  test('a new coordinator finishes writing a large assignment that spans several appends', () => {
    const story = ShareStory.with({})
    story.overrides.set('share.assignment', 'all')
    for (let member = 1; member <= 60; member++) story.enter(`m${member}`)
    story.createTopic('t', 1000)
    story.holdAppends()
    story.finishTask()
    expect(story.held).toHaveLength(2)
    const next = story.successor([...story.log, ...story.held[0]!.records])
    next.overrides.set('share.assignment', 'all')
    expect(next.told(next.beat('m60'))).toHaveLength(1000)
  })
})
