import { expect, test } from '@jest/globals'
import { facts, nowMs, withBroker, withPartition, withVitals } from '../../../../clients/admin/test/health/support.ts'
import { healthView, type Sightings, withCurrentLag } from '../../src/overview/overview.ts'

test('a finding with an unknown start time stays pending for a minute each time it appears', () => {
  const seen: Sightings = new Map()
  const lagging = withVitals({ followerLags: [['2', 200_000]] })
  const views = [0, 30, 60, 200].map((seconds) =>
    healthView(facts({ ...lagging, nowMs: nowMs + seconds * 1000 }), seen)
  )
  expect(views.map(({ problems }) => problems)).toMatchObject([
    [],
    [],
    [{ firstSeenMs: nowMs, sinceMs: undefined }],
    []
  ])
  expect(views.map(({ remarks }) => remarks.length)).toEqual([1, 1, 0, 1])
})

test('the cause is listed first, and a check that found a problem is not listed as passed', () => {
  const down = withBroker({ fenced: true, probe: { failure: 'nothing listens' } })
  const { problems, checks } = healthView(
    facts({ ...down, ...withPartition({ leader: -1 }), groups: { failure: 'timed out' } }),
    new Map()
  )
  expect(problems.map(({ condition }) => condition)).toEqual(['broker-down', 'offline-partitions'])
  expect(checks.filter(({ name }) => ['brokers', 'partitions', 'quorum', 'groups'].includes(name))).toEqual([
    { name: 'quorum', state: 'passed', text: 'leader 1, 3 voters, 1 may fail' },
    { name: 'groups', state: 'unknown', text: 'timed out' }
  ])
})

test('each group whose position is unknown is listed with its partition and advice', () => {
  const unplaced = { lag: 500, lagSeconds: 3600, worst: { topic: 'mails', partition: 2 }, isBeyondEnd: false }
  const group = { state: 'Stable', lag: 0, lagSeconds: 0, worst: null, growth: 0, unplaced }
  const items = ['a', 'b'].map((id) => ({ ...group, id }))
  const { remarks, checks } = healthView(facts({ groups: { value: { items, missing: ['timed out'] } } }), new Map())
  const titles = items.map(({ id }) => `the position of group ${id} is unknown`)
  expect(remarks).toMatchObject(
    titles.map((title) => ({ title, what: expect.stringContaining('mails-2'), todo: expect.stringContaining('stuck') }))
  )
  expect(checks).toContainEqual({ name: 'groups', state: 'unknown', text: [...titles, 'timed out'].join('; ') })
})

test.each([
  { lagSeconds: 0, missing: [], shown: 2 },
  { lagSeconds: 3600, missing: [], shown: 3600 },
  { lagSeconds: 3600, missing: ['timed out'], shown: 3600 },
  { lagSeconds: 0, missing: ['timed out'], shown: null },
  { lagSeconds: null, missing: [], shown: null }
])(
  'the last point of the lag trend is $shown if a group is $lagSeconds s behind and the errors are $missing',
  (row) => {
    const items = [{ id: 'g', state: 'Stable', lag: 5, lagSeconds: row.lagSeconds, worst: null, growth: 0 }]
    const current = facts({ groups: { value: { items, missing: row.missing } } })
    const view = healthView(current, new Map())
    expect(withCurrentLag([1, 2], current, view)).toEqual([1, row.shown])
    expect(withCurrentLag([], current, view)).toEqual([])
  }
)
