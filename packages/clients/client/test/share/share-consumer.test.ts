import { expect, jest, test } from '@jest/globals'
import { buildRecordBatch } from '@gregor/protocol'
import { ShareFetchApi } from '@gregor/protocol/messages/share-fetch'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import type { ConsumerSession } from '../../src/share/deliveries.ts'
import { ShareConsumer } from '../../src/share/share-consumer.ts'

/** A leader that acquires one offset per fetch. The first `gaps` offsets have no record. */
function leaderWith(gaps: number) {
  const records = buildRecordBatch({ records: [{ timestamp: 0, key: null, value: Buffer.from('job') }] })
  records.writeBigInt64BE(BigInt(gaps))
  let offset = 0
  const acquire = () => {
    const acquiredRecords = [{ firstOffset: offset, lastOffset: offset++, deliveryCount: 1 }]
    return [{ topicId: 'id', partitions: [{ partitionIndex: 0, errorCode: 0, records, acquiredRecords }] }]
  }
  return {
    open: true,
    request: async (api: unknown) => ({
      errorCode: 0,
      acquisitionLockTimeoutMs: 30_000,
      responses: api === ShareFetchApi ? acquire() : []
    })
  }
}

function consumerOf(leader: object) {
  const time = new ManualTime()
  const partition = { partitionIndex: 0, leaderId: 1, errorCode: 0 }
  const metadata = jest.fn(async () => ({ topics: [{ topicId: 'id', name: 'jobs', partitions: [partition] }] }))
  const session = {
    cluster: { metadata, separate: async () => leader },
    clock: time,
    pause: async (delayMs: number) => time.advance(delayMs),
    newId: () => 'member',
    stopping: new AbortController().signal
  } as unknown as ConsumerSession
  const options = { everyPartition: true, newLeaderWaitMs: () => 10_000, keepsEveryLock: () => true }
  return { consumer: new ShareConsumer(session, { group: 'jobs', topics: ['jobs'], ...options }), partition, metadata }
}

test('polls again immediately after reaching offsets that compaction has removed', async () => {
  const { consumer } = consumerOf(leaderWith(50))
  expect(await consumer.take({ recordsMax: 1, waitMs: 0 })).toMatchObject([{ offset: 50 }])
})

test('looks up the new leader once for all the locks that move to it', async () => {
  const records = buildRecordBatch({
    records: Array.from({ length: 500 }, () => ({ timestamp: 0, key: null, value: null }))
  })
  const acquired = [{ firstOffset: 0, lastOffset: 499, deliveryCount: 1 }]
  const request = async () => {
    const partitions = [
      { partitionIndex: 0, errorCode: 0, acknowledgeErrorCode: 0, records, acquiredRecords: acquired.splice(0) }
    ]
    return { errorCode: 0, acquisitionLockTimeoutMs: 30_000, responses: [{ topicId: 'id', partitions }] }
  }
  const { consumer, partition, metadata } = consumerOf({ open: true, request })
  expect(await consumer.take({ recordsMax: 500, waitMs: 0 })).toHaveLength(500)
  partition.leaderId = 2
  metadata.mockClear()
  await consumer.maintainLocks()
  expect(consumer.locksHeld).toBe(500)
  // The first request detects the change.
  expect(metadata).toHaveBeenCalledTimes(2)
})
