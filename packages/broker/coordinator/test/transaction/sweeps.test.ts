import { describe, expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import { EPOCH_MAX, TransactionVersion } from '../../src/transaction/metadata.ts'
import { MINUTE_MS, storyAtLastEpoch, TransactionStory } from '../support/transaction-story.ts'

const DAY_MS = 24 * 60 * MINUTE_MS

describe('a timed-out transaction', () => {
  test.each([TransactionVersion.v0, TransactionVersion.v2])(
    'is aborted, and its producer is fenced (version %i)',
    (version) => {
      const story = new TransactionStory()
      const producer = story.producer()
      story.advance(5_000)
      story.add(producer, { a: [0] }, version)
      story.advance(MINUTE_MS)
      expect(story.state).toBe('Ongoing')
      story.advance(10_000)
      expect(story.state).toBe('PrepareAbort')
      expect(story.markers).toMatchObject([{ commit: false, producerEpoch: 1 }])
      expect(story.events.at(-1)).toMatchObject({ type: 'aborting', cause: 'timeout' })
      story.writeMarkers()
      expect(story.describe()).toMatchObject({ transactionState: 'CompleteAbort', producerEpoch: 1 })
      expect(story.add(producer, { a: [0] }).response).toBe(ErrorCode.PRODUCER_FENCED)
      const refusal = version === TransactionVersion.v2 ? ErrorCode.INVALID_TXN_STATE : ErrorCode.PRODUCER_FENCED
      expect(story.end(producer, 'commit', version).errorCode).toBe(refusal)
    }
  )

  test('gets a new producer id if the old one has run out of epochs, and a late EndTxn receives the new id', () => {
    const { story, last } = storyAtLastEpoch()
    story.add(last, { a: [0] })
    story.advance(2 * MINUTE_MS)
    expect([story.state, story.producerIdsDue[0]]).toEqual(['Ongoing', 't'])
    story.giveProducerIds()
    expect(story.markers).toMatchObject([{ commit: false, producerId: last.producerId, producerEpoch: EPOCH_MAX }])
    story.writeMarkers()
    const { producerId: next } = story.describe()
    expect(next).not.toBe(last.producerId)
    expect(story.end(last, 'abort').response).toEqual({ errorCode: 0, producerId: next, producerEpoch: 0 })
  })

  test('is not aborted if the transaction has ended by the time the new producer id arrives', () => {
    const { story, last } = storyAtLastEpoch()
    story.add(last, { a: [0] })
    story.advance(2 * MINUTE_MS)
    const next = story.end(last, 'commit').response!
    story.writeMarkers()
    story.add(next, { a: [0] })
    story.giveProducerIds()
    expect(story.state).toBe('Ongoing')
  })

  test('is aborted only once, unless the log rejects the abort', () => {
    const story = new TransactionStory()
    story.add(story.producer(), { a: [0] })
    story.holdAppends()
    story.advance(2 * MINUTE_MS)
    expect(story.held.length).toBe(1)
    story.refuse()
    story.commit()
    expect(story.state).toBe('Ongoing')
    story.advance(10_000)
    expect(story.markers.length).toBe(1)
  })

  test('is detected by the monotonic clock, regardless of wall clock jumps', () => {
    const story = new TransactionStory()
    story.add(story.producer(), { a: [0] })
    story.wallOffsetMs = 365 * DAY_MS
    story.advance(50_000)
    expect(story.state).toBe('Ongoing')
    story.wallOffsetMs = -365 * DAY_MS
    story.advance(20_000)
    expect(story.state).toBe('PrepareAbort')
  })

  test('simulator seed 101: is aborted on time by a coordinator whose wall clock is behind', () => {
    const story = new TransactionStory()
    story.add(story.producer(), { a: [0] })
    const next = story.failover({ wallOffsetMs: -10 * MINUTE_MS })
    next.advance(50_000)
    expect(next.state).toBe('Ongoing')
    next.advance(20_000)
    expect(next.state).toBe('PrepareAbort')
  })

  test('no longer has a deadline once it has ended', () => {
    const story = new TransactionStory()
    const producer = story.producer()
    story.add(producer, { a: [0] })
    story.end(producer, 'commit')
    story.writeMarkers()
    story.advance(20_000)
    expect(story.core.state.deadlines.size).toBe(0)
  })

  test('no periodic check runs while there are no transactions', () => {
    const story = new TransactionStory()
    expect(story.timerCount).toBe(0)
    const producer = story.producer()
    story.add(producer, { a: [0] })
    const { timerCount } = story
    story.end(producer, 'commit')
    story.writeMarkers()
    story.advance(10_000)
    expect(story.timerCount).toBe(timerCount - 1)
  })
})

describe('an unused transactional id', () => {
  test('transactional.id.expiration.ms: an unused id expires after the configured time', () => {
    const story = new TransactionStory()
    const producer = story.producer()
    story.advance(7 * DAY_MS - 2 * MINUTE_MS)
    expect(story.state).toBe('Empty')
    story.advance(2 * 60 * MINUTE_MS)
    expect(story.state).toBe(`error ${ErrorCode.TRANSACTIONAL_ID_NOT_FOUND}`)
    expect(story.log.at(-1)).toEqual({ transactionalId: 't', value: null })
    expect(story.events.at(-1)).toEqual({ type: 'expired', transactionalId: 't' })
    expect(story.add(producer, { a: [0] }).response).toBe(ErrorCode.INVALID_PRODUCER_ID_MAPPING)
    story.advance(60 * MINUTE_MS)
    expect(story.timerCount).toBe(0)
  })

  test('is kept while its transaction is still ending', () => {
    const story = new TransactionStory()
    const producer = story.producer()
    story.add(producer, { a: [0] })
    story.end(producer, 'commit')
    story.advance(30 * DAY_MS)
    expect(story.state).toBe('PrepareCommit')
  })
})

describe('DescribeTransactions and ListTransactions', () => {
  test('filter by state, producer and duration', () => {
    const story = new TransactionStory()
    const first = story.producer()
    const second = story.producer('other')
    story.add(first, { a: [0] })
    story.advance(5_000)
    const named = (list: readonly { readonly transactionalId: string }[]) =>
      list.map((listed) => listed.transactionalId)
    expect(named(story.list()).sort()).toEqual(['other', 't'])
    expect(story.list({ states: ['Ongoing'] })).toEqual([
      { transactionalId: 't', producerId: first.producerId, transactionState: 'Ongoing' }
    ])
    expect(named(story.list({ producerIds: [second.producerId] }))).toEqual(['other'])
    expect(named(story.list({ states: ['Ongoing'], durationMs: 4_000 }))).toEqual(['t'])
    expect(named(story.list({ states: ['Ongoing'], durationMs: 6_000 }))).toEqual([])
  })
})
