import { expect, test } from '@jest/globals'
import type { Streams } from '../../src/groups/streams.ts'
import { checkStreams } from '../../src/health/check-streams.ts'
import type { Facts } from '../../src/health/facts.ts'

const task = { partition: 0, active: 'a', standbys: [], warmups: [] }
const stateful = { id: '0', inputTopics: ['in'], repartitionSinkTopics: [], changelogTopics: ['log'], tasks: [task] }
const processes = ['a', 'b'].map((id) => ({ id, endpoint: null, members: [id] }))

function check(state: string, changes: Partial<Streams>, ids = ['app']) {
  const streams = {
    subtopologies: [stateful],
    processes,
    notReadyReason: null,
    missingSourceTopics: [],
    missingInternalTopics: [],
    ...changes
  }
  const items = ids.map((id) => ({ id, state, streams }))
  return checkStreams({ streams: { value: { items, missing: [] } } } as unknown as Facts)?.observations
}

test.each([
  ['a stateless group', 'Stable', { subtopologies: [{ ...stateful, changelogTopics: [] }] }],
  ['a group with standbys', 'Stable', { subtopologies: [{ ...stateful, tasks: [{ ...task, standbys: ['b'] }] }] }],
  ['a group whose tasks are moving', 'Reconciling', {}]
])('reports nothing for %s', (_, state, changes) => {
  expect(check(state, changes)).toEqual([])
})

test.each([
  [2, /^run `gregor configs set group app streams.num.standby.replicas=1`/],
  [1, /^start a second instance/]
])('explains how to add standbys to a stateful group with %i instances', (count, todo) => {
  expect(check('Stable', { processes: processes.slice(0, count) })).toMatchObject([
    { title: 'streams group app has 1 stateful task without a standby', todo: expect.stringMatching(todo) }
  ])
})

test.each([
  [{ missingSourceTopics: ['in'], missingInternalTopics: ['log'] }, 'source topics are missing (in)'],
  [{ missingInternalTopics: ['log'], notReadyReason: 'a has 2, b has 3.' }, 'a has 2, b has 3'],
  [{}, "the application's log"]
])('names the cause if a group is not ready: %j', (changes, cause) => {
  expect(check('NotReady', changes)).toMatchObject([
    { condition: 'streams-not-ready', detail: expect.stringContaining(cause) }
  ])
})

test('names only the first few of hundreds of groups without standbys', () => {
  const ids = Array.from({ length: 300 }, (_, index) => `app-${index}`)
  expect(check('Stable', {}, ids)).toHaveLength(4)
})
