// Covers cases that the simulator does not: protocol changes, and internal topics that the application is not allowed
// to create. This test also knows the exact group membership, so it can check task ownership across coordinator
// failovers.
import { expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import fc from 'fast-check'
import { StoryTopics } from '../../support/story-topics.ts'
import {
  compacted,
  internalTopic,
  StreamsStory,
  type StreamsThread,
  taskNames,
  thread,
  topologyOf
} from '../../support/streams-story.ts'

const topology = topologyOf(
  { sourceTopics: ['in'], stateChangelogTopics: [internalTopic('log')] },
  { sourceTopics: ['growing'] }
)
const STATEFUL_TASKS = 3
const SLOTS = [0, 1, 2, 3, 4]
const STATIC_SLOTS_FROM = 3
const SESSION_MS = 45_000

interface Running {
  readonly member: StreamsThread
  readonly processId: string
  readonly version: number
}

function heldBy(member: StreamsThread): string[] {
  return [...member.active, ...member.standby, ...taskNames(member.request().warmupTasks!)]
}

class Application {
  story: StreamsStory
  readonly running = new Map<number, Running>()
  #started = 0
  #offset = 0

  constructor(standbys: number, warmups: number) {
    const topics = new StoryTopics()
    topics.create('in', STATEFUL_TASKS)
    topics.create('growing', 1)
    const settings = {
      'group.streams.num.standby.replicas': standbys,
      'group.streams.num.warmup.replicas': warmups,
      'group.streams.assignment.interval.ms': 1000
    }
    this.story = new StreamsStory(settings, [], topics)
    this.story.commitOffsets({ in: [this.#offset] })
  }

  /** Sends the next request of the thread in this slot, and starts that thread if necessary. */
  beat(slot: number, { isLost = false, isCaughtUp = true } = {}): void {
    const { member, version } = this.running.get(slot) ?? this.#start(slot)
    const offsets = (offset: number) =>
      Array.from({ length: STATEFUL_TASKS }, (_, partition) => ({ subtopologyId: '0', partition, offset }))
    const isRestored = ({ partition }: { readonly partition: number }) =>
      isCaughtUp && heldBy(member).includes(`0_${partition}`)
    const reports =
      version === 0 ? {} : { taskOffsets: offsets(50_000).filter(isRestored), taskEndOffsets: offsets(50_000) }
    const { response } = this.story.send(
      member.epoch === 0 ? member.joinRequest() : member.request(reports),
      version
    ).response!
    if (isLost) return
    expect([
      ErrorCode.NONE,
      ErrorCode.UNKNOWN_MEMBER_ID,
      ErrorCode.FENCED_MEMBER_EPOCH,
      ErrorCode.FENCED_INSTANCE_ID,
      ErrorCode.UNRELEASED_INSTANCE_ID
    ]).toContain(response.errorCode)
    if (member.receive(response).errorCode !== ErrorCode.NONE) member.joinRequest()
  }

  leave(slot: number): void {
    const member = this.running.get(slot)?.member
    if (member !== undefined) this.story.send(member.request({ memberEpoch: slot < STATIC_SLOTS_FROM ? -1 : -2 }))
    this.running.delete(slot)
  }

  /** A new coordinator must describe the same group, whether or not the log was compacted. */
  reload(isCompacted: boolean): void {
    const summary = () => {
      const { groupState, groupEpoch, members } = this.story.describeStreams()
      return {
        groupState,
        groupEpoch,
        members: new Map(members.map((one) => [one.memberId, [one.memberEpoch, one.assignment, one.targetAssignment]]))
      }
    }
    const before = summary()
    this.story = this.story.reload(isCompacted ? compacted(this.story.log) : this.story.log)
    expect([summary(), this.story.offset('in', 0)]).toEqual([before, this.#offset])
  }

  /** Runs the application with the classic protocol for a while. */
  migrate(): void {
    this.running.clear()
    this.story.advance(SESSION_MS)
    const joined = this.story.joinTwice().response!
    this.story.sync(joined)
    this.story.commitOffsets(
      { in: [++this.#offset] },
      { memberId: joined.memberId, generationIdOrMemberEpoch: joined.generationId }
    )
    this.reload(true)
    this.story.leave(joined.memberId)
    this.beat(0)
    this.reload(true)
    expect(this.story.list()).toMatchObject([{ groupType: 'streams' }])
  }

  check(): void {
    const { members, groupState } = this.story.describeStreams()
    const inGroup = [...this.running.values()].filter(({ member }) =>
      members.some(({ memberId }) => memberId === member.memberId)
    )
    const active = inGroup.flatMap(({ member }) => member.active)
    const held = inGroup.flatMap(({ member, processId }) => heldBy(member).map((task) => `${task} in ${processId}`))
    expect([active, held]).toEqual([[...new Set(active)], [...new Set(held)]])
    if (this.story.topics.byName('log') === undefined) expect(held).toEqual([])
    const assigned = members.flatMap(({ assignment }) => taskNames(assignment.activeTasks))
    if (groupState === 'Stable') expect(assigned).toEqual(expect.arrayContaining(['0_0', '0_1', '0_2', '1_0']))
  }

  #start(slot: number): Running {
    const count = this.#started++
    const processId = `process-${count % 3}`
    const instanceId = slot < STATIC_SLOTS_FROM ? null : `instance-${slot}`
    const running = {
      member: thread(`thread-${count}`, { topology, processId, instanceId }),
      processId,
      version: slot === 2 ? 0 : 1
    }
    this.running.set(slot, running)
    return running
  }
}

const actions = {
  beat: (application, slot) => application.beat(slot),
  lag: (application, slot) => application.beat(slot, { isCaughtUp: false }),
  lose: (application, slot) => application.beat(slot, { isLost: true }),
  leave: (application, slot) => application.leave(slot),
  crash: ({ running }, slot) => void running.delete(slot),
  wait: ({ story }, slot) => story.advance(slot === 0 ? 20_000 : 1000),
  reload: (application, slot) => application.reload(slot % 2 === 0),
  allowCreate: ({ story }) => story.createTopic('log', STATEFUL_TASKS),
  grow: ({ story }) => story.createTopic('growing', story.topics.byName('growing')!.partitionCount + 1),
  migrate: (application, slot) => void (slot === 0 && application.migrate())
} satisfies Record<string, (application: Application, slot: number) => void>

const weights = {
  beat: 12,
  lag: 4,
  lose: 4,
  leave: 2,
  crash: 1,
  wait: 6,
  reload: 2,
  allowCreate: 3,
  grow: 1,
  migrate: 1
}
const names = Object.entries(weights).flatMap(([name, weight]) =>
  Array.from({ length: weight }, () => name as keyof typeof actions)
)
const steps = fc.array(fc.tuple(fc.constantFrom(...names), fc.constantFrom(...SLOTS)), {
  minLength: 80,
  maxLength: 120
})

test('in any sequence of events, no task has two owners or two copies in one process, and all tasks are eventually assigned', () => {
  const property = fc.property(fc.nat(2), fc.nat(2), steps, (standbys, warmups, history) => {
    const application = new Application(standbys, warmups)
    for (const [name, slot] of history) {
      actions[name](application, slot)
      application.check()
    }
    const { story, running } = application
    story.createTopic('log', STATEFUL_TASKS)
    for (let round = 0; round < 20; round++) {
      story.advance(5000)
      for (const slot of SLOTS) application.beat(slot)
      application.check()
    }
    const members = Array.from(running.values(), ({ member }) => member)
    expect({
      state: story.describeStreams().groupState,
      active: members.flatMap(({ active }) => active).length,
      copies: members.flatMap(heldBy).filter((task) => task.startsWith('0_')).length
    }).toEqual({
      state: 'Stable',
      active: STATEFUL_TASKS + story.topics.byName('growing')!.partitionCount,
      copies:
        STATEFUL_TASKS *
        Math.min(1 + standbys, new Set(Array.from(running.values(), ({ processId }) => processId)).size)
    })
  })
  fc.assert(property, { seed: 1071, numRuns: Number(process.env['STREAMS_HISTORIES'] ?? 20), endOnFailure: true })
})
