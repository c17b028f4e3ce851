import { setImmediate as nextTurn } from 'node:timers/promises'
import { beforeAll, expect, test } from '@jest/globals'
import { pause } from '@gregor/base'
import { type ClientContext, Cluster, type Connection, logPlace } from '@gregor/client'
import { ApiKey, buildRecordBatch, ErrorCode, prepareZstd } from '@gregor/protocol'
import type { FetchRequest } from '@gregor/protocol/messages/fetch'
import type { ListOffsetsRequest } from '@gregor/protocol/messages/list-offsets'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import type { PlanInput } from '../../src/continuous/plan/plan.ts'
import type { InputPartition } from '../../src/continuous/run/input-partition.ts'
import { InputReader } from '../../src/continuous/run/input-reader.ts'

beforeAll(() => prepareZstd())

const value = Buffer.alloc(1 << 20)
const brokers = [1, 2].map((nodeId) => ({ nodeId, host: 'broker', port: nodeId }))
const logOf = (end: number, leaderId = 1) => ({ start: 0, end, leaderId, errorCode: ErrorCode.NONE as number })

/** Reads the topic t. A fetch returns one record of 1 MiB from each partition, or waits if there is none. */
async function read(logs: ReturnType<typeof logOf>[], inputCount = 1) {
  const time = new ManualTime()
  const world = { topicId: 'first', fetches: 0, frozen: 0 }

  async function fetch(broker: number, { topics: [topic], maxWaitMs, isolationLevel }: FetchRequest) {
    world.fetches++
    expect(isolationLevel).toBe(1)
    const isIdle = topic!.partitions.every(({ partition, fetchOffset }) => fetchOffset === logs[partition]!.end)
    if (broker === world.frozen) await new Promise(() => {})
    if (isIdle && maxWaitMs > 0) await pause(time, maxWaitMs)
    const partitions = topic!.partitions.map(({ partition: partitionIndex, fetchOffset: baseOffset }) => {
      const { start, end, leaderId, errorCode } = logs[partitionIndex]!
      if (topic!.topicId !== world.topicId) return { partitionIndex, errorCode: ErrorCode.UNKNOWN_TOPIC_ID }
      if (leaderId !== broker) return { partitionIndex, errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER }
      if (baseOffset < start || baseOffset > end) return { partitionIndex, errorCode: ErrorCode.OFFSET_OUT_OF_RANGE }
      const hasRecord = baseOffset < end && errorCode === ErrorCode.NONE
      const records = hasRecord ? buildRecordBatch({ baseOffset, records: [{ key: null, value, timestamp: 0 }] }) : null
      return { partitionIndex, errorCode, highWatermark: end, records }
    })
    return { responses: [{ topicId: topic!.topicId, partitions }] }
  }

  async function answer(broker: number, key: number, request: FetchRequest & ListOffsetsRequest) {
    if (key === ApiKey.Fetch) return fetch(broker, request)
    const partitions = logs.map(({ leaderId }, partitionIndex) => ({ partitionIndex, leaderId, errorCode: 0 }))
    if (key === ApiKey.Metadata)
      return { brokers, topics: [{ name: 't', topicId: world.topicId, errorCode: 0, partitions }] }
    const found = (request as ListOffsetsRequest).topics[0]!.partitions.map(({ partitionIndex, timestamp }) => {
      const { start, end } = logs[partitionIndex]!
      return { partitionIndex, errorCode: 0, offset: timestamp === logPlace.earliest ? start : end }
    })
    return { topics: [{ name: 't', partitions: found }] }
  }

  const dial = async ({ port }: { port: number }) => {
    const request = ({ key }: { key: number }, message: never) => answer(port, key, message)
    return { open: true, request, close() {} } as unknown as Connection
  }
  const context: ClientContext = {
    cluster: new Cluster({ bootstrap: brokers, dial }),
    clock: time,
    pause: (delayMs, until) => pause(time, delayMs, until),
    stopping: new AbortController().signal,
    newId: () => 'id',
    remark() {}
  }
  const inputs = Array.from({ length: inputCount }, () => ({ table: { topic: 't' } }) as PlanInput)
  const reader = new InputReader(context, { inputs, startOf: () => 'earliest', onPartition() {}, onChange() {} })
  const pass = async (durationMs: number): Promise<void> => {
    for (let leftMs = durationMs; leftMs > 0; leftMs -= 25) await nextTurn(time.advance(25))
  }
  const take = (partition: InputPartition): number[] => {
    const { slices, endOffset } = partition.peek(Infinity)
    partition.advanceTo(endOffset)
    reader.resume()
    return slices.flatMap(({ records }) => records.batches.map(({ baseOffset }) => baseOffset))
  }
  await reader.start()
  await pass(100)
  return { reader, time, world, pass, take, fetched: () => reader.partitions.map(({ fetchOffset }) => fetchOffset) }
}

