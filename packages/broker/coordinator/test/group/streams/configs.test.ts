import { describe, expect, test } from '@jest/globals'
import { allBrokerKeys, allGroupKeys, parseConfigValue } from '@gregor/config'
import { ErrorCode } from '@gregor/protocol'
import type { GroupSettings } from '../../../src/group/settings.ts'
import { statusCodes, StreamsStory, taskNames, thread } from '../../support/streams-story.ts'

type Observer = (story: StreamsStory) => unknown

function overridden(name: string, value: unknown, settings: Partial<GroupSettings> = {}): StreamsStory {
  const story = new StreamsStory(settings)
  story.overrides.set(`streams.${name}`, String(value))
  return story
}

/** Runs `observe` on two groups: one that inherits the value from the broker, and one that overrides it. */
const bothWays = (name: string, value: unknown, observe: Observer): unknown[] =>
  [new StreamsStory({ [`group.streams.${name}`]: value }), overridden(name, value)].map(observe)

/** Advances the clock in steps of a second, and returns the time that passed until `isOver` became true. */
function timeUntil(story: StreamsStory, isOver: () => boolean): number {
  while (!isOver() && story.now.monotonicMs < 100_000) story.advance(1000)
  return story.now.monotonicMs
}

const sessionMs: Observer = (story) => {
  story.start(thread('a'))
  return timeUntil(story, () => story.describeStreams().members.length === 0)
}
const heartbeatMs: Observer = (story) => story.enter(thread('a')).heartbeatIntervalMs
const taskOffsetMs: Observer = (story) => story.enter(thread('a')).taskOffsetIntervalMs

/** Returns how long the last of the threads has to wait for a target assignment. */
const delayMs =
  (...memberIds: readonly string[]): Observer =>
  (story) => {
    const threads = memberIds.map((memberId) => thread(memberId))
    for (const member of threads) story.enter(member)
    return timeUntil(story, () => statusCodes(story.beat(threads.at(-1)!))?.length === 0)
  }

const standbysPerTask: Observer = (story) =>
  story.start(...['a', 'b', 'c', 'd'].map((id) => thread(id))).flatMap(({ standby }) => standby).length / 2

/** Three of the six tasks have to move to a new member. */
const warmups: Observer = (story) => {
  for (const name of ['in', 'log']) story.createTopic(name, 6)
  const [a] = story.start(thread('a'))
  const b = thread('b')
  story.enter(b)
  story.settle(a, b)
  return taskNames(b.request().warmupTasks!).length
}

