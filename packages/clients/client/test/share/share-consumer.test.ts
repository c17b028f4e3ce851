import { expect, test } from '@jest/globals'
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

test('polls again immediately after reaching offsets that compaction has removed', async () => {
  const time = new ManualTime()
  const topics = [{ topicId: 'id', name: 'jobs', partitions: [{ partitionIndex: 0, leaderId: 1, errorCode: 0 }] }]
  const session = {
    cluster: { metadata: async () => ({ topics }), separate: async () => leaderWith(50) },
    clock: time,
    pause: async (delayMs: number) => time.advance(delayMs),
    newId: () => 'member',
    stopping: new AbortController().signal
  } as unknown as ConsumerSession
  const consumer = new ShareConsumer(session, { group: 'jobs', topics: ['jobs'], everyPartition: true })
  expect(await consumer.take({ recordsMax: 1, waitMs: 0 })).toMatchObject([{ offset: 50 }])
})
