import { expect, test } from '@jest/globals'
import { groupMatcher, topicMatcher } from '../src/state/select-topics.ts'

test('a link copies neither the topics nor the groups of jobs', () => {
  const topics = ['orders', '__jobs', '__job.totals.0123456789ab']
  expect(topics.filter(topicMatcher({ topics: ['*'], excludedTopics: [], schemas: 'none' }))).toEqual(['orders'])
  expect(['billing', '__job.totals.0123456789ab'].filter(groupMatcher({ groups: ['*'] }))).toEqual(['billing'])
})
