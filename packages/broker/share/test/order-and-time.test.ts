import { describe, expect, jest, test } from '@jest/globals'
import { PartitionIndex } from '@gregor/base'
import { BATCH_HEADER_BYTES, buildRecordBatch, CompressionCodec, prepareZstd } from '@gregor/protocol'
import { type Job, Leader } from './support/leader.ts'

const byKey = { 'share.ordering': 'key' }
const keyed = (keys: string): Job[] => keys.split('').map((key) => (key === '-' ? {} : { key }))
const later = (leader: Leader, ms: number, header = 'deliver-at'): Job => ({
  headers: { [header]: leader.time.nowMs + ms }
})

describe('ordering by key', () => {
  test.each([
    [byKey, [expect.stringContaining('New messages can overtake')]],
    [{}, []]
  ])('new partitions are reported if they break the order (%j)', async (configs, warnings) => {
    const leader = new Leader({ configs })
    await leader.worker().take()
    leader.addTopic('other', {})
    const first = leader.cluster.image.topicByName('jobs')!.partitions[0]!
    leader.cluster.replay([1, 2].map((index) => ({ ...first, type: 'partition', partition: PartitionIndex(index) })))
    expect(leader.logger.lines).toEqual(warnings)
  })

  test('share.ordering: only one record per key is in flight at a time, across all members', async () => {
    const leader = new Leader({ configs: byKey })
    leader.produce(keyed('aab--ba'))
    const [a, b] = [leader.worker('a'), leader.worker('b')]
    expect(await a.take()).toBe('0 2-4')
    expect(await b.take()).toBe('')
    expect(leader.report(6).record).toMatchObject({ state: 'blocked', byOffset: 0 })
    await a.settle('accept', '0')
    await a.settle('reject', '2')
    expect(await b.take()).toBe('1 5')
    await b.settle('release', '1')
    expect(await a.take()).toBe('1#2')
    await a.leave()
    await leader.pass()
    expect(await b.take()).toBe('1#3 3-4#2')
  })

  test('the next record with the same key is held back until the completion of the previous record has been saved', async () => {
    const leader = new Leader({ configs: byKey })
    leader.produce(keyed('aa'))
    const [a, b] = [leader.worker('a'), leader.worker('b')]
    await a.take()
    await b.take()
    leader.states.held = []
    const accepted = a.settle('accept', '0')
    expect(await b.take()).toBe('')
    leader.states.release()
    await accepted
    expect(await b.take()).toBe('1')
  })

  test('a record that is in backoff or scheduled blocks only its own key', async () => {
    const leader = new Leader({ configs: { ...byKey, 'share.release.backoff.mode': 'fixed' } })
    leader.produce([{ ...later(leader, 5000), key: 'a' }, ...keyed('abbc')])
    const worker = leader.worker()
    expect(await worker.take()).toBe('2 4')
    await worker.settle('release', '2')
    expect(await worker.take()).toBe('')
    await leader.pass(5000)
    expect(await worker.take()).toBe('0 2#2')
  })

  test('order is preserved when the leader changes and when records are deleted from the log', async () => {
    const leader = new Leader({ configs: byKey })
    leader.produce(keyed('ababab'))
    const worker = leader.worker()
    await worker.take()
    await worker.settle('accept', '1')
    leader.log.changeLeader()
    expect(await worker.take()).toBe('3')
    leader.log.startOffset = 3
    expect(await worker.take()).toBe('4')
  })

  /**
   * At the time of the leader change, worker `a` holds one record without a key. It also holds the first record for
   * each of two keys.
   */
  async function afterLeaderChange() {
    const leader = new Leader({ configs: byKey })
    leader.produce(keyed('ab-ab'))
    const [a, b] = [leader.worker('a'), leader.worker('b')]
    expect(await a.take()).toBe('0-2')
    leader.log.changeLeader()
    return { leader, a, b }
  }

  test('a new leader preserves existing locks, so the worker can still renew and accept its records', async () => {
    const { leader, a, b } = await afterLeaderChange()
    expect(await a.settle('renew', '0')).toBe('COORDINATOR_LOAD_IN_PROGRESS')
    await leader.pass()
    expect([await a.settle('renew', '0'), await a.settle('accept', '1')]).toEqual(['NONE', 'NONE'])
    expect(await b.take()).toBe('2 4')
    expect(await b.settle('accept', '0')).toBe('INVALID_RECORD_STATE')
    await b.settle('accept', '2 4')
    for (let renewals = 0; renewals < 5; renewals++) {
      await leader.pass(20_000)
      expect([await a.settle('renew', '0'), await b.take()]).toEqual(['NONE', ''])
    }
    await a.leave()
    await leader.pass()
    expect(await b.take()).toBe('0#2')
  })

  test('a lock from a previous leader that no member claims is held for one lock duration, even if the leader changes again', async () => {
    const { leader, b } = await afterLeaderChange()
    await b.settle('accept', await b.take())
    await leader.pass(20_000)
    leader.log.changeLeader()
    expect(await b.take()).toBe('')
    await leader.pass(29_999)
    expect(await b.take()).toBe('')
    await leader.pass(1)
    expect(await b.take()).toBe('0-1#2')
  })

  test('a record is not delivered if the leader changes before the delivery is saved, because deliveries are saved first', async () => {
    const leader = new Leader({ configs: byKey })
    const [a, b] = [leader.worker('a'), leader.worker('b')]
    await Promise.all([a.take(), b.take()])
    leader.states.held = []
    leader.produce(keyed('ab'))
    const got: string[] = []
    for (const worker of [a, b]) {
      void worker.take({ maxRecords: 1, isExact: true }).then((taken) => got.push(`${worker.memberId}:${taken}`))
      await leader.pass()
    }
    expect(got).toEqual([])
    leader.log.changeLeader()
    leader.states.release()
    await leader.pass()
    expect(got.toSorted()).toEqual(['a:0', 'b:'])
  })

  test('a keyed record stays locked when its connection drops, and its worker can still finish it', async () => {
    const leader = new Leader({ configs: byKey })
    leader.produce(keyed('ab-ab'))
    const [a, b] = [leader.worker('a'), leader.worker('b')]
    expect(await a.take()).toBe('0-2')
    a.disconnect()
    await leader.pass()
    expect(await b.take()).toBe('2#2')
    await b.settle('accept', '2')
    await a.take()
    expect(await a.settle('accept', '0')).toBe('NONE')
    await b.settle('accept', await b.take())
    await leader.pass(30_000)
    expect(await b.take()).toBe('1#2')
    const unanswered = (cause: string) =>
      leader.metric(`gregor_share_unanswered_deliveries_total workers jobs ${cause}`)
    expect([unanswered('disconnected'), unanswered('lock-expired')]).toEqual([1, 1])
    expect(leader.logger.lines).toHaveLength(2)
  })

  test('a keyed record is not delivered while its lock cannot be saved, and loses no attempt', async () => {
    const leader = new Leader({ configs: byKey })
    const worker = leader.worker()
    await worker.take()
    leader.produce(keyed('aa'))
    leader.states.isAway = true
    expect(await worker.take()).toBe('')
    leader.states.isAway = false
    await leader.pass(2000)
    expect(await worker.take()).toBe('0')
  })

  test("an HTTP worker's record stays locked when the broker that serves the worker stops", async () => {
    const leader = new Leader({ configs: byKey })
    leader.produce(keyed('a-a'))
    const [viaHttp, other] = [leader.worker('a'), leader.worker('b')]
    await viaHttp.take({ request: { holder: { memberId: 'a', clientId: 'http-via-broker-2', host: '::1' } } })
    await viaHttp.leave()
    await leader.pass()
    await other.settle('accept', await other.take())
    expect(leader.report().record).toMatchObject({ offset: 0, state: 'acquired' })
    await leader.pass(30_000)
    expect(await other.take()).toBe('0#2')
  })

  test('the records in an unreadable batch are delivered one at a time, after all earlier records and before any later ones', async () => {
    const leader = new Leader({ configs: byKey })
    leader.produce(keyed('a'))
    leader.log.append(
      buildRecordBatch({ records: [0, 1].map(() => ({ key: null, value: null, timestamp: 0 })) }).fill(
        0xff,
        BATCH_HEADER_BYTES
      )
    )
    leader.produce(keyed('b'))
    const worker = leader.worker()
    for (const offset of ['0', '1', '2', '3']) {
      expect([await worker.take(), await worker.take()]).toEqual([offset, ''])
      await worker.settle('reject', offset)
    }
  })
})

