import { expect, test } from '@jest/globals'
import { checkJobs } from '../../src/health/check-jobs.ts'
import { checkOffsets } from '../../src/health/check-lost-data.ts'
import type { Facts } from '../../src/health/facts.ts'
import { withVitals } from './support.ts'

test.each([
  ['sql', 'totals', '`gregor jobs describe totals`', { type: 'jobs' }],
  ['connector', 'shop', '`gregor connectors describe shop`', { type: 'connector', connector: 'shop' }]
])('points to the relevant command and page for a failed %s job', (kind, name, command, subject) => {
  const jobs = { value: [{ name, kind, state: 'failed', restarts: 2, details: {}, error: 'The target is down.' }] }
  expect(checkJobs({ jobs } as unknown as Facts)?.observations).toMatchObject([
    { todo: expect.stringContaining(command), detail: 'The target is down', subjects: [subject] }
  ])
})

test('reports the data that a running connector skips', () => {
  const details = { skippedTables: 'public.log', deadLetters: 292, unreadableFiles: null }
  const jobs = { value: [{ name: 'shop', kind: 'connector', state: 'running', details }] }
  expect(checkJobs({ jobs } as unknown as Facts)?.observations).toMatchObject([
    { condition: 'connector-skips', detail: expect.stringMatching(/public\.log; dead letters.*292$/) }
  ])
})

test("suggests the connector offsets command if a connector's offset is beyond the log end", () => {
  const jobs = { value: [{ name: 'shop', kind: 'connector' }] }
  const beyondEnd = { topic: 'orders', partition: 0, committedOffset: 9, endOffset: 3 }
  const groups = { value: { items: [{ id: 'connect-shop', beyondEnd }] } }
  expect(checkOffsets({ jobs, groups } as unknown as Facts)?.observations).toMatchObject([
    { todo: expect.stringContaining('gregor connectors offsets set shop') }
  ])
})

test('a job in an unknown state is a problem, except during an upgrade, when the check is incomplete', () => {
  const jobs = { value: ['unknown', 'failed'].map((state) => ({ name: state, state, details: {}, error: null })) }
  const check = (version: string) => checkJobs({ jobs, ...withVitals({ version }) } as unknown as Facts)
  expect(check('0.4.0')).toMatchObject({
    observations: [{ condition: 'job-unreachable' }, { condition: 'job-fails' }],
    unknown: undefined
  })
  expect(check('0.1.0')).toMatchObject({ observations: [{ condition: 'job-fails' }], unknown: expect.any(String) })
})
