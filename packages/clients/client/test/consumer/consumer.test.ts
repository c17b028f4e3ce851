import { setImmediate as nextTick } from 'node:timers/promises'
import { beforeAll, expect, test } from '@jest/globals'
import { ApiKey, buildRecordBatch, ErrorCode, prepareZstd } from '@gregor/protocol'
import type { FetchRequest } from '@gregor/protocol/messages/fetch'
import type { ListOffsetsRequest } from '@gregor/protocol/messages/list-offsets'
import { Cluster } from '../../src/cluster.ts'
import type { Connection } from '../../src/connection.ts'
import { Consumer } from '../../src/consumer/consumer.ts'
import type { ClientContext } from '../../src/context.ts'
import { logPlace } from '../../src/offsets.ts'

beforeAll(() => prepareZstd())

const log = { start: 5, end: 8 }

/**
 * Reads partition t-0 from `offset` to `end`. The fake clock advances only in `pause`, and only if the pause is not
 * aborted.
 */
function read(offset: number, { end = log.end, leaderAtMs = 0 } = {}) {
  const state = { nowMs: 0, remarks: [] as string[] }
  const brokers = [{ nodeId: 1, host: 'broker', port: 1 }]
  const request = async ({ key }: { key: number }, message: FetchRequest & ListOffsetsRequest) => {
    const partition = { partitionIndex: 0, errorCode: ErrorCode.NONE, leaderId: state.nowMs < leaderAtMs ? -1 : 1 }
    if (key === ApiKey.Metadata) return { brokers, topics: [{ name: 't', partitions: [partition] }] }
    const { fetchOffset, timestamp } = message.topics[0]!.partitions[0]! as { fetchOffset: number; timestamp?: number }
    if (key === ApiKey.ListOffsets) {
      const found = timestamp === logPlace.earliest ? log.start : log.end
      return { topics: [{ name: 't', partitions: [{ ...partition, offset: found }] }] }
    }
    const result =
      fetchOffset < log.start || fetchOffset > log.end
        ? { errorCode: ErrorCode.OFFSET_OUT_OF_RANGE }
        : {
            records: buildRecordBatch({ baseOffset: fetchOffset, records: [{ key: null, value: null, timestamp: 0 }] })
          }
    return { responses: [{ topic: 't', partitions: [{ ...partition, ...result }] }] }
  }
  const dial = async () => ({ open: true, request, close() {} }) as unknown as Connection
  const context: ClientContext = {
    cluster: new Cluster({ bootstrap: brokers, dial }),
    clock: { wallMs: () => state.nowMs, monotonicMs: () => state.nowMs },
    async pause(delayMs, until) {
      await nextTick()
      if (until?.aborted !== true) state.nowMs += delayMs
    },
    newId: () => 'id',
    stopping: new AbortController().signal,
    remark: (line) => state.remarks.push(line)
  }
  const offsets = async () => {
    const all: number[] = []
    const consumer = new Consumer(context, { endOf: () => end, prefetch: true })
    for await (const { records } of consumer.readToEnd([{ topic: 't', partition: 0, offset }]))
      all.push(...Array.from(records, (record) => record.offset))
    return all
  }
  return { state, offsets: offsets() }
}

test('skips deleted records, and reports the gap', async () => {
  const { state, offsets } = read(2)
  expect(await offsets).toEqual([5, 6, 7])
  expect(state.remarks).toEqual(['t-0: offset 2 was deleted; continuing at 5, the first available offset'])
})

test('fails if the position is beyond the end of the log', async () => {
  await expect(read(9, { end: Infinity }).offsets).rejects.toMatchObject({ code: ErrorCode.OFFSET_OUT_OF_RANGE })
})

test('waits for a leader, as long as one is elected within the retry timeout', async () => {
  expect(await read(5, { leaderAtMs: 29_000 }).offsets).toEqual([5, 6, 7])
})

test('fails if a partition has no leader for 30 seconds', async () => {
  const { state, offsets } = read(5, { leaderAtMs: Infinity })
  await expect(offsets).rejects.toThrow('t-0 has no leader')
  expect(state.nowMs).toBe(30_000)
})
