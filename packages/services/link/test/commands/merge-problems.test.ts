import { expect, test } from '@jest/globals'
import { mergeProblems } from '../../src/commands/merge-problems.ts'

const denied = (topic: string, place = topic) => ({
  code: 'denied',
  message: `cannot read ${place}.`,
  nextStep: '',
  topic
})

test('a problem that affects hundreds of topics is reported once, and does not hide other problems', () => {
  const topics = Array.from({ length: 300 }, (_, index) => `app.log-${index}`)
  const other = { code: 'deleted', message: 'orders was deleted', nextStep: '', topic: 'orders' }
  const message = expect.stringMatching(/^cannot read app.log-0. The same is true of app.log-1, .* and 291 more$/)
  expect(mergeProblems([...topics.flatMap((topic) => [denied(topic), denied(topic, `${topic}-7`)]), other])).toEqual([
    { code: 'denied', message, nextStep: '', topics },
    { code: 'deleted', message: other.message, nextStep: '', topics: ['orders'] }
  ])
})

test.each([
  [2, ['cannot read orders-0.', 'cannot read orders-1.']],
  [50, ['cannot read orders-0. The same is true of 49 more partitions']]
])('a problem in %i partitions of one topic is listed as %j', (length, messages) => {
  const problems = Array.from({ length }, (_, partition) => denied('orders', `orders-${partition}`))
  expect(mergeProblems(problems).map(({ message }) => message)).toEqual(messages)
})
