import type { GroupResponse, GroupPartition } from '@gregor/console-api/responses'
import { expect, test } from '@jest/globals'
import { diagnose } from '../../../src/areas/groups/diagnose.ts'

const nowMs = 3_600_000
const reading: GroupPartition = {
  topic: 'orders',
  partition: 0,
  committed: '5',
  end: '9',
  heldAt: null,
  lag: '4',
  lagSeconds: 1,
  expired: null,
  countedFrom: null,
  isUpperBound: false,
  isUnsubscribed: false,
  member: 'a'
}
const member = { id: 'a', clientId: 'a', host: '10.0.0.1', instanceId: null, assignment: [], heardAtMs: nowMs }

function told(partition: Partial<GroupPartition>, group: Partial<GroupResponse> = {}): string[] {
  const observed = {
    state: 'Stable',
    lag: '4',
    partitions: [{ ...reading, ...partition }],
    members: [member],
    history: null,
    share: null,
    ...group
  }
  return diagnose(observed, nowMs).map(({ text }) => text)
}

function leaves(count: number, agoMs: number): GroupResponse['history'] {
  const event = {
    atMs: nowMs - agoMs,
    what: 'left',
    epoch: 1,
    detail: 'session timed out',
    clientId: 'a',
    host: null,
    had: []
  }
  return { sinceMs: 0, events: Array.from({ length: count }, () => event) }
}

test('a group gets no diagnosis if it is consuming or has no lag', () => {
  expect(told({ heldAt: '8' }, { history: leaves(9, 700_000) })).toEqual([])
  expect(told({ lag: '0', member: null }, { lag: '0', members: [] })).toEqual([])
})

test.each<[string, Partial<GroupPartition>, Partial<GroupResponse>]>([
  ['missed 3 records of orders-0', { expired: '3' }, {}],
  ['The lag in orders-0 is unknown', { end: null, lag: null }, {}],
  ['may be failing repeatedly on its first record', { committed: null, countedFrom: '0', lagSeconds: 60 }, {}],
  ['has no committed offset in orders-0', { committed: null, countedFrom: '0', isUpperBound: true }, {}],
  ['If the log grows past the committed offset', { committed: '50', countedFrom: '0', isUpperBound: true }, {}],
  ['No member is assigned orders-0', { member: null }, {}],
  ['cannot read past this transaction in orders-0', { heldAt: '5' }, {}],
  ['left 4 min ago: session timed out', { member: null }, { members: [], history: leaves(1, 240_000) }],
  ['5 times in 10 min', {}, { history: leaves(5, 1000) }]
])('the diagnosis says "%s"', (words, partition, group) => {
  expect(told(partition, group)).toEqual([expect.stringContaining(words)])
})

test('the diagnosis of a share group does not report unassigned partitions', () => {
  const share = { partitions: [], missing: [], faults: [], deadLetters: null }
  expect(told({ member: null }, { share })).toEqual([])
  expect(told({ member: null }, { share, members: [] })).toEqual([
    'Its records remain queued until a worker fetches them.'
  ])
})
