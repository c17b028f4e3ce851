import { describe, expect, test } from '@jest/globals'
import { batchesOf, ErrorCode } from '@gregor/protocol'
import { Leader } from './support/leader.ts'

describe('acquiring', () => {
  test('members get different records, and a member may get more than maxRecords so that a batch is not split', async () => {
    const leader = new Leader()
    for (let batch = 0; batch < 4; batch++) leader.produce(10)
    expect(await leader.worker('a').take({ maxRecords: 5 })).toBe('0-9')
    expect(await leader.worker('b').take({ maxRecords: 11, batchSize: 5 })).toBe('10-19 20-29')
    expect(await leader.worker('c').take()).toBe('30-39')
    expect(await leader.worker('d').take()).toBe('')
  })

  test('an exact record limit can split a batch, and the response omits batches that contain no acquired records', async () => {
    const leader = new Leader()
    for (let batch = 0; batch < 3; batch++) leader.produce(10)
    const [a, b] = [leader.worker('a'), leader.worker('b')]
    expect(await a.take({ maxRecords: 3, isExact: true })).toBe('0-2')
    expect(await b.take({ maxRecords: 17, isExact: true })).toBe('3-19')
    await a.settle('release', '1')
    const [{ batches = [], acquired } = {}] = await a.answers()
    expect([...batchesOf(Buffer.concat(batches))].map(({ baseOffset }) => baseOffset)).toEqual([0, 20])
    expect(acquired?.map(({ firstOffset }) => firstOffset)).toEqual([1, 20])
  })

  test('only the first batch of a response may be larger than maxBytes', async () => {
    const leader = new Leader({ topics: { jobs: 2 } })
    for (const log of leader.logs.values())
      for (let batch = 0; batch < 2; batch++) leader.produce([{ value: 'x'.repeat(1000) }], { log })
    const worker = leader.worker()
    expect(await worker.take({ maxBytes: 10 })).toBe('0')
    expect(await worker.take({ maxBytes: 1500 })).toBe('0')
    expect(await worker.take({ maxBytes: 2500 })).toBe('1 1')
  })

  test('each fetch starts with a different partition', async () => {
    const leader = new Leader({ topics: { jobs: 3 } })
    for (const log of leader.logs.values()) leader.produce(100, { log })
    const worker = leader.worker()
    await worker.fetch({ maxRecords: 0 })
    const partitions = []
    for (let fetch = 0; fetch < 4; fetch++)
      partitions.push((await worker.answers({ maxRecords: 1, isExact: true }))[0]!.partition)
    expect(partitions).toEqual([0, 1, 2, 0])
  })

  test('a new record wakes the longest-waiting fetch, and any leftover records wake the next fetch', async () => {
    const leader = new Leader()
    const taken: Promise<string>[] = []
    for (const name of ['a', 'b', 'c']) {
      taken.push(leader.worker(name).take({ waitMs: 5000, maxRecords: 1, isExact: true }))
      await leader.pass()
    }
    leader.produce(2)
    await leader.pass()
    await leader.pass()
    expect(leader.log.reads).toBe(2)
    await leader.pass(5000)
    expect(await Promise.all(taken)).toEqual(['0', '1', ''])
  })

  test('a fetch that is waiting for minBytes does not block a fetch with a lower minBytes', async () => {
    const leader = new Leader()
    const patient = leader.worker('a').take({ waitMs: 5000, minBytes: 10_000 })
    await leader.pass()
    const eager = leader.worker('b').take({ waitMs: 5000 })
    await leader.pass()
    leader.produce(1)
    expect(await eager).toBe('0')
    leader.produce(1)
    await leader.pass()
    expect(leader.report(1).record.state).toBe('unread')
    await leader.pass(5000)
    expect(await patient).toBe('1')
  })

  test('share.partition.max.record.locks, group.share.partition.max.record.locks: the limit counts locked records, not completed ones', async () => {
    for (const options of [
      { configs: { 'share.partition.max.record.locks': 100 } },
      { settings: { 'group.share.partition.max.record.locks': 100 } }
    ]) {
      const leader = new Leader(options)
      leader.produce(1000)
      const worker = leader.worker()
      expect(await worker.take()).toBe('0-99')
      expect(await worker.take()).toBe('')
      expect(leader.report().stall).toBe('locks')
      // In Kafka, the slow record would block everything more than 100 offsets after it.
      await worker.settle('accept', '1-99')
      expect(await worker.take()).toBe('100-198')
      await worker.settle('accept', '100-198')
      expect(await worker.take()).toBe('199-297')
      expect(leader.states.of(leader.key)).toMatchObject({ startOffset: 0, deliveryCompleteCount: 198 })
    }
  })
})

