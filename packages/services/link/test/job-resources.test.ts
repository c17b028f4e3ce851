import { expect, test } from '@jest/globals'
import type { LinkedJob } from '@gregor/metadata'
import { withJobTopics } from '../src/state/jobs/job-topics.ts'
import { groupMatcher, nameMatcher, topicMatcher } from '../src/state/select-topics.ts'

const job = (name: string, topics: string[], fields: Partial<LinkedJob> = {}): LinkedJob => ({
  name,
  id: '0123456789ab',
  stateTopic: `__job.${name}.state`,
  topics,
  rejects: [],
  isSink: false,
  ...fields
})
const view = job('totals', ['totals'], { rejects: ['totals.rejected'] })
const source = job('import', ['a', 'b'])
const sink = job('archive', ['c', 'd'], { isSink: true })

test('a link copies the topics and groups of those jobs that it copies, and of no others', () => {
  const jobs = [view, sink, job('moved', ['e'], { isSink: true, hasMoved: true })]
  const topics = ['orders', '__jobs', '__job.other.state', '__job.moved.state', view.stateTopic, 'totals.rejected']
  const copied = (patterns: string[]) =>
    topics.filter(topicMatcher({ topics: patterns, excludedTopics: [], schemas: 'none', jobs }))
  expect(copied(['*'])).toEqual(['orders', view.stateTopic, 'totals.rejected'])
  expect(copied(['totals'])).toEqual([view.stateTopic, 'totals.rejected'])
  const groups = ['billing', '__job.other.state', view.stateTopic, 'connect-archive', 'connect-moved']
  expect(groups.filter(groupMatcher({ groups: ['*'], jobs }))).toEqual(['billing', view.stateTopic, 'connect-archive'])
  expect(groups.filter(groupMatcher({ groups: ['other'], jobs }))).toEqual([view.stateTopic, 'connect-archive'])
})

test.each<[string[], string[], string[], string[]]>([
  [['totals'], [], [], ['totals', 'totals.rejected', view.stateTopic]],
  [[view.stateTopic], [], [], ['totals', 'totals.rejected', view.stateTopic]],
  [['a'], [], [], ['a']],
  [['b'], [], ['a'], ['b', source.stateTopic]],
  [['c'], [], [], ['c', sink.stateTopic]],
  [['*'], ['totals*', 'a', 'c', 'd'], [], ['b']],
  [['totals'], [view.stateTopic], [], ['totals', 'totals.rejected']]
])('%j without %j, after %j has moved, selects %j', (topics, excludedTopics, moved, wanted) => {
  const jobs = [view, source, sink]
  const all = jobs.flatMap((one) => [...one.topics, ...one.rejects, one.stateTopic])
  const candidates = all.filter((topic) => !moved.includes(topic)).map((topic) => ({ topic }))
  const selected = candidates.filter(({ topic }) => nameMatcher(topics)(topic) && !nameMatcher(excludedTopics)(topic))
  expect(withJobTopics(candidates, selected, jobs, { topics, excludedTopics }).map(({ topic }) => topic)).toEqual(
    wanted
  )
})
