import { describe, expect, test } from '@jest/globals'
import { buildRecordBatch, ErrorCode } from '@gregor/protocol'
import { Leader } from './support/leader.ts'

describe("a group's start offset", () => {
  test.each([
    ['earliest', '0-2'],
    ['latest', ''],
    ['by_duration:PT1H30M', '1-2'],
    ['by_duration:P1D', '0-2'],
    ['by_duration:PT0.5S', '']
  ])('share.auto.offset.reset: %s determines the first record that the group gets', async (reset, expected) => {
    const leader = new Leader({ configs: { 'share.auto.offset.reset': reset } })
    for (const pauseMs of [3_600_000, 3_600_000, 1000]) {
      leader.produce(1)
      await leader.pass(pauseMs)
    }
    expect(await leader.worker().take()).toBe(expected)
  })

  test('is saved as soon as it is chosen, so a new leader skips no records when the reset policy is latest', async () => {
    const leader = new Leader({ configs: { 'share.auto.offset.reset': 'latest' } })
    leader.produce(5)
    const worker = leader.worker()
    expect(await worker.take()).toBe('')
    leader.produce(2)
    leader.log.changeLeader()
    expect(await worker.take()).toBe('5-6')
  })

  test('kafka#19861: the load fails and is retried if the state is uninitialized', async () => {
    const leader = new Leader()
    leader.produce(1)
    const request = { groupId: 'strangers' }
    const worker = leader.worker()
    expect(await worker.answers({ waitMs: 5000, request })).toMatchObject([
      { fetchRefusal: { errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION } }
    ])
    expect(leader.log.watchers.size).toBe(0)
    leader.states.initialize({ ...leader.key, ...request }, 0)
    expect(await worker.take({ request })).toBe('0')
  })

  test.each([1, 2])('a new member sees altered offsets, even with state epoch %i', async (stateEpoch) => {
    const leader = new Leader()
    leader.produce(3)
    const worker = leader.worker()
    await worker.settle('accept', await worker.take())
    worker.disconnect()
    leader.states.initialize(leader.key, 1, stateEpoch)
    expect(await worker.take()).toBe('1-2')
  })

  test('an existing member learns of altered offsets on its next acknowledgement', async () => {
    const leader = new Leader()
    leader.produce(3)
    const worker = leader.worker()
    await worker.take()
    leader.states.initialize(leader.key, 2, 2)
    expect(await worker.settle('accept', '0-2')).toBe('NOT_LEADER_OR_FOLLOWER')
    expect(await worker.take()).toBe('2')
  })
})