describe('acknowledging', () => {
  test('the start offset advances past completed records, and the state below it is no longer written', async () => {
    const leader = new Leader()
    leader.produce(5)
    const worker = leader.worker()
    await worker.take()
    expect(await worker.acknowledge([{ firstOffset: 0, lastOffset: 4, acknowledgeTypes: [1, 1, 2, 3, 0] }])).toBe(
      'NONE'
    )
    expect(leader.states.writes.at(-1)).toMatchObject({
      startOffset: 2,
      deliveryCompleteCount: 2,
      stateBatches: [
        { firstOffset: 2, lastOffset: 2, deliveryState: 0, deliveryCount: 1 },
        { firstOffset: 3, lastOffset: 4, deliveryState: 4, deliveryCount: 1 }
      ]
    })
    expect(await worker.take()).toBe('2#2')
    await worker.settle('accept', '2')
    expect(leader.states.writes.at(-1)).toMatchObject({ startOffset: 5, deliveryCompleteCount: 0, stateBatches: [] })
    expect(leader.metric('kafka_server_sharegroupmetrics_recordacknowledgements_total Accept')).toBe(3)
  })

  test.each([
    ["another member's record", '4-5'],
    ['an already accepted record', '0 2'],
    ['a record that was never acquired', '2 10'],
    ['a duplicate offset', '2-3 3']
  ])('all acknowledgements for a partition fail if they include %s', async (_, offsets) => {
    const leader = new Leader()
    for (let batch = 0; batch < 3; batch++) leader.produce(5)
    const worker = leader.worker()
    await worker.take({ maxRecords: 5 })
    await leader.worker('b').take({ maxRecords: 5 })
    await worker.settle('accept', '0')
    expect(await worker.settle('accept', offsets)).toBe('INVALID_RECORD_STATE')
    expect(await worker.settle('accept', '1-4')).toBe('NONE')
  })

  test.each([
    ['the last offset before the first', [[3, 2, [1]]]],
    [
      'batches out of order',
      [
        [3, 3, [1]],
        [1, 1, [1]]
      ]
    ],
    ['no type', [[0, 0, []]]],
    ['two types for three offsets', [[0, 2, [1, 1]]]],
    ['an unknown type', [[0, 1, [1, 5]]]],
    ['renew without IsRenewAck', [[0, 0, [4]]]],
    ['a negative offset', [[-1, 0, [1]]]],
    ['an offset beyond 2^53', [[0, 2 ** 63, [1]]]]
  ] as [string, [number, number, number[]][]][])('%s is an invalid request', async (_, batches) => {
    const leader = new Leader()
    leader.produce(5)
    const worker = leader.worker()
    await worker.take()
    const sent = batches.map(([firstOffset, lastOffset, acknowledgeTypes]) => ({
      firstOffset,
      lastOffset,
      acknowledgeTypes
    }))
    expect(await worker.acknowledge(sent)).toBe('INVALID_REQUEST')
    expect(leader.report().counts.acquired).toBe(5)
  })

  test('a ShareFetch can reacquire the records that it releases, and it still fetches records even if one of its acknowledgements is invalid', async () => {
    const leader = new Leader()
    leader.produce(2)
    const worker = leader.worker()
    await worker.take()
    const releasing = (offset: number) => ({
      request: {
        partitions: [
          {
            ...leader.key,
            acknowledgementBatches: [{ firstOffset: offset, lastOffset: offset, acknowledgeTypes: [2] }]
          }
        ]
      }
    })
    expect(await worker.take(releasing(1))).toBe('1#2')
    leader.produce(1)
    expect(await worker.answers(releasing(7))).toMatchObject([
      { acknowledgeRefusal: { errorCode: ErrorCode.INVALID_RECORD_STATE }, acquired: [{ firstOffset: 2 }] }
    ])
  })

  test('kafka#22131: each of many members can send its next request immediately after a response', async () => {
    const leader = new Leader()
    const work = async (name: string): Promise<void> => {
      const worker = leader.worker(name)
      for (let job = 0; job < 20; job++)
        await worker.settle('accept', await worker.take({ waitMs: 1000, maxRecords: 1, isExact: true }))
    }
    const working = ['a', 'b', 'c', 'd', 'e'].map(work)
    await leader.pass()
    leader.produce(100)
    await Promise.all(working)
    expect(leader.states.of(leader.key).startOffset).toBe(100)
  })
})

