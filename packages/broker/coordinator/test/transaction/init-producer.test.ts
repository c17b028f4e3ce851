import { describe, expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import { EPOCH_MAX } from '../../src/transaction/metadata.ts'
import { transactionRecordCodec } from '../../src/transaction/record-codec.ts'
import { MINUTE_MS, storyAtLastEpoch, TransactionStory } from '../support/transaction-story.ts'

describe('InitProducerId', () => {
  test('returns epoch 0 for a new transactional id, and bumps the epoch for the next instance', () => {
    const story = new TransactionStory()
    expect(story.init().response).toEqual({ errorCode: 0, producerId: 1, producerEpoch: 0 })
    expect(story.init().response).toEqual({ errorCode: 0, producerId: 1, producerEpoch: 1 })
    expect(story.producerIdsTaken).toBe(1)
    expect(story.describe()).toMatchObject({
      transactionState: 'Empty',
      producerEpoch: 1,
      transactionTimeoutMs: MINUTE_MS,
      transactionStartTimeMs: -1
    })
  })

  test('waits for its record to commit, and has no effect if the log rejects the record', () => {
    const story = new TransactionStory()
    story.holdAppends()
    const refused = story.init()
    expect(refused.response).toBeUndefined()
    expect(story.state).toBe(`error ${ErrorCode.TRANSACTIONAL_ID_NOT_FOUND}`)
    story.refuse()
    expect(refused.errorCode).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE)
    story.commit()
    expect(story.init().response).toMatchObject({ errorCode: 0, producerEpoch: 0 })
  })

  test('if two instances initialize concurrently, the later one gets the transactional id', () => {
    const story = new TransactionStory()
    story.producer()
    story.holdAppends()
    const [first, second] = [story.init(), story.init()]
    story.commit()
    expect([first.response?.producerEpoch, second.response?.producerEpoch]).toEqual([1, 2])
    expect(story.add(first.response!, { a: [0] }).response).toBe(ErrorCode.PRODUCER_FENCED)
    expect(story.add(second.response!, { a: [0] }).response).toBe(ErrorCode.NONE)
  })

  test('bumps the epoch only once, even if the request is retried', () => {
    const story = new TransactionStory()
    const { producerId } = story.producer()
    const expected = { producerId, producerEpoch: 0 }
    expect(story.init({ expected }).response).toEqual({ errorCode: 0, producerId, producerEpoch: 1 })
    // The response was lost, so the producer retries.
    expect(story.init({ expected }).response).toEqual({ errorCode: 0, producerId, producerEpoch: 1 })
    // Another producer has taken over the transactional id.
    story.init()
    expect(story.init({ expected }).errorCode).toBe(ErrorCode.PRODUCER_FENCED)
    expect(story.init({ expected: { producerId: 77, producerEpoch: 0 } }).errorCode).toBe(ErrorCode.PRODUCER_FENCED)
  })

  test('returns a new producer id if the given one is unknown', () => {
    const story = new TransactionStory()
    const expected = { producerId: 77, producerEpoch: 5 }
    expect(story.init({ expected }).response).toEqual({ errorCode: 0, producerId: 1, producerEpoch: 0 })
  })

  test('assigns a new producer id when the epochs of the old one are exhausted', () => {
    const { story, last } = storyAtLastEpoch()
    const { producerId } = last
    const { producerId: next } = story.init().response!
    expect(next).not.toBe(producerId)
    expect(story.describe()).toMatchObject({ producerId: next, producerEpoch: 0 })
  })

  test('accepts a retry from a producer that has exhausted its epochs', () => {
    const { story, last } = storyAtLastEpoch()
    const { producerId } = last
    const expected = { producerId, producerEpoch: EPOCH_MAX - 1 }
    const first = story.init({ expected }).response!
    expect(first).toMatchObject({ errorCode: 0, producerEpoch: 0 })
    expect(story.init({ expected }).response).toEqual(first)
  })

  test("aborts the previous instance's transaction, and succeeds once the abort is complete", () => {
    const story = new TransactionStory()
    const zombie = story.producer()
    story.add(zombie, { a: [0, 1] })
    expect(story.init().errorCode).toBe(ErrorCode.CONCURRENT_TRANSACTIONS)
    expect(story.state).toBe('PrepareAbort')
    expect(story.markers).toMatchObject([
      { commit: false, producerEpoch: 1, topics: [{ topic: 'a', partitions: [0, 1] }], coordinatorEpoch: 1 }
    ])
    expect(story.init().errorCode).toBe(ErrorCode.CONCURRENT_TRANSACTIONS)
    story.writeMarkers()
    expect(story.state).toBe('CompleteAbort')
    expect(story.init().response).toMatchObject({ errorCode: 0, producerEpoch: 2 })
    expect(story.add(zombie, { a: [0] }).response).toBe(ErrorCode.PRODUCER_FENCED)
    expect(story.end(zombie, 'commit').errorCode).toBe(ErrorCode.PRODUCER_FENCED)
  })

  test('fences the previous instance even if it has the maximum epoch', () => {
    const { story, last } = storyAtLastEpoch()
    const { producerId } = last
    story.add({ producerId, producerEpoch: EPOCH_MAX - 1 }, { a: [0] })
    expect(story.init().errorCode).toBe(ErrorCode.CONCURRENT_TRANSACTIONS)
    expect(story.markers).toMatchObject([{ producerEpoch: EPOCH_MAX }])
    story.writeMarkers()
    const { producerId: next, producerEpoch } = story.init().response!
    expect(next).not.toBe(producerId)
    expect(producerEpoch).toBe(1)
  })

  test('prevents a zombie that has exhausted its epochs from fencing the current producer', () => {
    const { story, last } = storyAtLastEpoch()
    const { producerId } = last
    const producer = story.producer()
    story.add(producer, { a: [0] })
    expect(story.init({ expected: { producerId, producerEpoch: EPOCH_MAX - 1 } }).errorCode).toBe(
      ErrorCode.PRODUCER_FENCED
    )
    expect(story.state).toBe('Ongoing')
  })

  test("stores its record in Kafka's format", () => {
    const story = new TransactionStory()
    story.add(story.producer(), { a: [3] })
    const { key, value } = transactionRecordCodec.encode(story.log.at(-1)!)
    expect(key.toString('hex')).toBe('0000000174')
    // Version 1: producer 1, epoch 0, 60 s, Ongoing, a[3], two timestamps, one tagged field: client version 2.
    expect(value!.toString('hex')).toBe(
      '0001' +
        '0000000000000001' +
        '0000' +
        '0000ea60' +
        '01' +
        '02' +
        '0261' +
        '02' +
        '00000003' +
        '00' +
        '0000018bcfe56800' +
        '0000018bcfe56800' +
        '01' +
        '02' +
        '02' +
        '0002'
    )
    expect(transactionRecordCodec.decode(key, value)).toEqual(story.log.at(-1))
    expect(transactionRecordCodec.decode(key, null)).toEqual({ transactionalId: 't', value: null })
    expect(transactionRecordCodec.decode(Buffer.from('000100', 'hex'), null)).toBeUndefined()
    const broken = Buffer.from(value!)
    broken[16] = 9
    expect(() => transactionRecordCodec.decode(key, broken)).toThrow('unknown transaction state 9')
  })
})
