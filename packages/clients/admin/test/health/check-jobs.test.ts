import { expect, test } from '@jest/globals'
import { checkJobs } from '../../src/health/check-jobs.ts'
import type { Facts } from '../../src/health/facts.ts'

test.each([
  ['sql', 'totals', '`gregor jobs describe totals`', { type: 'jobs' }],
  ['connector', 'shop', '`gregor connectors describe shop`', { type: 'connector', connector: 'shop' }]
])('names the command and the page for a failed job of the kind %s', (kind, name, command, subject) => {
  const jobs = { value: [{ name, kind, state: 'failed', restarts: 2, details: {}, error: 'The target is down.' }] }
  expect(checkJobs({ jobs } as unknown as Facts)?.observations).toMatchObject([
    { todo: expect.stringContaining(command), detail: 'The target is down', subjects: [subject] }
  ])
})
