import { describe, expect, test } from '@jest/globals'
import { BATCH, BatchBuilder, CompressionCodec, ErrorCode, recordsOf } from '@gregor/protocol'
import { InitProducerIdApi } from '@gregor/protocol/messages/init-producer-id'
import { PartitionWriter } from '../../src/producer/writer.ts'
import type { Session } from '../../../admin/src/session.ts'

/** A cluster of one broker, which answers requests for producer ids with these codes in turn. */
function sessionWith(codes: number[]): { readonly session: Session; readonly pauses: number[] } {
  let nowMs = 0
  const pauses: number[] = []
  const partitions = [{ partitionIndex: 0, leaderId: 1, errorCode: ErrorCode.NONE }]
  const written = { responses: [{ partitionResponses: [{ errorCode: ErrorCode.NONE, baseOffset: 7 }] }] }
  const connection = {
    request: (api: unknown) =>
      Promise.resolve(
        api === InitProducerIdApi ? { errorCode: codes.shift(), producerId: 5, producerEpoch: 0 } : written
      )
  }
  const session = {
    clock: { monotonicMs: () => nowMs, wallMs: () => nowMs },
    pause: (ms: number) => {
      nowMs += ms
      pauses.push(ms)
      return Promise.resolve()
    },
    cluster: {
      any: () => Promise.resolve(connection),
      broker: () => Promise.resolve(connection),
      metadata: () => Promise.resolve({ topics: [{ name: 't', partitions }] })
    }
  }
  return { session: session as unknown as Session, pauses }
}

const write = (session: Session) => {
  const writer = new PartitionWriter(session, 't', { acks: -1, compression: CompressionCodec.NONE })
  return writer.write(0, batchOf('v'))
}

function batchOf(...values: readonly string[]): BatchBuilder {
  const batch = new BatchBuilder()
  for (const value of values) batch.add({ key: null, value: Buffer.from(value), timestamp: 0 })
  return batch
}

test('a broker that has no producer ids yet is asked again', async () => {
  const { session, pauses } = sessionWith([ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, ErrorCode.NONE])
  expect(await write(session)).toBe(7)
  expect(pauses).toHaveLength(1)
})

test('but not for ever, and not when the refusal is final', async () => {
  const never = sessionWith(Array.from({ length: 1000 }, () => ErrorCode.COORDINATOR_LOAD_IN_PROGRESS))
  await expect(write(never.session)).rejects.toThrow('cannot get a producer id: The coordinator is loading its state')
  const denied = sessionWith([ErrorCode.CLUSTER_AUTHORIZATION_FAILED])
  await expect(write(denied.session)).rejects.toThrow('CLUSTER_AUTHORIZATION_FAILED')
  expect(denied.pauses).toHaveLength(0)
})

test('a batch that the topic does not take goes in parts, in order, each with the sequence that follows', async () => {
  const { session } = sessionWith([ErrorCode.NONE])
  const sent: string[] = []
  const partitionResponses = (records: Buffer) => {
    const values = [...recordsOf(records, { decompressedBytesMax: 1000 })].map(({ value }) => value!.toString())
    if (values.length > 2) return [{ errorCode: ErrorCode.MESSAGE_TOO_LARGE, errorMessage: null, baseOffset: -1 }]
    sent.push(`${records.readInt32BE(BATCH.BASE_SEQUENCE)}: ${values.join(' ')}`)
    return [{ errorCode: ErrorCode.NONE, errorMessage: null, baseOffset: 7 + sent.length }]
  }
  const request = (_: unknown, { topicData }: { topicData: { partitionData: { records: Buffer }[] }[] }) =>
    Promise.resolve({
      responses: [{ partitionResponses: partitionResponses(topicData[0]!.partitionData[0]!.records) }]
    })
  Object.assign(session.cluster, { broker: () => Promise.resolve({ request }) })
  const writer = new PartitionWriter(session, 't', { acks: -1, compression: CompressionCodec.NONE })
  expect(await writer.write(0, batchOf('a', 'b', 'c', 'd', 'e'))).toBe(8)
  expect(sent).toEqual(['0: a b', '2: c', '3: d e'])
})

describe('several batches of a partition under way', () => {
  /** A log that takes the batches of a producer in their order only, once it knows the producer; it fails as often as told. */
  function logOf(session: Session, failures: number[]) {
    const log: string[] = []
    const attempts: number[] = []
    let next = 0
    const request = async (_: unknown, { topicData }: { topicData: { partitionData: { records: Buffer }[] }[] }) => {
      const { records } = topicData[0]!.partitionData[0]!
      const sequence = records.readInt32BE(BATCH.BASE_SEQUENCE)
      attempts.push(sequence)
      const answer = (errorCode: number) => ({
        responses: [{ partitionResponses: [{ errorCode, errorMessage: null, baseOffset: sequence }] }]
      })
      if (failures[0] === sequence) {
        failures.shift()
        return answer(ErrorCode.NOT_ENOUGH_REPLICAS)
      }
      if (log.length > 0 && sequence !== next) return answer(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER)
      for (const { value } of recordsOf(records, { decompressedBytesMax: 1000 })) log.push(value!.toString())
      next = log.length
      return answer(ErrorCode.NONE)
    }
    Object.assign(session.cluster, { broker: () => Promise.resolve({ request }) })
    return { log, attempts }
  }

  const batches = [batchOf('a', 'b'), batchOf('c'), batchOf('d', 'e'), batchOf('f')]

  test.each([[[]], [[0]], [[0, 2, 2]], [[3, 5]]])(
    'keep their order when these sequences fail: %j',
    async (failures) => {
      const { session } = sessionWith([ErrorCode.NONE])
      const { log, attempts } = logOf(session, [...failures])
      const writer = new PartitionWriter(session, 't', { acks: -1, compression: CompressionCodec.NONE })
      // The first one introduces the producer to the log.
      const offsets = [await writer.write(0, batches[0]!)]
      offsets.push(...(await Promise.all(batches.slice(1).map((batch) => writer.write(0, batch)))))
      expect(offsets).toEqual([0, 2, 3, 5])
      expect(log).toEqual(['a', 'b', 'c', 'd', 'e', 'f'])
      expect(attempts.length).toBeGreaterThanOrEqual(batches.length + failures.length)
    }
  )

  test('all fail with the first one that the topic refuses', async () => {
    const { session } = sessionWith([ErrorCode.NONE])
    const { log } = logOf(session, [])
    const writer = new PartitionWriter(session, 't', { acks: -1, compression: CompressionCodec.NONE })
    await writer.write(0, batches[0]!)
    const refused = { errorCode: ErrorCode.INVALID_RECORD, errorMessage: null, baseOffset: -1 }
    Object.assign(session.cluster, {
      broker: () => Promise.resolve({ request: async () => ({ responses: [{ partitionResponses: [refused] }] }) })
    })
    const writing = batches.slice(1).map((batch) => writer.write(0, batch))
    const outcomes = await Promise.allSettled(writing)
    expect(outcomes.map(({ status }) => status)).toEqual(['rejected', 'rejected', 'rejected'])
    expect(log).toEqual(['a', 'b'])
  })
})
