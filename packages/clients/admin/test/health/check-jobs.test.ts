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

test('reports the running queries below one that has failed or is paused', () => {
  const query = (name: string, state: string, topic: string) => {
    return { name, kind: 'sql', state, restarts: 0, error: null, details: {}, config: { tables: [{ topic }] } }
  }
  const value = [
    query('broken', 'failed', 'input'),
    query('middle', 'running', 'broken'),
    query('bottom', 'running', 'middle'),
    query('resting', 'paused', 'input'),
    query('waiting', 'running', 'resting'),
    query('apart', 'running', 'input')
  ]
  expect(checkJobs({ jobs: { value } } as unknown as Facts)?.observations.map((found) => found && found.title)).toEqual(
    [
      'job broken is failing',
      'query middle may be out of date, because it depends on query broken, which has failed',
      'query bottom may be out of date, because it depends on query broken, which has failed',
      'query waiting may be out of date, because it depends on query resting, which is paused'
    ]
  )
})

test('reports a query that keeps the rows of a trimmed table, also while it is paused', () => {
  const details = { rejectedRecords: 0, trimmedTable: 'shops-0' }
  const jobs = { value: [{ name: 'totals', kind: 'sql', state: 'paused', details, config: {} }] }
  expect(checkJobs({ jobs } as unknown as Facts)?.observations).toMatchObject([
    { condition: 'query-stale', title: expect.stringContaining('deleted from the table shops-0') }
  ])
})
