import { describe, expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import { NO_TASKS } from '../../../src/group/streams/assignors/tasks.ts'
import { TaskState } from '../../../src/group/streams/records.ts'
import { StreamsStory, type StreamsThread, thread } from '../../support/streams-story.ts'

const roles = ['active', 'standby', 'warmup'] as const
type Role = (typeof roles)[number]

const TASK = '0_0'
const rolesOf = (member: StreamsThread): Role[] => roles.filter((role) => member[role].includes(TASK))

/** Returns a new coordinator whose next target gives the task only to the members in `wanted`. */
function retarget(story: StreamsStory, wanted: Readonly<Record<string, Role>>): StreamsStory {
  const { header, members } = story.core.state.streamsGroups.get('g')!
  const epoch = header.epoch + 1
  const targets = Array.from(members.keys(), (member) => {
    const role = wanted[member]
    const value = role === undefined ? NO_TASKS : { ...NO_TASKS, [role]: new Map([['0', [0]]]) }
    return { type: 'streams-target', group: 'g', member, value } as const
  })
  return story.reload([
    ...story.log,
    { type: 'streams-group', group: 'g', value: { ...header, epoch } },
    { type: 'streams-target-epoch', group: 'g', value: { assignmentEpoch: epoch, assignmentTimestamp: 0 } },
    ...targets
  ])
}

/** The threads `a` and `sibling` share a process. */
function holding(held: Readonly<Record<string, Role>>) {
  const first = new StreamsStory()
  const threads = first.start(thread('a', { processId: 'p' }), thread('sibling', { processId: 'p' }), thread('b'))
  const story = retarget(first, held)
  story.settle(...threads)
  const [a, sibling, b] = threads
  return { story, a, sibling, b }
}

// If a task is no longer assigned to a client in any role, the client closes it, which discards the task's in-memory
// stores.
describe('a member keeps a standby or a warm-up whose role changes', () => {
  test.each([
    ['standby', 'active'],
    ['warmup', 'active'],
    ['standby', 'warmup'],
    ['warmup', 'standby']
  ] as const)('from %s to %s', (from, to) => {
    const { story, a } = holding({ a: from })
    retarget(story, { a: to }).beat(a)
    expect(rolesOf(a)).toEqual([to])
  })

  test('if it swaps roles with another member, but it runs the task only after that member has stopped running it', () => {
    const { story: before, a, b } = holding({ a: 'standby', b: 'active' })
    const story = retarget(before, { a: 'active', b: 'standby' })
    const steps = [a, b, a, b, a].map((member) => {
      story.beat(member)
      return [...rolesOf(a), ...rolesOf(b)].join()
    })
    expect(steps).toEqual(['standby,active', 'standby', 'standby', 'standby,standby', 'active,standby'])
  })
})

test('an active task counts as released once the member holds the standby that Kafka assigned in its place', () => {
  const { story: before, a } = holding({ a: 'standby' })
  const current = before.core.state.streamsGroups.get('g')!.currentOf('a')
  const pendingRevocation = { ...NO_TASKS, active: current.assigned.standby }
  const value = { ...current, state: TaskState.unrevoked, pendingRevocation, activeSince: new Map([[TASK, 1]]) }
  const story = before.reload([...before.log, { type: 'streams-current', group: 'g', member: 'a', value }])
  story.beat(a)
  expect(story.describeStreams().groupState).toBe('Stable')
})

describe.each(['standby', 'warmup'] as const)('a member that missed the promotion of its %s task', (role) => {
  function missed() {
    const { story: before, a, sibling } = holding({ a: role })
    const story = retarget(before, { a: 'active' })
    story.send(a.request())
    return { story, a, sibling }
  }

  test('gets the assignment again instead of being fenced', () => {
    const { story, a } = missed()
    expect(story.beat(a).errorCode).toBe(ErrorCode.NONE)
    expect(rolesOf(a)).toEqual(['active'])
  })

  test('must release the task before another thread of its process gets it', () => {
    const { story: before, a, sibling } = missed()
    const story = retarget(before, { sibling: 'active' })
    const memberEpoch = a.epoch + 1
    for (let round = 0; round < 2; round++) {
      story.send(a.request({ memberEpoch }))
      story.beat(sibling)
      expect(rolesOf(sibling)).toEqual([])
    }
    story.beat(a, { memberEpoch })
    story.beat(a)
    story.beat(sibling)
    expect([rolesOf(a), rolesOf(sibling)]).toEqual([[], ['active']])
  })
})
