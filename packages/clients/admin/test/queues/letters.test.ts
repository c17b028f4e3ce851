import { describe, expect, test } from '@jest/globals'
import { errorSummary, type Message, messageOf, letterOf, redriven, timeNotes } from '../../src/queues/letters.ts'

const message = (value: string | null, headers: Readonly<Record<string, string>> = {}): Message => ({
  key: null,
  value: value === null ? null : Buffer.from(value),
  headers: Object.entries(headers).map(([key, text]) => ({ key, value: Buffer.from(text) }))
})
const origin = {
  '__dlq.errors.topic': 'jobs',
  '__dlq.errors.partition': '2',
  '__dlq.errors.offset': '17',
  '__dlq.errors.group': 'mail',
  '__dlq.errors.delivery.count': '3',
  '__dlq.errors.message': 'Offset rejected by client.'
}
const letter = (record: Message) =>
  letterOf({ topic: 'dlq.mail', partition: 0 }, { ...record, offset: 5, timestamp: 99 })

describe('a dead letter', () => {
  test('contains the position of the original record and the reason for the failure', () => {
    expect(letter(message('a', { trace: 'x', ...origin }))).toEqual({
      place: { topic: 'dlq.mail', partition: 0, offset: 5 },
      diedMs: 99,
      group: 'mail',
      source: { topic: 'jobs', partition: 2, offset: 17 },
      tries: 3,
      reason: 'rejected',
      error: null,
      copy: message('a', { trace: 'x' }),
      record: expect.objectContaining(message('a', { trace: 'x', ...origin }))
    })
  })

  test('can be distinguished from ordinary records in the same topic', () => {
    expect(letter(message('a'))).toBeUndefined()
    expect(letter(message('a', { ...origin, '__dlq.errors.offset': '-1' }))).toBeUndefined()
  })

  test.each([
    ['the original record, which is complete', 'a', message('a'), 'source'],
    ['the original record if there is no copy', null, message('a'), 'source'],
    ['the copy if the original was deleted', 'a', undefined, 'copy'],
    ['the copy if another record now has the same offset', 'a', message('b'), 'copy'],
    ['nowhere if both are missing', null, undefined, undefined]
  ])('gets its message data from %s', (_, copy, source, from) => {
    expect(messageOf(letter(message(copy, origin))!, source)?.from).toBe(from)
  })
})

test.each([
  [{ trace: 'x' }, { trace: 'x', redriven: '1' }],
  [{ redriven: '2' }, { redriven: '3' }],
  [{ redriven: 'often' }, { redriven: '1' }],
  [{ 'deliver-at': '9000', 'expires-at': '5000' }, { redriven: '1' }],
  [{ 'expires-at': '1970-01-01T00:00:04Z' }, { redriven: '1' }],
  [{ 'expires-at': 'tomorrow', 'redriven-from': 'jobs-0@1' }, { redriven: '1' }],
  [{ 'deliver-at': '8000' }, { 'deliver-at': '8000', redriven: '1' }],
  [{ 'deliver-at': '5000' }, { redriven: '1' }],
  [{ 'deliver-at': 'tomorrow' }, { redriven: '1' }],
  [{ 'expires-at': '5001' }, { 'expires-at': '5001', redriven: '1' }]
])('a message with the headers %j is resent with %j', (before, after) => {
  const { redriven: times, ...others } = after
  expect(redriven(message('a', before), { topic: 'jobs', partition: 2, offset: 17 }, 5000, 3000)).toEqual(
    message('a', { ...others, 'redriven-from': 'jobs-2@17', redriven: times })
  )
})

test.each([
  [{ 'deliver-at': '5000' }, []],
  [{ 'deliver-at': '8000', 'expires-at': '10' }, ['without its expires-at', 'waits for its deliver-at']],
  [{ 'deliver-at': '8001' }, ['runs immediately: its deliver-at is beyond the retention period']],
  [{ 'deliver-at': 'tomorrow' }, ['runs immediately: its deliver-at cannot be parsed']]
])('when a message with the headers %j is redriven, the notes %j are shown', (headers, notes) => {
  expect(timeNotes(message('a', headers), 5000, 3000)).toEqual(notes)
})

test.each([
  ['mailbox is full', 'mailbox is full'],
  ['exit status 1\nconnecting\r\nno route\n', 'exit status 1: no route'],
  ['exit status 1\nTraceback:\n  File "a.py"\n    raise KeyError\nKeyError: 7', 'exit status 1: KeyError: 7'],
  ['exit status 1\nTypeError: x\n    at fail (a.js:1)\n\nNode.js v26.0.0', 'exit status 1: TypeError: x']
])('summarizes the error %j', (error, summary) => {
  expect(errorSummary(error)).toBe(summary)
})
