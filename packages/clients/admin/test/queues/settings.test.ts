import { expect, test } from '@jest/globals'
import type { Settings } from '../../src/queues/queue.ts'
import { changesOf } from '../../src/queues/settings.ts'

const defaults = {
  'share.auto.offset.reset': 'latest',
  'share.assignment': 'simple',
  'share.isolation.level': 'read_uncommitted',
  'share.delivery.count.limit': '5',
  'share.release.backoff.mode': 'none',
  'share.release.backoff.max.ms': '60000',
  'share.topic.priority': '',
  'errors.deadletterqueue.topic.name': '',
  'errors.deadletterqueue.copy.record.enable': 'false'
}

function settings(
  own: Readonly<Record<string, string>> = {},
  known: Readonly<Record<string, string>> = defaults
): Settings {
  return new Map(
    Object.entries({ ...known, ...own }).map(([name, value]) => [
      name,
      { name, value, source: name in own ? 'group' : 'default', readOnly: false, sensitive: false }
    ])
  )
}

test('a new queue starts at the oldest message, uses a retry backoff and copies failed messages into dead letters', () => {
  expect(changesOf(settings(), { tries: 3 }, 'dlq.jobs')).toEqual({
    'share.auto.offset.reset': 'earliest',
    'share.assignment': 'all',
    'share.isolation.level': 'read_committed',
    'share.delivery.count.limit': '3',
    'share.release.backoff.mode': 'exponential',
    'errors.deadletterqueue.topic.name': 'dlq.jobs',
    'errors.deadletterqueue.copy.record.enable': 'true'
  })
})

test('a second run changes only the given settings and does not re-enable disabled features', () => {
  const first = changesOf(settings(), { tries: 3, deadLetters: '', backoffMode: 'none' }, 'dlq.jobs')
  expect(changesOf(settings(first), { tries: 3 }, 'dlq.jobs')).toEqual({})
  expect(changesOf(settings(first), { priority: ['urgent', 'normal'] }, 'dlq.jobs')).toEqual({
    'share.topic.priority': 'urgent,normal'
  })
})

test('keeps the isolation level if the user chose one or the queue was already set up', () => {
  const { 'share.isolation.level': _, ...earlier } = changesOf(settings(), {}, 'dlq.jobs')
  expect(changesOf(settings(earlier), {}, 'dlq.jobs')).toEqual({})
  expect(changesOf(settings({ 'share.isolation.level': 'read_uncommitted' }), {}, 'dlq.jobs')).toEqual(earlier)
})

test('default configs are omitted if the broker does not recognize them', () => {
  expect(changesOf(settings({}, { 'share.auto.offset.reset': 'latest' }), {}, 'dlq.jobs')).toEqual({
    'share.auto.offset.reset': 'earliest'
  })
})

test('a backoff is rejected if it would have no effect', () => {
  expect(() => changesOf(settings({ 'share.release.backoff.mode': 'none' }), { backoffMs: 500 }, '')).toThrow(
    'set "backoffMode" to fixed'
  )
  expect(() => changesOf(settings(), { backoffMs: 120_000 }, '')).toThrow(
    '"backoffMs" exceeds the maximum of 1 min 0 s; raise "backoffMaxMs"'
  )
})