describe('defaults and overrides', () => {
  test('group.streams.session.timeout.ms, streams.session.timeout.ms: a silent member is removed after this time', () => {
    expect(bothWays('session.timeout.ms', 50_000, sessionMs)).toEqual([50_000, 50_000])
  })

  test('group.streams.heartbeat.interval.ms, streams.heartbeat.interval.ms: is sent to the members', () => {
    expect(bothWays('heartbeat.interval.ms', 7000, heartbeatMs)).toEqual([7000, 7000])
  })

  test('group.streams.initial.rebalance.delay.ms, streams.initial.rebalance.delay.ms: delays the first assignment', () => {
    expect(bothWays('initial.rebalance.delay.ms', 4000, delayMs('a'))).toEqual([4000, 4000])
  })

  test('group.streams.assignment.interval.ms, streams.assignment.interval.ms: delays the next assignment', () => {
    expect(bothWays('assignment.interval.ms', 4000, delayMs('a', 'b'))).toEqual([4000, 4000])
  })

  test('group.streams.num.standby.replicas, streams.num.standby.replicas: sets the number of standbys per stateful task', () => {
    expect(bothWays('num.standby.replicas', 2, standbysPerTask)).toEqual([2, 2])
  })

  test('group.streams.num.warmup.replicas, streams.num.warmup.replicas: limits the number of concurrent warm-up tasks', () => {
    expect(bothWays('num.warmup.replicas', 1, warmups)).toEqual([1, 1])
  })

  test('a change to the number of warm-up replicas takes effect in a running group', () => {
    const story = overridden('num.warmup.replicas', 1)
    for (const name of ['in', 'log']) story.createTopic(name, 6)
    const [a] = story.start(thread('a'))
    const b = thread('b')
    story.enter(b)
    story.settle(a, b)
    story.overrides.set('streams.num.warmup.replicas', '0')
    story.settle(a, b)
    expect([taskNames(b.request().activeTasks!).length, b.request().warmupTasks]).toEqual([3, []])
  })

  test('group.streams.acceptable.recovery.lag, streams.acceptable.recovery.lag: is sent to the members', () => {
    const lag: Observer = (story) => story.enter(thread('a')).acceptableRecoveryLag
    expect(bothWays('acceptable.recovery.lag', 7, lag)).toEqual([7, 7])
  })

  test('group.streams.task.offset.interval.ms, streams.task.offset.interval.ms: is sent to the members', () => {
    expect(bothWays('task.offset.interval.ms', 20_000, taskOffsetMs)).toEqual([20_000, 20_000])
  })

  test('group.streams.rack.aware.assignment.tags, streams.rack.aware.assignment.tags: spreads the copies of a task across zones', () => {
    const tasksInOtherZone: Observer = (story) => {
      story.overrides.set('streams.num.standby.replicas', '1')
      const threads = ['a', 'b', 'c', 'd'].map((id) =>
        thread(id, { clientTags: [{ key: 'zone', value: id === 'd' ? 'west' : 'east' }] })
      )
      const { active, standby } = story.start(...threads).at(-1)!
      return active.length + standby.length
    }
    expect(tasksInOtherZone(new StreamsStory())).toBe(1)
    expect(bothWays('rack.aware.assignment.tags', ['zone'], tasksInOtherZone)).toEqual([2, 2])
  })

  test('group.streams.assignors, streams.assignor.name: accept only the sticky assignor', () => {
    const story = new StreamsStory()
    story.start(thread('a'))
    const names = [story.describeStreams().assignorName!, 'range']
    for (const key of [allBrokerKeys.get('group.streams.assignors')!, allGroupKeys.get('streams.assignor.name')!])
      expect(names.map((name) => parseConfigValue(key, name).ok)).toEqual([true, false])
  })
})

describe('limits', () => {
  /** Runs `observe` on a group whose override violates the broker's limit. */
  const beyond = (bound: 'min' | 'max', name: string, limit: number, observe: Observer): unknown =>
    observe(
      overridden(name, bound === 'min' ? limit / 2 : limit * 2, {
        [`group.streams.${bound}.${name.replace('num.', '')}`]: limit
      })
    )

  test('group.streams.min.session.timeout.ms, group.streams.max.session.timeout.ms: clamp the value that a group sets', () => {
    expect(beyond('min', 'session.timeout.ms', 10_000, sessionMs)).toBe(10_000)
    expect(beyond('max', 'session.timeout.ms', 70_000, sessionMs)).toBe(70_000)
  })

  test('group.streams.min.heartbeat.interval.ms, group.streams.max.heartbeat.interval.ms: clamp the value that a group sets', () => {
    expect(beyond('min', 'heartbeat.interval.ms', 2000, heartbeatMs)).toBe(2000)
    expect(beyond('max', 'heartbeat.interval.ms', 9000, heartbeatMs)).toBe(9000)
  })

  test('group.streams.min.assignment.interval.ms, group.streams.max.assignment.interval.ms: clamp the value that a group sets', () => {
    expect(beyond('min', 'assignment.interval.ms', 2000, delayMs('a', 'b'))).toBe(2000)
    expect(beyond('max', 'assignment.interval.ms', 3000, delayMs('a', 'b'))).toBe(3000)
  })

  test('group.streams.max.standby.replicas: caps the value that a group sets', () => {
    expect(beyond('max', 'num.standby.replicas', 1, standbysPerTask)).toBe(1)
  })

  test('group.streams.max.warmup.replicas: caps the value that a group sets', () => {
    expect(beyond('max', 'num.warmup.replicas', 1, warmups)).toBe(1)
  })

  test('group.streams.min.task.offset.interval.ms: is a lower bound on the value that a group sets', () => {
    expect(beyond('min', 'task.offset.interval.ms', 2000, taskOffsetMs)).toBe(2000)
  })

  test('group.streams.max.size: a full group rejects new members', () => {
    const story = new StreamsStory({ 'group.streams.max.size': 2 })
    const codes = ['a', 'b', 'c'].map((id) => story.enter(thread(id)).errorCode)
    expect(codes).toEqual([ErrorCode.NONE, ErrorCode.NONE, ErrorCode.GROUP_MAX_SIZE_REACHED])
  })
})
