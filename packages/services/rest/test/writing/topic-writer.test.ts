import { expect, test } from '@jest/globals'
import { KafkaError } from '@gregor/client'
import { ApiKey, ErrorCode, readBatchHeader, recordsOf } from '@gregor/protocol'
import type { ProduceRequest } from '@gregor/protocol/messages/produce'
import { writeRecords } from '../../src/writing/topic-writer.ts'
import { fakeRequest } from '../support/fake-request.ts'

const answer = (fields: object) => ({
  responses: [{ partitionResponses: [{ errorCode: ErrorCode.NONE, logAppendTimeMs: -1, recordErrors: [], ...fields }] }]
})

/**
 * Simulates a leader that deduplicates batches, accepts at most three records per batch, and rejects the value `bad`.
 */
function leader() {
  const state = { log: [] as string[], producers: 0, responsesToLose: 0, forgets: false }
  const known = new Map<string, number>()
  const { request } = fakeRequest([1], (apiKey, { topicData }: ProduceRequest) => {
    if (apiKey === ApiKey.InitProducerId)
      return { errorCode: ErrorCode.NONE, producerId: state.producers++, producerEpoch: 0 }
    const batch = topicData[0]!.partitionData[0]!.records!
    const { producerId, producerEpoch, baseSequence } = readBatchHeader(batch)
    const values = Array.from(recordsOf(batch, { decompressedBytesMax: 1000 }), ({ value }) => String(value))
    const recordErrors = [{ batchIndex: values.indexOf('bad'), batchIndexErrorMessage: 'it is bad' }]
    if (values.length > 3) return answer({ errorCode: ErrorCode.MESSAGE_TOO_LARGE })
    if (values.includes('bad')) return answer({ errorCode: ErrorCode.INVALID_RECORD, recordErrors })
    if (state.forgets && baseSequence > 0) return answer({ errorCode: ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER })
    const identity = `${producerId} ${producerEpoch} ${baseSequence}`
    if (!known.has(identity)) known.set(identity, state.log.push(...values) - values.length)
    if (state.responsesToLose-- > 0) throw new KafkaError('the connection has ended')
    return answer({ baseOffset: known.get(identity) })
  })
  const write = async (...values: string[]) => {
    const results = await writeRecords(
      request,
      't',
      values.map((value) => ({ key: null, value: Buffer.from(value) }))
    )
    return results.map((result) => ('error' in result ? result.error : result.offset))
  }
  return { state, write }
}

test('uses only as many producer ids as there are concurrent requests', async () => {
  const { state, write } = leader()
  for (let times = 0; times < 5; times++) await Promise.all([write('a'), write('bad'), write('b')])
  expect(state.log).toHaveLength(10)
  expect(state.producers).toBe(3)
})

test('does not duplicate a batch whose response was lost', async () => {
  const { state, write } = leader()
  state.responsesToLose = 3
  expect(await write('a', 'b')).toEqual([0, 1])
  expect(state.log).toEqual(['a', 'b'])
})

test('does not treat the next batch as a duplicate after a batch has timed out', async () => {
  const { state, write } = leader()
  state.responsesToLose = Infinity
  expect(await write('a')).toEqual([
    expect.objectContaining({ status: 503, code: 50003, headers: { 'retry-after': '1' } })
  ])
  state.responsesToLose = 0
  expect(await write('b')).toEqual([1])
})

test("bumps the epoch if the log has lost the producer's state", async () => {
  const { state, write } = leader()
  state.forgets = true
  expect([await write('a'), await write('b')]).toEqual([[0], [1]])
})

test('rejects only the invalid records and writes the others in order', async () => {
  const { state, write } = leader()
  const bad = expect.objectContaining({ status: 422, message: 'it is bad' })
  expect(await write('a', 'bad', 'bad', 'b', 'c', 'd', 'bad', 'e')).toEqual([0, bad, bad, 1, 2, 3, bad, 4])
  expect(state.log).toEqual(['a', 'b', 'c', 'd', 'e'])
})