describe('leader and coordinator changes', () => {
  test.each([
    ['0-5', '3-6'],
    ['0 2 4-5', '1 3-6']
  ])(
    'if offsets %s are accepted and the log then loses offsets 3 to 5, new records at the lost offsets are still delivered',
    async (done, next) => {
      const leader = new Leader()
      for (const count of [3, 3]) leader.produce(count)
      const worker = leader.worker()
      await worker.take()
      await worker.settle('accept', done)
      leader.log.electUnclean(3)
      leader.produce(4)
      expect(await worker.take()).toBe(next)
      leader.log.changeLeader()
      expect(await worker.take()).toBe(next)
    }
  )

  test.each([0, 1, 2, 3, 4, 5, 6, 7, 8, 9])(
    'every message in the log is processed exactly once, whatever elections and losses happen between fetches (seed %i)',
    async (seed) => {
      let state = seed + 1
      const below = (limit: number): number => (state = (state * 48_271) % 2_147_483_647) % limit
      const leader = new Leader()
      const { log } = leader
      const worker = leader.worker()
      /** Whether the message that is now at each offset was processed. */
      const hasRun: boolean[] = []
      for (let round = 0; round < 12; round++) {
        for (let steps = below(25); steps > 0; steps--) {
          const step = below(10)
          if (step === 0) log.electUnclean((hasRun.length = below(2) * below(log.endOffset + 1)))
          else if (step < 4) log.changeLeader()
          else if (step < 6) log.beginEpoch()
          else leader.produce(hasRun.push(false) && 1)
        }
        const answers = await worker.answers()
        const offsets = answers
          .flatMap(({ acquired = [] }) => acquired)
          .flatMap(({ firstOffset, lastOffset }) => [...hasRun.keys()].slice(firstOffset, lastOffset + 1))
        expect(offsets).toEqual([...hasRun.keys()].filter((offset) => !hasRun[offset]))
        if (offsets.length > 0) await worker.settle('accept', offsets.join(' '))
        hasRun.fill(true)
      }
    }
  )

  test('a loss is found even if a leader failed between reading the state and repairing it', async () => {
    const leader = new Leader()
    leader.produce(2)
    leader.produce(2)
    const worker = leader.worker()
    await worker.settle('accept', await worker.take())
    leader.log.electUnclean(2)
    leader.produce(3)
    await leader.states.read(leader.key, leader.log.leaderEpoch)
    leader.log.changeLeader()
    expect(await worker.take()).toBe('2-4')
  })

  test('a new leader knows which records are complete, but not which are locked', async () => {
    const leader = new Leader()
    leader.produce(6)
    const worker = leader.worker()
    await worker.take()
    await worker.acknowledge([{ firstOffset: 1, lastOffset: 4, acknowledgeTypes: [1, 2, 3, 1] }])
    leader.log.changeLeader()
    expect(await worker.settle('accept', '0')).toBe('INVALID_RECORD_STATE')
    expect(await worker.take()).toBe('0 2#2 5')
    await worker.settle('accept', '0 5')
    expect(leader.states.of(leader.key)).toMatchObject({ startOffset: 2, deliveryCompleteCount: 3 })
  })

  test('a broker that loses leadership returns an error, even to a waiting fetch', async () => {
    const leader = new Leader()
    leader.produce(1)
    const worker = leader.worker()
    await worker.take()
    const waiting = worker.answers({ waitMs: 5000 })
    await leader.pass()
    leader.log.loseLeadership()
    expect(await waiting).toMatchObject([{ fetchRefusal: { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER } }])
    expect(await worker.settle('accept', '0')).toBe('NOT_LEADER_OR_FOLLOWER')
  })

  test('a stale leader does not confirm any acknowledgements, even if it is unaware that it has been replaced', async () => {
    const leader = new Leader()
    leader.produce(2)
    const worker = leader.worker()
    await worker.take({ maxRecords: 1, isExact: true })
    await leader.states.read(leader.key, leader.log.leaderEpoch + 1)
    expect(await worker.settle('accept', '0')).toBe('NOT_LEADER_OR_FOLLOWER')
    expect(await worker.answers()).toMatchObject([{ fetchRefusal: { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER } }])
  })

  test('one write includes everything that was acknowledged while the previous write was in flight', async () => {
    const leader = new Leader()
    leader.produce(10)
    const worker = leader.worker()
    await worker.take()
    const before = leader.states.writes.length
    leader.states.held = []
    const answers = ['0', '1', '2', '3'].map((offset) => worker.settle('accept', offset))
    leader.states.release()
    expect(await Promise.all(answers)).toEqual(['NONE', 'NONE', 'NONE', 'NONE'])
    expect(leader.states.writes.slice(before).map(({ startOffset }) => startOffset)).toEqual([1, 4])
  })

  test('kafka#20310: a record is not redelivered while saves fail, so the delivery limit is respected', async () => {
    const leader = new Leader({ configs: { 'share.delivery.count.limit': 2 } })
    leader.produce(2)
    const worker = leader.worker()
    await worker.take()
    leader.states.isAway = true
    expect(await worker.settle('release', '0')).toBe('COORDINATOR_NOT_AVAILABLE')
    await leader.pass(30_000)
    expect(await worker.take()).toBe('')
    expect(leader.report(1)).toMatchObject({ record: { state: 'saving' }, problem: expect.any(String) })
    expect(leader.metric('gregor_share_stalled_partitions workers jobs coordinator')).toBe(1)
    expect(leader.logger.lines.filter((line) => line.includes('share coordinator'))).toHaveLength(1)
    leader.states.isAway = false
    await leader.pass(2000)
    expect(await worker.take()).toBe('0-1#2')
    await leader.pass(30_000)
    expect(await worker.take()).toBe('')
    expect(leader.report()).toMatchObject({ startOffset: 2, problem: undefined })
  })

  test('a fetch returns no records and no error while the state cannot be loaded', async () => {
    const leader = new Leader()
    leader.produce(1)
    leader.states.isAway = true
    const worker = leader.worker()
    const first = worker.answers()
    await leader.pass()
    await leader.pass(500)
    const holdUp = expect.stringContaining("cannot load the group's state")
    expect(await first).toEqual([{ topicId: leader.key.topicId, partition: 0, leaderEpoch: 1, holdUp }])
    expect(leader.report()).toMatchObject({ startOffset: -1, problem: expect.any(String) })
    const second = worker.take({ waitMs: 5000 })
    leader.states.isAway = false
    await leader.pass(2000)
    expect(await second).toBe('0')
  })
})

