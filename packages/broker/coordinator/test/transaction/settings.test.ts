import { expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import { MINUTE_MS, TransactionStory } from '../support/transaction-story.ts'

test('transaction.abort.timed.out.transaction.cleanup.interval.ms: a timed-out transaction is aborted at the next check', () => {
  const settings = { 'transaction.abort.timed.out.transaction.cleanup.interval.ms': 5 * MINUTE_MS }
  const story = new TransactionStory({ settings })
  story.add(story.producer(), { a: [0] })
  story.advance(5 * MINUTE_MS - 1)
  expect(story.state).toBe('Ongoing')
  story.advance(1)
  expect(story.state).toBe('PrepareAbort')
})

test('transaction.remove.expired.transaction.cleanup.interval.ms: an expired id is removed at the next check', () => {
  const settings = {
    'transactional.id.expiration.ms': MINUTE_MS,
    'transaction.remove.expired.transaction.cleanup.interval.ms': 5 * MINUTE_MS
  }
  const story = new TransactionStory({ settings })
  story.producer()
  story.advance(5 * MINUTE_MS - 1)
  expect(story.state).toBe('Empty')
  story.advance(1)
  expect(story.state).toBe(`error ${ErrorCode.TRANSACTIONAL_ID_NOT_FOUND}`)
})