test('a full buffer pauses only its partition, which continues at once when there is space', async () => {
  const logs = [logOf(20), logOf(0)]
  const { reader, pass, take, fetched } = await read(logs)
  logs[1]!.end = 3
  await pass(200)
  expect(fetched()).toEqual([8, 3])
  const offsets: number[] = []
  // The clock stands still, so the reader cannot be waiting for a timer.
  for (let round = 0; round < 3; round++) await nextTurn(offsets.push(...take(reader.partitions[0]!)))
  expect(offsets).toEqual(Array.from({ length: 20 }, (_, offset) => offset))
})

test('an idle partition beside a paused one is confirmed to be at its end, without a busy loop', async () => {
  const { reader, time, world, pass } = await read([logOf(20), logOf(0)])
  const before = world.fetches
  await pass(2000)
  expect(world.fetches - before).toBeLessThanOrEqual(20)
  expect(reader.partitions[0]!.endSeenAtMs).toBe(-Infinity)
  expect(reader.partitions[1]!.caughtUpAtMs).toBeGreaterThanOrEqual(time.nowMs - 200)
})

test('a frozen leader does not count as silence, and its successor is found', async () => {
  const logs = [logOf(0, 2), logOf(0)]
  const { reader, time, world, pass, fetched } = await read(logs)
  const frozenAtMs = time.nowMs
  world.frozen = 2
  await pass(5000)
  expect(reader.partitions.map(({ endSeenAtMs }) => endSeenAtMs > frozenAtMs)).toEqual([false, true])
  logs[0] = logOf(2)
  await pass(2000)
  expect(fetched()).toEqual([2, 0])
})

test.each([{ leaderId: -1 }, { errorCode: ErrorCode.KAFKA_STORAGE_ERROR }])(
  'waits for as long as %j',
  async (fault) => {
    const logs = [logOf(0)]
    const { reader, pass, fetched } = await read(logs)
    logs[0] = { ...logOf(1), ...fault }
    await pass(40_000)
    reader.check()
    logs[0] = logOf(1)
    await pass(2000)
    expect(fetched()).toEqual([1])
  }
)

test('two inputs read the same topic, including a new partition', async () => {
  const logs = [logOf(1)]
  const { pass, fetched } = await read(logs, 2)
  logs.push({ ...logOf(7, 2), start: 5 })
  await pass(1100)
  expect(fetched()).toEqual([1, 1, 7, 7])
})

test.each([
  ['first', { start: 5, end: 6 }, 'The offsets 2 to 4 of t-0 were deleted'],
  ['first', { end: 1 }, 't-0 was truncated at offset 1'],
  ['second', { end: 6 }, 'Topic t was deleted or recreated']
])('lost input stops the reader: the %s topic has %j', async (topicId, change, message) => {
  const logs = [logOf(2)]
  const { reader, world, pass, fetched } = await read(logs)
  world.topicId = topicId
  Object.assign(logs[0]!, change)
  await pass(1100)
  expect(() => reader.check()).toThrow(message)
  expect(fetched()).toEqual([2])
})
