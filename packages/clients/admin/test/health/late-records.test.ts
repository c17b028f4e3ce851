import { expect, test } from '@jest/globals'
import { queryObservations } from '../../src/health/check-queries.ts'

test.each([
  ['stream', 0, /^raise `lateness` for future records, and discard the late ones/],
  ['stream', 1, /^replace the query .* then run `gregor sql replay q`/],
  ['view', 0, /^raise the view's `retention`; then run `gregor sql replay q`/]
])('the advice for a %s with late records and %d others', (kind, others, advice) => {
  const details = { rejectedRecords: 2 + others, 'rejected.late': 2, 'rejected.expression': others }
  expect(queryObservations({ name: 'q', config: { kind }, details })[0]!.todo).toMatch(advice)
})
