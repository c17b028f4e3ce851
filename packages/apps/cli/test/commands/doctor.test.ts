import { expect, test } from '@jest/globals'
import { evaluate } from '@gregor/admin/health'
import { facts, withPartition, withVitals } from '../../../../clients/admin/test/health/support.ts'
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
    '         bring the other replicas back online, so that the broker can replicate from them',
    'unknown  groups: not checked: timed out',
    '1 warning, 1 incomplete check.',
    '1 problem found.'
  ])
})
