import { expect, test } from '@jest/globals'
import { facts, nowMs, withBroker, withPartition, withVitals } from '../../../../clients/admin/test/health/support.ts'
import { healthView, type Sightings } from '../../src/overview/overview.ts'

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

test('the worst problem is listed first, and a check that found a problem is not listed as passed', () => {
  const down = withBroker({ fenced: true, probe: { failure: 'nothing listens' } })
  const { problems, checks } = healthView(
    facts({ ...down, ...withPartition({ leader: -1 }), groups: { failure: 'timed out' } }),
    new Map()
  )
  expect(problems.map(({ condition }) => condition)).toEqual(['offline-partitions', 'broker-down'])
  expect(checks.filter(({ name }) => ['brokers', 'partitions', 'quorum', 'groups'].includes(name))).toEqual([
    { name: 'quorum', state: 'passed', text: 'leader 1, 3 voters, 1 may fail' },
    { name: 'groups', state: 'unknown', text: 'timed out' }
  ])
})