describe('offsets without records', () => {
  test('once records have been deleted from the log, they count as complete no matter what state they were in', async () => {
    const leader = new Leader({ configs: { 'share.release.backoff.mode': 'fixed' } })
    leader.produce(4)
    leader.produce(4)
    const worker = leader.worker()
    await worker.take({ maxRecords: 4 })
    await worker.settle('release', '0')
    leader.log.startOffset = 3
    expect(await worker.settle('accept', '1-3')).toBe('NONE')
    leader.log.startOffset = 6
    await leader.pass(2000)
    expect(await worker.take()).toBe('6-7')
    expect(leader.report()).toMatchObject({ startOffset: 6, counts: { backoff: 0, acquired: 2 } })
  })

  test('records that compaction has removed count as complete, whether or not they were delivered', async () => {
    const leader = new Leader()
    for (let batch = 0; batch < 2; batch++) leader.produce(2)
    const worker = leader.worker()
    await worker.settle('release', await worker.take())
    for (let batch = 0; batch < 2; batch++) leader.produce(2)
    for (const offset of [0, 4]) leader.log.removeBatchAt(offset)
    expect(await worker.take()).toBe('2-3#2 6-7')
    await worker.settle('accept', '2-3 6-7')
    expect(leader.states.of(leader.key).startOffset).toBe(8)
  })

  test.each([
    ['none', '0-4'],
    ['key', '0 4']
  ])(
    'the client reports gaps within a batch, unless the leader decodes the batch (ordering %s)',
    async (ordering, expected) => {
      const leader = new Leader({ configs: { 'share.ordering': ordering } })
      leader.log.append(
        buildRecordBatch({
          records: [0, 4].map((offsetDelta) => ({ key: null, value: null, timestamp: 0, offsetDelta }))
        })
      )
      expect(await leader.worker().take()).toBe(expected)
    }
  )

  test.each([
    ['read_uncommitted', '0-4', ''],
    ['read_committed', '0', '3-4']
  ])(
    'share.isolation.level: %s determines whether records of an open transaction are delivered',
    async (level, whileOpen, afterwards) => {
      const leader = new Leader({ configs: { 'share.isolation.level': level } })
      leader.produce(1)
      leader.produce(2, { producerId: 7, transactional: true })
      leader.produce(2, { producerId: 8, transactional: true })
      const worker = leader.worker()
      const taken = [await worker.take()]
      expect(leader.report().stall).toBe(level === 'read_committed' ? 'open-transaction' : undefined)
      leader.log.endTransaction(7, 'abort')
      leader.log.endTransaction(8, 'commit')
      taken.push(await worker.take())
      expect(taken).toEqual([whileOpen, afterwards])
      await worker.settle('accept', taken.join(' ').trim())
      // Transaction markers do not count as lag.
      expect(leader.states.of(leader.key).startOffset).toBe(7)
    }
  )
})