describe('backoff', () => {
  test.each([
    ['fixed', [2000, 2000, 2000, 2000]],
    ['linear', [2000, 4000, 6000, 8000]],
    ['exponential', [2000, 4000, 8000, 10_000]]
  ])(
    'share.release.backoff.mode, share.release.backoff.ms, share.release.backoff.max.ms: a released record is redelivered after a %s backoff',
    async (mode, backoffs) => {
      const configs = {
        'share.release.backoff.mode': mode,
        'share.release.backoff.ms': 2000,
        'share.release.backoff.max.ms': 10_000
      }
      const leader = new Leader({ configs })
      leader.produce(1)
      const worker = leader.worker()
      let taken = await worker.take()
      for (const [index, pauseMs] of backoffs.entries()) {
        // An expired lock is treated like a release.
        await (index === 1 ? leader.pass(30_000) : worker.settle('release', taken))
        expect(leader.metric('kafka_server_sharepartitionmetrics_redeliverydelayedrecordcount workers jobs')).toBe(1)
        await leader.pass(pauseMs * 0.8 - 1)
        expect(await worker.take()).toBe('')
        await leader.pass(Math.min(pauseMs * 1.2, 10_000) - pauseMs * 0.8 + 1)
        taken = await worker.take()
        expect(taken).toBe(`0#${index + 2}`)
      }
    }
  )

  test('records that fail together are redelivered at different times', async () => {
    const leader = new Leader({ configs: { 'share.release.backoff.mode': 'fixed' } })
    for (let batch = 0; batch < 20; batch++) leader.produce(1)
    const worker = leader.worker()
    await worker.settle('release', await worker.take())
    await leader.pass(1000)
    expect(leader.report().counts).toMatchObject({ available: 10, backoff: 10 })
  })
})

