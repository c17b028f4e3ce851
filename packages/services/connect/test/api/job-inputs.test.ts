import { expect, test } from '@jest/globals'
import type { StoredJob } from '@gregor/jobs'
import { inputsOf } from '../../src/api/job-inputs.ts'

const topics = ['orders', 'orders.dead', 'users', '__orders']

test.each([
  ['sink', { topics: 'orders, users' }, ['orders', 'users']],
  ['sink', { 'topics.regex': '.*orders.*', 'errors.deadletterqueue.topic.name': 'orders.dead' }, ['orders']],
  ['source', { topics: 'orders' }, []]
])('a %s with %j reads %j', (type, config, expected) => {
  expect(topics.filter(inputsOf({ connector: { type }, config: { config } } as StoredJob))).toEqual(expected)
})
