import { expect, test } from '@jest/globals'
import { upstreamNotes } from '@gregor/admin/jobs/upstream-notes'
import type { QueryConfig } from '../../src/continuous/query-config.ts'
import { activityText, staleNotes } from '../../src/continuous/standstill.ts'

const query = (state: string, ...topics: string[]) => ({
  state,
  config: { tables: topics.map((topic) => ({ topic })) } as unknown as QueryConfig
})
const queries = new Map([
  ['top', query('failed', 'input')],
  ['left', query('running', 'top')],
  ['right', query('paused', 'top')],
  ['bottom', query('running', 'left', 'right')],
  ['apart', query('running', 'input')]
])
const note = (rest: string): string => `bottom may be out of date, because it depends on ${rest}`

test('each query that stands still upstream is reported once, at any distance', () => {
  const all = new Set(queries.keys())
  expect(upstreamNotes('bottom', queries, all)).toEqual([
    note('query right, which is paused'),
    note('query top, which has failed')
  ])
  for (const name of ['top', 'apart']) expect(upstreamNotes(name, queries, all)).toEqual([])
})

test('a query that the caller may not see is not named', () => {
  expect(upstreamNotes('bottom', queries, new Set(['bottom']))).toEqual([
    note('a query of another user, which is paused'),
    note('a query of another user, which has failed')
  ])
})

test.each([
  ['running', 0, 53, undefined],
  ['running', 2, 0, undefined],
  ['running', 2, 53, 'The query has restarted after a failure, and is 53 records behind.'],
  ['failed', 2, 53, 'The query has failed.'],
  ['restoring', 0, 0, 'The query is restoring.']
])('a %s query with %d restarts and a lag of %d', (state, restarts, lag, text) => {
  expect(activityText({ state, restarts, lag })).toBe(text)
})

test('a reader is warned of the query that writes a topic, and of those that feed it', () => {
  const all = new Set(queries.keys())
  expect(staleNotes('right', queries, all)).toEqual([
    'right may be out of date, because its query is paused. See SHOW QUERIES.',
    'right may be out of date, because it depends on query top, which has failed. See SHOW QUERIES.'
  ])
  for (const name of ['apart', 'input']) expect(staleNotes(name, queries, all)).toEqual([])
})
