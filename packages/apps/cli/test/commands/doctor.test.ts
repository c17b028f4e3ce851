import { expect, test } from '@jest/globals'
import { evaluate } from '@gregor/admin/health'
import { facts, withBroker, withPartition, withVitals } from '../../../../clients/admin/test/health/support.ts'
import { checksText } from '../../src/commands/doctor.ts'

const linesFor = (change: Parameters<typeof facts>[0]): string[] =>
  checksText(evaluate(facts(change)))
    .split('\n')
    .filter((line) => !line.startsWith('ok  '))

test('the report for a healthy cluster contains only passed checks and the conclusion', () => {
  expect(linesFor({})).toEqual(['No problems found.'])
})

test('problems, warnings and incomplete checks are labelled and counted separately', () => {
  const change = {
    ...withPartition({ leader: -1 }),
    ...withVitals({ failedLogs: 1 }),
    groups: { failure: 'timed out' }
  }
  expect(linesFor(change)).toEqual([
    'PROBLEM  partitions: 1 partition has no leader (t-0): clients can neither produce nor consume',
    '         run `gregor why t-0` to see which broker needs attention',
    'warning  metrics: broker 1 cannot use 1 of its logs',
    '         start any replicas that are down; if none is down, check the log of this broker',
    'unknown  groups: not checked: timed out',
    '1 problem and 1 warning found, and 1 check is incomplete. Start here: 1 partition has no leader.'
  ])
})

test('a cause is printed first, with its consequences indented below it', () => {
  expect(linesFor({ ...withBroker({ fenced: true }), ...withPartition({ leader: 2, isr: [2, 3] }) })).toEqual([
    expect.stringMatching(/^PROBLEM  brokers: broker 1 is fenced/),
    expect.stringMatching(/^ {9}if broker 1 is running/),
    expect.stringMatching(/^PROBLEM {4}as a result, partitions: 1 partition is under-replicated/),
    expect.stringMatching(/^ {11}run `gregor why t-0`/),
    '2 problems found. Start here: broker 1 is fenced.'
  ])
})

test('the last line does not report a healthy cluster if a check is incomplete or there is a warning', () => {
  expect(linesFor({ groups: { failure: 'timed out' } }).at(-1)).toBe(
    'The health of the cluster is partly unknown: 1 check is incomplete.'
  )
  expect(linesFor(withVitals({ failedLogs: 1 })).at(-1)).toBe(
    '1 warning found. Start here: broker 1 cannot use 1 of its logs.'
  )
})

test('records that a broker has set aside are listed with their offsets and their path', () => {
  const first = [{ partition: 'orders-0', path: '/data/orders-0.1-stray', offsets: { first: 5, last: 9 } }]
  expect(linesFor(withVitals({ strayLogs: { count: 3, first } }))).toEqual([
    expect.stringMatching(
      /^warning  records: broker 1 .*: orders-0, offsets 5 to 9, in \/data\/orders-0.1-stray; 2 logs not shown/
    ),
    expect.stringContaining('gregor log dump'),
    expect.stringMatching(/^1 warning found/)
  ])
})
