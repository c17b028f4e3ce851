import { describe, expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import { EPOCH_MAX, TransactionVersion } from '../../src/transaction/metadata.ts'
import { storyAtLastEpoch, TransactionStory } from '../support/transaction-story.ts'

const V0 = TransactionVersion.v0

describe('adding partitions to a transaction', () => {
  test('starts the transaction, and the request completes once the added partitions have been recorded in the log', () => {
    const story = new TransactionStory()
    const producer = story.producer()
    story.holdAppends()
    const added = story.add(producer, { a: [0] })
    const again = story.add(producer, { a: [0], b: [2] })
    expect([added.response, again.response]).toEqual([undefined, undefined])
    expect(story.verify(producer, 'a', 0)).toBe(ErrorCode.TRANSACTION_ABORTABLE)
    story.commit()
    expect([added.response, again.response]).toEqual([0, 0])
    expect(story.describe()).toMatchObject({
      transactionState: 'Ongoing',
      topics: [
        { topic: 'a', partitions: [0] },
        { topic: 'b', partitions: [2] }
      ],
      transactionStartTimeMs: 1_700_000_000_000
    })
    const before = story.log.length
    expect(story.add(producer, { b: [2] }).response).toBe(ErrorCode.NONE)
    expect(story.log.length).toBe(before)
  })

  test('is rejected if the request comes from a different producer', () => {
    const story = new TransactionStory()
    const { producerId, producerEpoch } = story.producer()
    const { add } = { add: (claim: object) => story.add({ producerId, producerEpoch, ...claim }, { a: [0] }).response }
    expect(add({ producerId: 99 })).toBe(ErrorCode.INVALID_PRODUCER_ID_MAPPING)
    expect(add({ producerEpoch: 7 })).toBe(ErrorCode.PRODUCER_FENCED)
    const nobody = new TransactionStory()
    expect(nobody.add({ producerId, producerEpoch }, { a: [0] }).response).toBe(ErrorCode.INVALID_PRODUCER_ID_MAPPING)
  })

  test('is not possible until the previous transaction has ended', () => {
    const story = new TransactionStory()
    const producer = story.producer()
    story.add(producer, { a: [0] })
    const next = story.end(producer, 'commit').response!
    expect(story.add(next, { a: [1] }).response).toBe(ErrorCode.CONCURRENT_TRANSACTIONS)
    expect(story.verify(next, 'a', 0)).toBe(ErrorCode.CONCURRENT_TRANSACTIONS)
    story.writeMarkers()
    expect(story.add(next, { a: [1] }).response).toBe(ErrorCode.NONE)
    expect(story.describe().topics).toEqual([{ topic: 'a', partitions: [1] }])
  })

  test('lets partition leaders verify that their partitions are in the transaction', () => {
    const story = new TransactionStory()
    const producer = story.producer()
    story.add(producer, { a: [0] })
    expect(story.verify(producer, 'a', 0)).toBe(ErrorCode.NONE)
    expect(story.verify(producer, 'a', 1)).toBe(ErrorCode.TRANSACTION_ABORTABLE)
    expect(story.verify({ ...producer, producerEpoch: 3 }, 'a', 0)).toBe(ErrorCode.PRODUCER_FENCED)
    expect(story.verify({ producerId: 99, producerEpoch: 0 }, 'a', 0)).toBe(ErrorCode.INVALID_PRODUCER_ID_MAPPING)
  })
})

describe('EndTxn with a new epoch per transaction (KIP-890)', () => {
  test('returns the next epoch, and the transaction completes once the markers are written', () => {
    const story = new TransactionStory()
    const producer = story.producer()
    story.add(producer, { a: [0] })
    story.holdAppends()
    const ended = story.end(producer, 'commit')
    expect(ended.response).toBeUndefined()
    expect(story.markers).toEqual([])
    story.commit()
    expect(ended.response).toEqual({ errorCode: 0, producerId: 1, producerEpoch: 1 })
    expect(story.state).toBe('PrepareCommit')
    expect(story.markers).toMatchObject([{ commit: true, producerEpoch: 1, transactionVersion: 2 }])
    story.writeMarkers()
    expect(story.state).toBe('CompleteCommit')
    expect(story.events.at(-1)).toMatchObject({ type: 'completed', commit: true })
  })

  test.each(['commit', 'abort'] as const)('gives a retried %s the same response as the original', (outcome) => {
    const story = new TransactionStory()
    const producer = story.producer()
    const other = outcome === 'commit' ? 'abort' : 'commit'
    story.add(producer, { a: [0] })
    const first = story.end(producer, outcome).response!
    expect(story.end(producer, outcome).errorCode).toBe(ErrorCode.CONCURRENT_TRANSACTIONS)
    expect(story.end(producer, other).errorCode).toBe(ErrorCode.CONCURRENT_TRANSACTIONS)
    story.writeMarkers()
    expect(story.end(producer, outcome).response).toEqual(first)
    expect(story.end(producer, other).errorCode).toBe(ErrorCode.INVALID_TXN_STATE)
    expect(story.end({ ...producer, producerEpoch: 7 }, outcome).errorCode).toBe(ErrorCode.PRODUCER_FENCED)
    expect(story.end({ ...producer, producerId: 99 }, outcome).errorCode).toBe(ErrorCode.INVALID_PRODUCER_ID_MAPPING)
  })

  test('the next transaction is not fenced, but has to wait for the previous one to finish', () => {
    const story = new TransactionStory()
    const producer = story.producer()
    story.add(producer, { a: [0] })
    const next = story.end(producer, 'commit').response!
    expect(story.end(next, 'abort').errorCode).toBe(ErrorCode.CONCURRENT_TRANSACTIONS)
    story.writeMarkers()
    expect(story.end(next, 'abort').response).toMatchObject({ errorCode: 0, producerEpoch: next.producerEpoch + 1 })
  })

  test('fences a zombie that uses the previous epoch, if the current producer does not bump epochs', () => {
    const story = new TransactionStory()
    const zombie = story.producer()
    const producer = story.producer()
    story.add(producer, { a: [0] }, V0)
    story.end(producer, 'commit', V0)
    story.writeMarkers()
    // Apache Kafka treats this as a retry and gives both producers the same epoch.
    expect(story.end(zombie, 'commit').errorCode).toBe(ErrorCode.PRODUCER_FENCED)
  })

  test.each(['Empty', 'CompleteCommit', 'CompleteAbort'])(
    'allows an abort but not a commit in the %s state',
    (state) => {
      const story = new TransactionStory()
      let producer = story.producer()
      if (state !== 'Empty') {
        story.add(producer, { a: [0] })
        producer = story.end(producer, state === 'CompleteCommit' ? 'commit' : 'abort').response!
        story.writeMarkers()
      }
      expect(story.state).toBe(state)
      expect(story.end(producer, 'commit').errorCode).toBe(ErrorCode.INVALID_TXN_STATE)
      const { producerEpoch } = producer
      expect(story.end(producer, 'abort').response).toMatchObject({ errorCode: 0, producerEpoch: producerEpoch + 1 })
      // The transaction has no partitions, so there is nothing to wait for.
      expect(story.state).toBe('CompleteAbort')
      expect(story.markers).toEqual([])
    }
  )

  test('switches to a new producer id when the epochs are exhausted', () => {
    const { story, last: producer } = storyAtLastEpoch()
    const { producerId } = producer
    story.add(producer, { a: [0] })
    const next = story.end(producer, 'commit').response!
    expect(next.producerId).not.toBe(producerId)
    expect(next.producerEpoch).toBe(0)
    expect(story.markers).toMatchObject([{ producerId, producerEpoch: EPOCH_MAX }])
    expect(story.end(producer, 'commit').errorCode).toBe(ErrorCode.CONCURRENT_TRANSACTIONS)
    const successor = story.failover()
    for (const either of [story, successor]) {
      either.writeMarkers()
      expect(either.describe()).toMatchObject({ ...next, transactionState: 'CompleteCommit' })
      expect(either.end(producer, 'commit').response).toEqual(next)
    }
    expect(story.add(next, { a: [0] }).response).toBe(ErrorCode.NONE)
  })
})

describe('EndTxn with one epoch for all transactions', () => {
  test.each(['commit', 'abort'] as const)('can %s a transaction, and accepts a retry', (outcome) => {
    const story = new TransactionStory()
    const producer = story.producer()
    const other = outcome === 'commit' ? 'abort' : 'commit'
    story.add(producer, { a: [0] }, V0)
    expect(story.end(producer, outcome, V0).response).toEqual({ errorCode: 0, producerId: -1, producerEpoch: -1 })
    expect(story.markers).toMatchObject([{ producerEpoch: 0, transactionVersion: 0 }])
    expect(story.end(producer, outcome, V0).errorCode).toBe(ErrorCode.CONCURRENT_TRANSACTIONS)
    expect(story.end(producer, other, V0).errorCode).toBe(ErrorCode.CONCURRENT_TRANSACTIONS)
    story.writeMarkers()
    expect(story.end(producer, outcome, V0).errorCode).toBe(ErrorCode.NONE)
    expect(story.end(producer, other, V0).errorCode).toBe(ErrorCode.INVALID_TXN_STATE)
    expect(story.describe().producerEpoch).toBe(0)
  })

  test('is rejected if no transaction is open or if it comes from a different producer', () => {
    const story = new TransactionStory()
    const producer = story.producer()
    expect(story.end(producer, 'commit', V0).errorCode).toBe(ErrorCode.INVALID_TXN_STATE)
    expect(story.end(producer, 'abort', V0).errorCode).toBe(ErrorCode.INVALID_TXN_STATE)
    expect(story.end({ ...producer, producerEpoch: 1 }, 'abort', V0).errorCode).toBe(ErrorCode.PRODUCER_FENCED)
    expect(story.end({ ...producer, producerId: 9 }, 'abort', V0).errorCode).toBe(ErrorCode.INVALID_PRODUCER_ID_MAPPING)
    const nobody = new TransactionStory()
    expect(nobody.end(producer, 'abort', V0).errorCode).toBe(ErrorCode.INVALID_PRODUCER_ID_MAPPING)
  })
})

describe('an outcome that the log does not commit', () => {
  test('if the log rejects the record, the transaction remains ongoing', () => {
    const story = new TransactionStory()
    const producer = story.producer()
    story.add(producer, { a: [0] })
    story.holdAppends()
    const refused = story.end(producer, 'commit')
    story.refuse()
    expect(refused.errorCode).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE)
    story.commit()
    expect(story.state).toBe('Ongoing')
    expect(story.end(producer, 'abort').response).toMatchObject({ errorCode: 0, producerEpoch: 1 })
  })

  test('is written again if the result of the append is unknown, and is retried until the log confirms it', () => {
    const story = new TransactionStory()
    const producer = story.producer()
    story.add(producer, { a: [0] })
    story.holdAppends()
    const unsure = story.end(producer, 'commit')
    story.timeOut()
    expect(unsure.errorCode).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE)
    // The commit may still succeed, so the transaction can no longer be aborted.
    expect(story.end(producer, 'abort').errorCode).toBe(ErrorCode.CONCURRENT_TRANSACTIONS)
    expect(story.markers).toEqual([])
    story.advance(500)
    story.timeOut()
    story.advance(500)
    story.commit()
    expect(story.markers).toMatchObject([{ commit: true }])
    story.writeMarkers()
    expect(story.state).toBe('CompleteCommit')
    expect(story.end(producer, 'commit').response).toMatchObject({ errorCode: 0, producerEpoch: 1 })
  })

  test.each(['refuse', 'timeOut'] as const)(
    'the completion record is appended again if the first append fails (%s)',
    (failure) => {
      const story = new TransactionStory()
      const producer = story.producer()
      story.add(producer, { a: [0] })
      story.end(producer, 'commit')
      story.holdAppends()
      story.writeMarkers()
      story[failure]()
      expect(story.state).toBe('PrepareCommit')
      story.advance(500)
      story.commit()
      expect(story.state).toBe('CompleteCommit')
      expect(story.core.state.ending.size).toBe(0)
    }
  )
})
