import { pause } from '@gregor/base'
import { describe, expect, test } from '@jest/globals'
import { ManualTime } from '../../../../../../test/support/manual-time.ts'
import { BatchQueue, QUEUED_BYTES_MAX } from '../../../src/runtime/source/batch-queue.ts'
import { OpenReads } from '../../../src/runtime/source/read-marks.ts'
import { writeTransactions } from '../../../src/runtime/source/write-transactions.ts'

const settle = () => new Promise((resolve) => setImmediate(resolve))

const batchAt = (position: bigint, bytes = 1) => ({
  records: [{ topic: 'orders', partition: 0, key: null, value: null, timestamp: 0, bytes }],
  offsets: [{ partition: { file: 'a' }, offset: { position } }]
})

function start(flush = async () => {}, topicEnd = 0) {
  const time = new ManualTime()
  const queue = new BatchQueue((delayMs, until) => pause(time, delayMs, until))
  const events: string[] = []
  const done = writeTransactions(queue, {
    producer: {
      beginTransaction: () => {},
      append: (topic, _, { value }) => events.push(topic === 'state' ? String(value) : topic),
      ready: async () => {},
      flush,
      commitTransaction: async () => void events.push('commit'),
      abortTransaction: async () => void events.push('abort')
    },
    clock: time,
    stateTopic: 'state',
    usedTopics: new Set(['orders']),
    reads: new OpenReads(new Map(), () => Promise.resolve({ topicId: 'id', starts: [topicEnd] })),
    staleKeys: { mark: () => {}, note: () => undefined, takeState: () => [] },
    onCommitted: () => events.push('notify')
  })
  const advance = async (ms: number): Promise<void> => {
    await settle()
    time.advance(ms)
    await settle()
  }
  return { queue, events, done, advance }
}

describe('writeTransactions', () => {
  test('commits the last position with the records as soon as the source is quiet', async () => {
    const { queue, events, advance } = start()
    await queue.put(batchAt(1n))
    await queue.put(batchAt(9_007_199_254_740_993n))
    await advance(5)
    expect(events).toEqual(['orders', 'orders', '{"position":9007199254740993}', 'commit', 'notify'])
  })

  test('commits every 100 ms under load, and commits the rest when the queue closes', async () => {
    const { queue, events, done, advance } = start()
    for (let step = 0n; step < 60; step++) {
      await queue.put(batchAt(step))
      await advance(4)
    }
    queue.close()
    await done
    expect(events.filter((event) => event.startsWith('{'))).toEqual([25, 51, 59].map((at) => `{"position":${at}}`))
  })

  test.each([
    [0, 1],
    [5, 2]
  ])('repeats a row to end a read only if the topic had records (%i before)', async (topicEnd, written) => {
    const { queue, events, advance } = start(undefined, topicEnd)
    const batch = batchAt(1n)
    const marks = [{ isFirst: true }, { isLast: true, isFiller: true }]
    await queue.put({
      ...batch,
      records: marks.map((mark) => ({ ...batch.records[0]!, read: { source: 'orders', mark } }))
    })
    await advance(5)
    expect(events.filter((event) => event === 'orders')).toHaveLength(written)
  })

  test('aborts after a failed write, and leaves the source suspended without notifying it', async () => {
    const { queue, events, done, advance } = start(() => Promise.reject(new Error('fenced')))
    const outcome = done.catch((error: Error) => error.message)
    await queue.put(batchAt(1n))
    await advance(5)
    expect([await outcome, events.at(-1)]).toEqual(['fenced', 'abort'])
    expect(await Promise.race([queue.put(batchAt(2n, QUEUED_BYTES_MAX)), settle().then(() => 'suspended')])).toBe(
      'suspended'
    )
  })
})
