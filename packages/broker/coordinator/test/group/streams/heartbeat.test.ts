import { describe, expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import {
  counting,
  type HeartbeatFields,
  internalTopic,
  NO_LISTS,
  statusCodes,
  StreamsStory,
  taskNames,
  thread,
  topologyOf
} from '../../support/streams-story.ts'

const task = (partition: number) => [{ subtopologyId: '0', partitions: [partition] }]

/** Returns a group in which `a` has been told to revoke a task for `b`, but has not received that response. */
function revoking() {
  const story = new StreamsStory()
  const [a] = story.start(thread('a'))
  const b = thread('b')
  story.enter(b)
  const revocation = story.send(a.request()).response!.response
  return { story, a, b, revocation }
}

describe('an invalid heartbeat is rejected and stores nothing', () => {
  test.each<[HeartbeatFields, string]>([
    [{ groupId: '' }, 'set application.id'],
    [{ memberId: ' ' }, 'the member id is empty'],
    [{ instanceId: '' }, 'the instance id is empty'],
    [{ rackId: '' }, 'the rack id is empty'],
    [{ memberEpoch: -3 }, 'at least -2'],
    [{ memberEpoch: -2 }, 'only a member with an instance id'],
    [{ rebalanceTimeoutMs: -1 }, 'its rebalance timeout'],
    [{ topology: null }, 'must provide its topology'],
    [{ topology: { ...counting, epoch: -1 } }, 'must not be negative'],
    [{ standbyTasks: null }, 'three empty lists'],
    [{ activeTasks: task(0) }, 'three empty lists'],
    [{ memberEpoch: 1 }, 'only a joining member may provide a topology'],
    [{ memberEpoch: 1, topology: null, warmupTasks: null }, 'all three lists of tasks, or none'],
    [{ topology: topologyOf({ sourceTopicRegex: ['in.*'] }) }, '']
  ])('%j', (fields, message) => {
    const story = new StreamsStory()
    expect(story.enter(thread('a'), fields)).toMatchObject({
      errorCode: ErrorCode.INVALID_REQUEST,
      errorMessage: expect.stringContaining(message)
    })
    expect([story.log.length, story.core.state.streamsSoftState.size]).toEqual([0, 0])
  })

  test.each([
    topologyOf({ sourceTopics: ['no spaces'] }),
    topologyOf({ sourceTopics: ['__consumer_offsets'] }),
    topologyOf({ sourceTopics: ['in'], stateChangelogTopics: [internalTopic('log', { partitions: 2 })] })
  ])('invalid topology %#', (topology) => {
    const story = new StreamsStory()
    expect(story.enter(thread('a', { topology })).errorCode).toBe(ErrorCode.STREAMS_INVALID_TOPOLOGY)
    expect(story.log).toEqual([])
  })

  test('a task that the topology does not have', () => {
    const story = new StreamsStory()
    const [a] = story.start(thread('a'))
    expect(story.beat(a, { standbyTasks: task(2) })).toMatchObject({
      errorCode: ErrorCode.INVALID_REQUEST,
      errorMessage: expect.stringContaining('no task 0_2')
    })
  })
})

describe('membership', () => {
  test('the first member gets all tasks, and later heartbeats carry no tasks and write nothing', () => {
    const story = new StreamsStory()
    const a = thread('a')
    expect(story.enter(a)).toMatchObject({
      memberId: 'a',
      memberEpoch: 2,
      heartbeatIntervalMs: 5000,
      taskOffsetIntervalMs: 60_000,
      acceptableRecoveryLag: 10_000,
      status: [],
      standbyTasks: [],
      warmupTasks: []
    })
    expect(a.active).toEqual(['0_0', '0_1'])
    const { length } = story.log
    expect(story.beat(a)).toMatchObject({ ...NO_LISTS, status: [] })
    expect(story.beat(a, NO_LISTS)).toMatchObject(NO_LISTS)
    expect(story.log).toHaveLength(length)
  })

  test('an unknown group, an unknown member and a full group each cause the appropriate error', () => {
    const story = new StreamsStory({ 'group.streams.max.size': 1 })
    for (const memberEpoch of [1, -1])
      expect(story.beat(thread('a'), { memberEpoch }).errorCode).toBe(ErrorCode.GROUP_ID_NOT_FOUND)
    const [a] = story.start(thread('a'))
    for (const memberEpoch of [1, -1])
      expect(story.beat(thread('b'), { memberEpoch }).errorCode).toBe(ErrorCode.UNKNOWN_MEMBER_ID)
    expect(story.enter(thread('b'))).toMatchObject({
      errorCode: ErrorCode.GROUP_MAX_SIZE_REACHED,
      errorMessage: expect.stringContaining('raise group.streams.max.size')
    })
    expect(story.enter(a).errorCode).toBe(ErrorCode.NONE)
  })

  test('a member with a higher or lower epoch is fenced, and can join again with epoch 0 without a rebalance', () => {
    const story = new StreamsStory()
    const [a] = story.start(thread('a'), thread('b'))
    const { epoch, active } = a
    for (const memberEpoch of [epoch + 1, epoch - 2])
      expect(story.beat(a, { memberEpoch })).toMatchObject({
        errorCode: ErrorCode.FENCED_MEMBER_EPOCH,
        errorMessage: expect.stringContaining('join again with member epoch 0')
      })
    story.enter(a)
    expect([a.epoch, a.active]).toEqual([epoch, active])
  })

  test('the previous epoch is accepted only from a member that claims nothing but its assigned tasks', () => {
    const { story, a, b, revocation } = revoking()
    a.receive(revocation)
    story.send(a.request())
    expect(story.beat(a, NO_LISTS).errorCode).toBe(ErrorCode.FENCED_MEMBER_EPOCH)
    expect(story.beat(a, { activeTasks: [{ subtopologyId: '0', partitions: [0, 1] }] }).errorCode).toBe(
      ErrorCode.FENCED_MEMBER_EPOCH
    )
    expect(story.beat(a).memberEpoch).toBe(b.epoch)
  })

  test('the tasks of a member that leaves or whose session expires go to the others', () => {
    const story = new StreamsStory()
    const [a, b] = story.start(thread('a'), thread('b'), thread('c'))
    expect(story.beat(b, { memberEpoch: -1 })).toMatchObject({ errorCode: 0, memberId: 'b', memberEpoch: -1 })
    story.advance(44_999)
    story.beat(a)
    expect(story.describeStreams().members).toHaveLength(2)
    story.advance(1)
    story.settle(a)
    expect(a.active).toEqual(['0_0', '0_1'])
    expect([...story.core.state.streamsSoftState.get('g')!.reports.keys()]).toEqual(['a'])
    expect(story.history().events.filter(({ what }) => what === 'left')).toMatchObject([
      { member: 'b', detail: 'left', partitions: [{ topic: 'in' }] },
      { member: 'c', detail: 'session timeout' }
    ])
  })

  test("group configs override the broker's values, but are clamped to the broker's limits", () => {
    const story = new StreamsStory()
    story.overrides.set('streams.heartbeat.interval.ms', '99999').set('streams.session.timeout.ms', '50000')
    story.overrides.set('streams.task.offset.interval.ms', '1').set('streams.acceptable.recovery.lag', '5')
    expect(story.enter(thread('a'))).toMatchObject({
      heartbeatIntervalMs: 15_000,
      taskOffsetIntervalMs: 15_000,
      acceptableRecoveryLag: 5
    })
    story.advance(49_999)
    expect(story.history().members).toEqual([{ member: 'a', heardAtMs: story.now.wallMs - 49_999 }])
    story.advance(1)
    expect(story.describeStreams().groupState).toBe('Empty')
  })
})

describe('reconciliation', () => {
  test('a task moves only after its owner has revoked it, and the waiting member heartbeats sooner', () => {
    const { story, a, b, revocation } = revoking()
    expect(revocation).toMatchObject({ memberEpoch: a.epoch, standbyTasks: [], warmupTasks: [] })
    a.receive(revocation)
    story.beat(a, NO_LISTS)
    expect(story.beat(b)).toMatchObject({ ...NO_LISTS, heartbeatIntervalMs: 500 })
    expect(story.describeStreams().groupState).toBe('Reconciling')
    expect(story.beat(a).memberEpoch).toBe(b.epoch)
    expect(story.beat(b).heartbeatIntervalMs).toBe(5000)
    expect([...a.active, ...b.active].sort()).toEqual(['0_0', '0_1'])
    expect(story.describeStreams().groupState).toBe('Stable')
  })

  test('a revocation is sent again if the response that carried it was lost', () => {
    const { story, a, revocation } = revoking()
    expect(taskNames(revocation.activeTasks!)).toHaveLength(1)
    expect(story.beat(a).activeTasks).toEqual(revocation.activeTasks)
  })

  test('a member that does not revoke its tasks within its rebalance timeout is removed, even if it keeps sending heartbeats', () => {
    const { story, a, b } = revoking()
    story.advance(29_999)
    expect(story.beat(a, NO_LISTS).errorCode).toBe(ErrorCode.NONE)
    story.advance(1)
    expect(story.beat(a).errorCode).toBe(ErrorCode.UNKNOWN_MEMBER_ID)
    story.settle(b)
    expect(b.active).toEqual(['0_0', '0_1'])
  })

  test('a member that revokes its tasks in time stays in the group', () => {
    const { story, a, revocation } = revoking()
    a.receive(revocation)
    story.beat(a)
    story.advance(30_000)
    expect(story.beat(a).errorCode).toBe(ErrorCode.NONE)
  })

  const roles = ['active', 'standby', 'warmup'] as const
  const cases = roles.flatMap((held) =>
    roles.flatMap((wanted) => [true, false].map((sameProcess) => ({ held, wanted, sameProcess })))
  )
  test.each(cases)(
    'a member gets a $wanted task only if it does not conflict with the $held copy on another member (same process: $sameProcess)',
    ({ held, wanted, sameProcess }) => {
      const first = new StreamsStory()
      const [, b] = first.start(thread('a', { processId: 'p' }), thread('b', { processId: sameProcess ? 'p' : 'q' }))
      const none = { active: new Map(), standby: new Map(), warmup: new Map() }
      const only = (role: string) => ({ ...none, [role]: new Map([['0', [0]]]) })
      const base = { memberEpoch: b.epoch, previousMemberEpoch: 0, assigned: none, activeSince: new Map([['0_0', 1]]) }
      const story = first.reload([
        ...first.log,
        {
          type: 'streams-current',
          group: 'g',
          member: 'a',
          value: { ...base, state: 2, pendingRevocation: only(held) }
        },
        { type: 'streams-current', group: 'g', member: 'b', value: { ...base, state: 3, pendingRevocation: none } },
        { type: 'streams-target', group: 'g', member: 'b', value: only(wanted) }
      ])
      const isFree = !sameProcess && !(held === 'active' && wanted === 'active')
      expect(story.beat(b, NO_LISTS)[`${wanted}Tasks`]).toEqual(isFree ? task(0) : null)
    }
  )
})

describe('the group epoch', () => {
  test('is bumped when a member, a topic or an assignment config changes, but not for an unrelated topic', () => {
    const story = new StreamsStory()
    const [a] = story.start(thread('a', { topology: topologyOf({ sourceTopics: ['in'] }) }))
    const rises = (fields: HeartbeatFields = {}): number => -a.epoch + story.beat(a, fields).memberEpoch
    expect(rises({ clientTags: [{ key: 'zone', value: '1' }] })).toBe(1)
    expect(rises()).toBe(0)
    story.createTopic('other', 1)
    expect(rises()).toBe(0)
    story.createTopic('in', 3)
    expect(rises()).toBe(1)
    expect(a.active).toEqual(['0_0', '0_1', '0_2'])
    story.overrides.set('streams.num.standby.replicas', '1')
    expect(rises()).toBe(1)
    story.overrides.set('streams.rack.aware.assignment.tags', 'zone')
    expect(rises()).toBe(1)
  })

  test('the number of standbys follows the group config, and a warning is reported if there are too few processes', () => {
    const story = new StreamsStory()
    story.overrides.set('streams.num.standby.replicas', '1')
    const [a, b] = story.start(thread('a'), thread('b'))
    expect([a.standby, b.standby]).toEqual([b.active, a.active])
    expect(story.events.filter(({ type }) => type === 'standbys-missing')).toMatchObject([{ count: 2 }])
  })

  test('after an application restart, each member gets the tasks for which it reports local state', () => {
    const story = new StreamsStory({ 'group.streams.initial.rebalance.delay.ms': 3000 })
    const reporting = (id: string, partition: number) =>
      thread(id, { taskOffsets: [{ subtopologyId: '0', partition, offset: 9 }] })
    const [a, b] = [reporting('a', 1), reporting('b', 0)]
    for (const member of [a, b]) story.enter(member)
    story.advance(3000)
    story.settle(a, b)
    expect([a.active, b.active]).toEqual([['0_1'], ['0_0']])
    expect(story.describeStreams().members[0]!.taskOffsets).toEqual([{ subtopologyId: '0', partition: 1, offset: 9 }])
  })
})

describe('delays', () => {
  test('the initial rebalance delay applies every time that a member joins an empty group', () => {
    const story = new StreamsStory({ 'group.streams.initial.rebalance.delay.ms': 3000 })
    for (const a of [thread('a'), thread('b')]) {
      const joined = story.enter(a)
      expect([statusCodes(joined), joined.heartbeatIntervalMs, joined.activeTasks]).toEqual([[5], 500, []])
      expect(story.describeStreams().groupState).toBe('Assigning')
      story.advance(2800)
      expect(story.beat(a)).toMatchObject({ errorCode: 0, heartbeatIntervalMs: 200 })
      story.advance(200)
      expect(story.beat(a).status).toEqual([])
      expect(a.active).toHaveLength(2)
      story.beat(a, { memberEpoch: -1 })
    }
  })

  test('a new target assignment is delayed until the assignment interval has passed, and the members keep their tasks meanwhile', () => {
    const story = new StreamsStory({ 'group.streams.assignment.interval.ms': 1000 })
    const [a] = story.start(thread('a'))
    const b = thread('b')
    story.advance(999)
    expect(story.enter(b).status).toEqual([
      { statusCode: 5, statusDetail: expect.stringContaining('streams.assignment.interval.ms') }
    ])
    expect(story.beat(a)).toMatchObject(NO_LISTS)
    story.advance(1)
    story.settle(a, b)
    expect(b.active).toHaveLength(1)
  })

  test('an assignment timestamp in the future does not delay the next assignment', () => {
    const first = new StreamsStory({ 'group.streams.assignment.interval.ms': 1000 })
    first.advance(100_000)
    first.start(thread('a'))
    expect(first.reload().enter(thread('b')).status).toEqual([])
  })
})

describe('statuses', () => {
  test('missing source topics never shorten the heartbeat interval, and the status is cleared once the topics exist', () => {
    const story = new StreamsStory({ 'group.streams.initial.rebalance.delay.ms': 3000 })
    story.deleteTopic('in')
    const a = thread('a')
    const joined = story.enter(a)
    expect([statusCodes(joined), joined.heartbeatIntervalMs]).toEqual([[1, 5], 5000])
    expect(story.describeStreams().groupState).toBe('NotReady')
    story.advance(3000)
    story.createTopic('in', 2)
    expect(story.beat(a).status).toEqual([])
    expect(a.active).toHaveLength(2)
  })

  test('missing internal topics are returned to the caller, and tasks are assigned as soon as those topics exist', () => {
    const story = new StreamsStory({ 'group.streams.assignment.interval.ms': 1000 })
    story.deleteTopic('log')
    const a = thread('a')
    const { response, missing } = story.send(a.joinRequest()).response!
    expect([statusCodes(a.receive(response)), response.heartbeatIntervalMs, a.active]).toEqual([[3], 500, []])
    expect(missing).toEqual({
      topics: [{ name: 'log', numPartitions: 2, replicationFactor: -1, configs: [] }],
      retryMs: 10_000
    })
    story.createTopic('log', 2)
    story.beat(a)
    expect(a.active).toHaveLength(2)
  })

  test('if a source topic gets more partitions than its changelog, the status reports incorrect partitioning and the tasks are revoked', () => {
    const story = new StreamsStory()
    const [a] = story.start(thread('a'))
    story.createTopic('in', 3)
    expect(statusCodes(story.beat(a))).toEqual([2])
    story.beat(a)
    expect(a.active).toEqual([])
    expect(story.events.filter(({ type }) => type === 'streams-not-ready')).toHaveLength(1)
    expect(story.history().events.filter(({ detail }) => detail.startsWith('no tasks'))).toMatchObject([
      { topics: ['in', 'log'] }
    ])
  })

  test.each([{}, { memberEpoch: -1 }])('a shutdown request (%j) lasts until the group is empty', (fields) => {
    const story = new StreamsStory()
    const [a, b] = story.start(thread('a'), thread('b'))
    story.beat(a, { ...fields, shutdownApplication: true })
    story.beat(a, { memberEpoch: -1 })
    expect(story.beat(b).status).toEqual([{ statusCode: 4, statusDetail: expect.stringContaining('Member a') }])
    expect(statusCodes(story.enter(a))).toEqual([4])
    for (const member of [a, b]) story.beat(member, { memberEpoch: -1 })
    expect(story.enter(a).status).toEqual([])
  })

  test('only a member that uses heartbeat v1 gets the status for missing client tags', () => {
    const story = new StreamsStory({ 'group.streams.rack.aware.assignment.tags': ['zone'] })
    expect(story.enter(thread('a'), {}, 0).status).toEqual([])
    expect(story.enter(thread('b')).status).toEqual([
      { statusCode: 6, statusDetail: expect.stringContaining('client.tag.zone') }
    ])
    expect(story.enter(thread('c', { clientTags: [{ key: 'zone', value: '1' }] })).status).toEqual([])
  })

  test('a member with an older topology epoch can join, but gets a stale-topology status', () => {
    const story = new StreamsStory()
    story.start(thread('a', { topology: { ...counting, epoch: 1 } }))
    expect(statusCodes(story.enter(thread('b', { topology: topologyOf({ sourceTopics: ['old'] }) })))).toEqual([0])
  })
})

describe('a static member', () => {
  function away() {
    const story = new StreamsStory()
    story.overrides.set('streams.num.standby.replicas', '1')
    const [a, b] = story.start(thread('a', { instanceId: 'i' }), thread('b'))
    const { active, epoch } = a
    expect(story.beat(a, { memberEpoch: -2 })).toMatchObject({ errorCode: 0, memberEpoch: -2 })
    return { story, a, b, active, epoch }
  }

  test('gets its tasks back without a rebalance, even with a new process id', () => {
    const { story, a, b, active, epoch } = away()
    expect(story.beat(b)).toMatchObject(NO_LISTS)
    const next = thread('a2', { instanceId: 'i', processId: 'new' })
    story.enter(next)
    expect([next.active, next.epoch]).toEqual([active, epoch])
    expect(story.describeStreams()).toMatchObject({ groupState: 'Stable', groupEpoch: epoch })
    expect(story.beat(a, { memberEpoch: epoch }).errorCode).toBe(ErrorCode.FENCED_INSTANCE_ID)
  })

  test('can change its endpoint without a rebalance, but changing its tags causes one', () => {
    const story = new StreamsStory()
    const [a] = story.start(thread('a', { instanceId: 'i' }))
    const { epoch } = a
    const userEndpoint = { host: 'x', port: 80 }
    expect(story.beat(a, { userEndpoint })).toMatchObject({
      memberEpoch: epoch,
      partitionsByUserEndpoint: [{ userEndpoint }]
    })
    expect(story.beat(a, { clientTags: [{ key: 'zone', value: '1' }] }).memberEpoch).toBe(epoch + 1)
  })

  test('causes a rebalance if it rejoins from a process that holds its tasks as standbys', () => {
    const { story, b } = away()
    const next = thread('a2', { instanceId: 'i', processId: 'process-b' })
    story.enter(next)
    story.settle(next, b)
    expect([...next.active, ...b.active, ...next.standby, ...b.standby].sort()).toEqual(['0_0', '0_1'])
  })

  test('loses its tasks if it does not return within the session timeout', () => {
    const { story, b } = away()
    story.advance(44_000)
    story.beat(b)
    story.advance(1000)
    story.settle(b)
    expect(b.active).toHaveLength(2)
  })

  test('cannot be replaced while it is running', () => {
    const story = new StreamsStory()
    story.start(thread('a', { instanceId: 'i' }))
    expect(story.enter(thread('b', { instanceId: 'i' })).errorCode).toBe(ErrorCode.UNRELEASED_INSTANCE_ID)
  })

  test('does not get the earlier shutdown request when the application restarts', () => {
    const story = new StreamsStory()
    const [a] = story.start(thread('a', { instanceId: 'i' }))
    story.beat(a, { memberEpoch: -2, shutdownApplication: true })
    expect(story.enter(thread('a2', { instanceId: 'i' })).status).toEqual([])
  })
})