describe('deliver-at and expires-at', () => {
  test.each(Object.entries(CompressionCodec))(
    'a scheduled record wakes a fetch when it is due, and later records overtake it (%s)',
    async (_, compression) => {
      await prepareZstd()
      const leader = new Leader()
      leader.produce([later(leader, 5000), {}, later(leader, -1)], { compression })
      const worker = leader.worker()
      expect(await worker.take()).toBe('1-2')
      const waiting = worker.take({ waitMs: 10_000 })
      await leader.pass(4999)
      expect(leader.report()).toMatchObject({
        readyOffset: 3,
        record: { offset: 0, state: 'scheduled', untilMs: leader.time.nowMs + 1 }
      })
      await leader.pass(1)
      expect(await waiting).toBe('0')
    }
  )

  test.each(['2033-05-18T03:33:20Z', '2033-05-18T05:33:20.5+02:00', ' 2000000000000 ', '2000000000000.25'])(
    'deliver-at %j delays the record',
    async (text) => {
      const leader = new Leader()
      leader.produce([{ headers: { 'deliver-at': text } }])
      expect(await leader.worker().take()).toBe('')
      expect(leader.report().record.state).toBe('scheduled')
    }
  )

  test('a record is delayed even if its batch decompresses to 40 MB', async () => {
    const leader = new Leader()
    leader.produce([later(leader, 5000), { value: 'x'.repeat(40e6) }], { compression: CompressionCodec.LZ4 })
    expect(await leader.worker().take()).toBe('1')
  })

  test('share.time.headers.enable: a batch is tracked as a single range if the config is off or the header is absent', async () => {
    const leader = new Leader({ configs: { 'share.time.headers.enable': false } })
    leader.produce([later(leader, 5000), later(leader, -1, 'expires-at')])
    const worker = leader.worker()
    expect(await worker.take()).toBe('0-1')
    leader.configure({ 'share.time.headers.enable': true })
    leader.produce([{ headers: { other: 1 } }, {}])
    expect(await worker.take()).toBe('2-3')
    expect(leader.metric('kafka_server_sharepartitionmetrics_inflightbatchcount workers jobs')).toBe(2)
  })

  test('an expired record is neither delivered nor redelivered', async () => {
    const leader = new Leader()
    const expiring = (ms: number): Job => later(leader, ms, 'expires-at')
    leader.produce([
      expiring(0),
      expiring(1000),
      { headers: { ...later(leader, 9000).headers, ...expiring(1000).headers } }
    ])
    const worker = leader.worker()
    expect(await worker.take()).toBe('1')
    await worker.settle('release', '1')
    await leader.pass(1000)
    expect(await worker.take()).toBe('')
    expect(leader.report().startOffset).toBe(3)
    expect(leader.metric('gregor_share_given_up_records_total workers jobs expired')).toBe(3)
  })

  test('a dead letter does not inherit the expiry time of the original record', async () => {
    const leader = new Leader()
    leader.produce([{ headers: { 'expires-at': 1, '__dlq.errors.offset': 7 } }, { headers: { 'expires-at': 1 } }])
    expect(await leader.worker().take()).toBe('0')
  })

  test.each([
    ['scheduled', (leader: Leader): Job => later(leader, 9000)],
    ['expired', (leader: Leader): Job => later(leader, -1, 'expires-at')],
    ['blocked', (): Job => ({ key: 'busy' })]
  ])('a fetch finds an available record behind many %s records, even if its wait time is 0', async (_, job) => {
    const leader = new Leader({ configs: { 'share.ordering': 'key' } })
    leader.produce([{ key: 'busy' }])
    expect(await leader.worker('holder').take()).toBe('0')
    for (let batch = 0; batch < 10; batch++) leader.produce([{ ...job(leader), value: 'x'.repeat(70_000) }])
    leader.produce(1)
    expect(await leader.worker().take({ maxRecords: 1, isExact: true })).toBe('11')
  })

  test('a record is never delivered if it expires before it is due, even if the clock is set back', async () => {
    const leader = new Leader()
    leader.produce([{ headers: { ...later(leader, 9000).headers, ...later(leader, 1000, 'expires-at').headers } }])
    const worker = leader.worker()
    expect(await worker.take()).toBe('')
    await leader.pass(1000)
    jest.spyOn(leader.time, 'wallMs').mockReturnValue(leader.time.nowMs - 500)
    expect(await worker.take()).toBe('')
    expect(leader.report().startOffset).toBe(1)
  })

  test('100,000 scheduled records at the start of the log do not block later records, and are all delivered when due', async () => {
    const leader = new Leader({ configs: { 'share.partition.max.record.locks': 4000 } })
    for (let batch = 0; batch < 8; batch++)
      leader.produce(Array.from({ length: 12_500 }, (_, index) => later(leader, 1 + ((index * 7919) % 1000))))
    leader.produce(1)
    const worker = leader.worker()
    expect(await worker.take({ waitMs: 5000 })).toBe('100000')
    await worker.settle('accept', '100000')
    expect(leader.report().counts.scheduled).toBe(100_000)
    await leader.pass(1000)
    while (leader.report().startOffset < 100_001)
      await worker.settle('accept', await worker.take({ waitMs: 5000, maxRecords: 4000 }))
    expect(leader.metric('kafka_server_sharegroupmetrics_recordacknowledgements_total Accept')).toBe(100_001)
  })

  test.each([
    ['waiting-records', { settings: { 'group.share.partition.max.waiting.records': 150 } }],
    ['memory', { configs: { 'share.partition.max.record.locks': 100 }, windowsBytesMax: 1 }]
  ])('group.share.partition.max.waiting.records: a full window admits no more records (%s)', async (stall, options) => {
    const leader = new Leader(options)
    leader.produce(Array.from({ length: 151 }, () => later(leader, 1000)))
    const worker = leader.worker()
    await worker.take()
    leader.produce(1)
    expect(await worker.take()).toBe('')
    expect(leader.report(151)).toMatchObject({ stall, record: { state: 'unread' } })
    expect(leader.metric(`gregor_share_stalled_partitions workers jobs ${stall}`)).toBe(1)
    await leader.pass(1000)
    while (leader.report().startOffset < 152) await worker.settle('accept', await worker.take())
    expect(leader.report().stall).toBeUndefined()
  })
})

test('share.topic.priority: high-priority topics come first, and no topic starves', async () => {
  const leader = new Leader({
    configs: { 'share.topic.priority': 'urgent,normal' },
    topics: { other: 1, normal: 2, urgent: 3 }
  })
  for (const log of leader.logs.values()) leader.produce(100, { log })
  const worker = leader.worker()
  const served = new Map<string, number>()
  for (let fetch = 0; fetch < 40; fetch++) {
    const { topicId, partition } = (await worker.answers({ maxRecords: 1, isExact: true }))[0]!
    const name = `${leader.cluster.image.topics.get(topicId)!.name}-${partition}`
    served.set(name, (served.get(name) ?? 0) + 1)
  }
  expect(Object.fromEntries(served)).toEqual({
    'urgent-0': 12,
    'urgent-1': 12,
    'urgent-2': 12,
    'normal-0': 1,
    'normal-1': 1,
    'other-0': 2
  })
})