describe('lock expiry', () => {
  test('share.record.lock.duration.ms, group.share.record.lock.duration.ms: a waiting member gets a record when its lock expires', async () => {
    for (const options of [
      { configs: { 'share.record.lock.duration.ms': 20_000 } },
      { settings: { 'group.share.record.lock.duration.ms': 20_000 } }
    ]) {
      const leader = new Leader(options)
      leader.produce(1)
      const slow = leader.worker('slow')
      expect(await slow.fetch()).toMatchObject({ value: { lockMs: 20_000 } })
      const waiting = leader.worker('b').take({ waitMs: 60_000 })
      await leader.pass(19_999)
      const { nowMs } = leader.time
      expect(leader.report().record).toMatchObject({
        state: 'acquired',
        holder: { memberId: 'slow' },
        sinceMs: nowMs - 19_999,
        untilMs: nowMs + 1
      })
      await leader.pass(1)
      expect(await waiting).toBe('0#2')
      expect(await slow.settle('accept', '0')).toBe('INVALID_RECORD_STATE')
      expect(leader.metric('kafka_server_sharepartitionmetrics_acquisitionlocktimeout_total workers jobs')).toBe(1)
    }
  })

  test('share.renew.acknowledge.enable: a renewal restarts the lock timer without writing any state', async () => {
    const leader = new Leader()
    leader.produce(2)
    const worker = leader.worker()
    await worker.take()
    await leader.pass(20_000)
    const writes = leader.states.writes.length
    expect(await worker.settle('renew', '1')).toBe('NONE')
    expect(leader.states.writes).toHaveLength(writes)
    await leader.pass(29_000)
    expect(await leader.worker('b').take()).toBe('0#2')
    leader.configure({ 'share.renew.acknowledge.enable': false })
    expect(await worker.settle('renew', '1')).toBe('INVALID_RECORD_STATE')
    await leader.pass(1000)
    expect(await worker.take()).toBe('1#2')
  })

  test('share.delivery.count.limit, group.share.delivery.count.limit: a record is not redelivered after reaching the limit', async () => {
    for (const options of [
      { configs: { 'share.delivery.count.limit': 3 } },
      { settings: { 'group.share.delivery.count.limit': 3 } }
    ]) {
      const leader = new Leader(options)
      leader.produce(1)
      const worker = leader.worker()
      await worker.settle('release', await worker.take())
      expect(await worker.take()).toBe('0#2')
      worker.disconnect()
      await leader.pass()
      expect(await worker.take()).toBe('0#3')
      await leader.pass(30_000)
      expect(await worker.take()).toBe('')
      expect(leader.states.of(leader.key).startOffset).toBe(1)
      expect(leader.metric('gregor_share_given_up_records_total workers jobs delivery-limit')).toBe(1)
      expect(leader.metric('gregor_share_last_deliveries_total workers jobs')).toBe(1)
    }
  })

  test('when the delivery count limit is lowered, it also applies to records that already exceed the new limit', async () => {
    const leader = new Leader()
    leader.produce(1)
    const worker = leader.worker()
    for (let delivery = 0; delivery < 2; delivery++) await worker.settle('release', await worker.take())
    leader.configure({ 'share.delivery.count.limit': 2 })
    leader.produce(1)
    expect(await worker.take()).toBe('1')
    expect(leader.report(0).record.state).toBe('done')
  })

  test('kafka#19430, kafka#20837: a record that crashes its worker does not make other records fail', async () => {
    const leader = new Leader({ configs: { 'share.delivery.count.limit': 7 } })
    leader.produce(16)
    const worker = leader.worker()
    const failed: string[] = []
    for (let taken = await worker.take(); taken !== ''; taken = await worker.take()) {
      const [first = 0, last = first] = taken.split('#')[0]!.split('-').map(Number)
      const hasPoison = first <= 5 && last >= 5
      if (hasPoison) failed.push(taken)
      await worker.settle(hasPoison ? 'release' : 'accept', taken)
    }
    expect(failed).toEqual(['0-15', '0-15#2', '0-15#3', '0-15#4', '0-7#5', '4-7#6', '5#7'])
    expect(leader.metric('kafka_server_sharegroupmetrics_recordacknowledgements_total Accept')).toBe(15)
  })

  test('a record is delivered alone on its last attempt, even if other partitions have records', async () => {
    const leader = new Leader({ configs: { 'share.delivery.count.limit': 3 }, topics: { jobs: 2 } })
    leader.produce(1)
    const worker = leader.worker()
    for (let delivery = 0; delivery < 2; delivery++) await worker.settle('release', await worker.take())
    for (const log of leader.logs.values()) leader.produce(5, { log })
    expect([await worker.take(), await worker.take()]).toEqual(['0#3', '0-4 1-5'])
  })
})

test('a long lock survives a leader change if its holder renews it within 15 s', async () => {
  const hourMs = 3_600_000
  const leader = new Leader({ configs: { 'share.record.lock.duration.ms': 12 * hourMs } })
  leader.produce(3)
  const [holder, other] = [leader.worker('holder'), leader.worker('other')]
  expect(await holder.take()).toBe('0-2')
  leader.log.changeLeader()
  expect(await other.take()).toBe('')
  expect(await holder.settle('renew', '1')).toBe('NONE')
  await leader.pass(15_000)
  expect(await other.take()).toBe('0#2 2#2')
  await other.settle('accept', '0 2')
  await leader.pass(11 * hourMs)
  expect(await other.take()).toBe('')
  await leader.pass(hourMs)
  expect(await other.take()).toBe('1#2')
})

test('the default broker limits allow 100 delivery attempts for a record, even if the leader changes', async () => {
  const leader = new Leader({ configs: { 'share.delivery.count.limit': 100 } })
  leader.produce(1)
  const worker = leader.worker()
  let last = ''
  for (let taken = await worker.take(); taken !== ''; taken = await worker.take()) {
    await worker.settle('release', (last = taken))
    if (taken === '0#50') leader.log.changeLeader()
  }
  expect(last).toBe('0#100')
})
