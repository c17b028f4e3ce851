import { beforeAll, describe, expect, test } from '@jest/globals'
import {
  attributesOf,
  baseOffsetOf,
  BATCH,
  buildEndTransactionBatch,
  CompressionCodec,
  computeCrc,
  ControlRecordType,
  ErrorCode,
  isAbortMarker,
  isControl,
  prepareZstd,
  setBaseOffset,
  setLeaderEpoch
} from '@gregor/protocol'
import { FetchApi, type FetchRequest } from '@gregor/protocol/messages/fetch'
import { SettlingTime } from '../../../../broker/controller/test/support/settling-time.ts'
import { CopyingBroker } from '../support/copying-broker.ts'
import { SourceLog } from '../support/log-source.ts'

type Options = ConstructorParameters<typeof CopyingBroker>[0]

/** Returns a broker that has copied these values from the first partition. */
async function copied(values: readonly string[], options?: Options): Promise<CopyingBroker> {
  const broker = new CopyingBroker(options)
  broker.theirs.write(values)
  await broker.start().caughtUp()
  return broker
}

const large = (count: number, bytes = 100_000): string[] => Array.from({ length: count }, () => 'x'.repeat(bytes))
const fetchesOf = ({ source }: CopyingBroker) =>
  source.requests.filter(({ key }) => key === FetchApi.key).map(({ message }) => message as FetchRequest)

// Preload the codec, because loading takes real time and would not finish while a test advances its fake clock.
beforeAll(prepareZstd)

describe('copying', () => {
  test.each([true, false])(
    'copies the same batches, even after the source has lost its fetch sessions (sessions: %s)',
    async (grantsSessions) => {
      const broker = new CopyingBroker({ partitions: 3 })
      broker.source.grantsSessions = grantsSessions
      for (const log of broker.source.logs) log.write(['a', 'b'])
      await broker.start().caughtUp()
      broker.source.sessions.clear()
      for (const log of broker.source.logs) log.write(['c'])
      await broker.caughtUp()
      expect(broker.logs.map(({ batches }) => batches)).toEqual(broker.source.logs.map(({ batches }) => batches))
      expect(broker.report()).toMatchObject({
        endOffset: 3,
        committedOffset: 3,
        sourceEndOffset: 3,
        isVerified: true,
        problem: undefined
      })
    }
  )

  test('uses a single connection and a constant number of requests for many idle partitions', async () => {
    const broker = await copied([], { partitions: 500 })
    expect(broker.source.requests.length).toBeLessThan(8)
    broker.source.requests.length = 0
    await broker.time.pass(1010)
    expect(fetchesOf(broker).map(({ topics }) => topics)).toEqual([[], [], [], []])
    expect(broker.source.sessions.size).toBe(1)
    expect(broker.report(499).recoveryPointMs).toBeLessThan(510)
  })

  test('keeps a partition up to date while others catch up, and reports the send buffer as their bottleneck', async () => {
    const broker = new CopyingBroker({ partitions: 3, memoryBytes: 6 << 20 })
    Object.assign(broker.source, { roundTripMs: 80, windowBytes: 100 << 10 })
    for (const log of broker.source.logs.slice(1)) log.write(large(40))
    broker.start()
    await broker.time.until(() => broker.report(1).problem !== undefined)
    expect(broker.report(1).problem?.nextStep).toContain('socket.send.buffer.bytes')
    expect(broker.report(0).recoveryPointMs).toBeLessThan(700)
    expect(broker.source.sessions.size).toBe(3)
  })

  test("stays within the link's rate", async () => {
    const broker = new CopyingBroker({ partitions: 4, link: { bytesPerSecond: 100_000 } })
    for (const log of broker.source.logs) log.write(large(30, 5000))
    await broker.start().time.pass(4000)
    expect(broker.scrape()['gregor_link_copied_bytes_total dr']! / 400_000).toBeCloseTo(1, 0.6)
  })

  test('stops fetching a partition whose followers are stuck, and continues with the others', async () => {
    const broker = new CopyingBroker({ partitions: 2, memoryBytes: 2 << 20 })
    broker.own.stuckAt = 0
    for (const log of broker.source.logs) log.write(large(20))
    await broker.start().time.pass(1000)
    expect(broker.own.end).toBeLessThanOrEqual(11)
    expect(broker.report(0)).toMatchObject({ committedOffset: 0, recoveryPointMs: undefined })
    expect(broker.report(1).committedOffset).toBe(20)
    broker.own.releaseFollowers()
    await broker.caughtUp()
    expect(broker.own.end).toBe(20)
  })

  test('reports a mirror that cannot commit records, and resumes once the mirror is writable again', async () => {
    const broker = await copied(['a'])
    broker.own.acceptsRecords = false
    broker.theirs.write(['b'])
    await broker.time.pass(1000)
    expect(broker.report()).toMatchObject({
      endOffset: 1,
      sourceEndOffset: 2,
      problem: { code: 'mirror-not-writable' }
    })
    broker.own.acceptsRecords = true
    await broker.caughtUp()
    expect(broker.report()).toMatchObject({ endOffset: 2, problem: undefined })
  })

  test('appends nothing from a fetch that was in flight when the mirror began to close', async () => {
    const broker = await copied(['a'])
    broker.theirs.write(['b'])
    broker.setMirror({ state: 'closing' })
    await broker.time.pass(500)
    expect(broker.report()).toMatchObject({ state: 'closing', endOffset: 1, isVerified: true })
  })

  test('raises the epochs of all partitions in one change, before it appends a batch of a higher epoch', async () => {
    const broker = await copied(['a'], { partitions: 3 })
    for (const log of broker.source.logs) log.elect(150)
    broker.theirs.write(['b'])
    await broker.time.pass(1000)
    expect([broker.own.values, broker.leaderEpoch()]).toEqual([['a', 'b'], 250])
    expect(broker.changes.filter(({ kind }) => kind === 'raise-epochs')).toHaveLength(1)
  })

  test('drops batches with a newer epoch than the one in the fetch request (KAFKA-18723)', async () => {
    const broker = await copied(['a', 'b'])
    // The log is replaced after the broker has checked the request's epoch.
    broker.theirs.highWatermark = 3
    broker.theirs.serve = (offset) => {
      Object.assign(broker.theirs, { serve: undefined, highWatermark: undefined }).truncate(1)
      broker.theirs.elect()
      broker.theirs.write(['B', 'C'])
      return broker.theirs.read(offset, 3, 1000, true)
    }
    await broker.time.pass(1500)
    expect(broker.own.values).toEqual(['a', 'B', 'C'])
  })

  test('treats a gap at the end of the log as copied, but still copies a record that later appears in the gap', async () => {
    const broker = await copied(['a'])
    broker.theirs.write(['b'])
    broker.theirs.serve = () => Buffer.alloc(0)
    await broker.time.pass(1000)
    expect(broker.report().endOffset).toBe(1)
    await broker.caughtUp()
    expect(broker.report()).toMatchObject({ endOffset: 2, committedOffset: 2 })
    broker.theirs.serve = undefined
    await broker.time.pass(500)
    expect(broker.own.values).toEqual(['a', 'b'])
  })

  test('closes its connections and removes its metrics when the link is deleted', async () => {
    const broker = await copied(['a'])
    expect(broker.scrape()).toMatchObject({ 'gregor_link_partitions dr copying': 1, 'gregor_link_lag_records dr': 0 })
    broker.setLink(undefined)
    await broker.time.pass(1500)
    expect([broker.scrape(), broker.source.connections.filter(({ open }) => open), broker.time.timerCount]).toEqual([
      {},
      [],
      0
    ])
  })
})

describe('the recovery point', () => {
  test.each<[string, (broker: CopyingBroker) => void, string | undefined]>([
    ['the source is down', ({ source }) => (source.isDown = true), 'source-unreachable'],
    ['the link is paused', (broker) => broker.setLink({ state: 'paused' }), undefined],
    ['a quota empties the responses', ({ source }) => (source.throttleTimeMs = 100), 'source-throttled'],
    [
      'a permission is missing',
      ({ theirs }) => (theirs.errorCode = ErrorCode.TOPIC_AUTHORIZATION_FAILED),
      'source-permission-missing'
    ],
    ['the topic is deleted', ({ source }) => (source.isDeleted = true), 'source-topic-deleted'],
    ['the followers are stuck', ({ own }) => (own.stuckAt = 1), undefined]
  ])('falls further behind while %s', async (_, disturb, code) => {
    const broker = await copied(['a'])
    disturb(broker)
    broker.theirs.write(['b'])
    await broker.time.pass(4000)
    expect(broker.report().recoveryPointMs).toBeGreaterThanOrEqual(4000)
    expect(broker.report().recoveryPointMs).toBeLessThan(4600)
    expect(broker.report().problem?.code).toBe(code)
    expect(broker.scrape()['gregor_link_recovery_point_seconds dr']).toBeGreaterThanOrEqual(4)
    await broker.time.pass(1500)
    expect(broker.scrape()['gregor_link_lag_records dr']).not.toBe(0)
  })

  test('ignores the lagging high watermark of a new leader, and nothing is truncated', async () => {
    const broker = await copied(['a', 'b'])
    broker.theirs.write(['c'])
    broker.theirs.highWatermark = 1
    broker.theirs.elect()
    await broker.time.pass(1000)
    broker.theirs.highWatermark = 2
    await broker.time.pass(2000)
    expect(broker.report()).toMatchObject({ endOffset: 2, isVerified: true })
    expect(broker.report().recoveryPointMs).toBeGreaterThanOrEqual(3000)
    broker.theirs.highWatermark = undefined
    await broker.caughtUp()
    expect([broker.own.values, broker.incidents]).toEqual([['a', 'b', 'c'], []])
  })

  test('survives a restart while the source is down, and is then at most a few seconds too large', async () => {
    const broker = await copied(['a'])
    await broker.time.pass(12_000)
    broker.source.isDown = true
    await broker.time.pass(7000)
    await broker.start().time.pass(3500)
    expect(broker.report().recoveryPointMs).toBeGreaterThanOrEqual(10_500)
    expect(broker.report().recoveryPointMs).toBeLessThan(13_000)
    expect(broker.changes.filter(({ kind }) => kind === 'store-recovery-points')).toHaveLength(2)
  })
})

describe('a source that has lost records', () => {
  const savedOf = ({ saved }: CopyingBroker) =>
    saved.map(({ value, headers }) =>
      [String(value), ...headers.map((header) => `${header.key}=${String(header.value)}`)].join(' ')
    )

  test.each([true, false])(
    'causes the mirror to save the lost records, except aborted ones, before it truncates its log (topic ids: %s)',
    async (hasSourceId) => {
      const broker = await copied(['a'], { mirror: { hasSourceId } })
      const { theirs } = broker
      for (const [value, type] of [
        ['aborted', ControlRecordType.ABORT],
        ['committed', ControlRecordType.COMMIT]
      ] as const) {
        theirs.write([value], { transactional: true, producerId: 7 })
        const marker = buildEndTransactionBatch({
          type,
          producerId: 7,
          producerEpoch: 0,
          coordinatorEpoch: 0,
          timestamp: 1
        })
        setBaseOffset(marker, 0, theirs.end)
        setLeaderEpoch(marker, 0, 0)
        theirs.add(marker)
      }
      theirs.write(['open'], { transactional: true, producerId: 7 })
      await broker.caughtUp()
      broker.produceError = ErrorCode.POLICY_VIOLATION
      theirs.truncate(1)
      theirs.elect()
      theirs.write(['B'])
      await broker.time.pass(1000)
      expect(broker.report()).toMatchObject({ endOffset: 6, isVerified: false, problem: { code: 'mirror-failed' } })
      broker.produceError = 0
      await broker.caughtUp()
      expect(savedOf(broker)).toEqual([
        'committed gregor.partition=0 gregor.offset=3',
        'open gregor.partition=0 gregor.offset=5'
      ])
      expect([broker.own.values, broker.leaderEpoch()]).toEqual([['a', 'B'], 101])
      expect(broker.incidents).toMatchObject([{ code: 'records-diverged', topic: 'orders', partition: 0 }])
      expect(broker.scrape()['gregor_link_lost_records_total dr diverged']).toBe(5)
    }
  )

  test("the lost records are saved once, a few partitions at a time, with the mirror's replication factor", async () => {
    const broker = new CopyingBroker({ partitions: 20 })
    for (const log of broker.source.logs) log.write(['a', 'lost'])
    await broker.start().caughtUp()
    for (const log of broker.source.logs) {
      log.truncate(1)
      log.elect()
    }
    broker.rejectsChanges = true
    await broker.time.pass(3000)
    broker.rejectsChanges = false
    await broker.caughtUp()
    expect({
      saved: broker.saved.length,
      writes: broker.writesInFlightMax,
      replicas: broker.createdTopics[0]!.replicationFactor
    }).toEqual({ saved: 20, writes: 4, replicas: 3 })
  })

  describe('while another broker is the preferred leader', () => {
    async function afterLoss(preferred: { fenced: boolean }): Promise<CopyingBroker> {
      const broker = await copied(['a', 'lost'], { preferred })
      broker.theirs.truncate(1)
      broker.theirs.elect()
      await broker.time.pass(2000)
      return broker
    }

    test('a leader that is replaced soon leaves the records to its successor', async () => {
      const broker = await afterLoss({ fenced: false })
      broker.loseLeadership()
      await broker.time.pass(10_000)
      expect([broker.own.values, savedOf(broker)]).toEqual([['a', 'lost'], []])
    })

    test('a leader that is not replaced saves the records after a few seconds', async () => {
      const broker = await afterLoss({ fenced: false })
      await broker.time.pass(5000)
      expect([broker.own.values, savedOf(broker)]).toEqual([['a'], ['lost gregor.partition=0 gregor.offset=1']])
    })

    test('the leader does not wait for a broker that is fenced', async () => {
      const broker = await afterLoss({ fenced: true })
      expect([broker.own.values, savedOf(broker)]).toEqual([['a'], ['lost gregor.partition=0 gregor.offset=1']])
    })
  })

  test('has its mirror truncated at the last epoch that both logs share (KIP-279)', async () => {
    const broker = await copied(['a', 'b'])
    broker.theirs.elect(2)
    broker.theirs.write(['c', 'd'])
    await broker.caughtUp()
    broker.theirs.truncate(1)
    for (const epoch of [1, 3]) {
      broker.theirs.elect(epoch)
      broker.theirs.write(['X', 'Y'])
    }
    await broker.caughtUp()
    expect([broker.own.values, broker.saved.length, broker.incidents.length]).toEqual([broker.theirs.values, 3, 1])
  })

  test('has its mirror truncated at the promotion point after a reversal, even if the new source has deleted the records at that offset', async () => {
    const broker = new CopyingBroker({ mirror: { takeoverPoints: [{ offset: 1, sourceEpoch: 0 }] } })
    broker.own.write(['a', 'unreplicated'], { leaderEpoch: 0 })
    broker.theirs.write(['a'])
    broker.theirs.elect(1100)
    broker.theirs.write(['B', 'C', 'D'])
    broker.theirs.deleteBefore(3)
    await broker.start().caughtUp()
    await broker.start().caughtUp()
    expect([broker.own.values, savedOf(broker)]).toEqual([['D'], ['unreplicated gregor.partition=0 gregor.offset=1']])
  })
})

describe('batches that the source did not check', () => {
  /** Changes the last batch at the source, and gives it a matching CRC. */
  function alter({ theirs }: CopyingBroker, change: (batch: Buffer) => void): void {
    const batch = theirs.batches.at(-1)!
    change(batch)
    batch.writeUInt32BE(computeCrc(batch), BATCH.CRC)
  }
  const compression = CompressionCodec.GZIP

  test.each([1, 300_000])('copying stops before an invalid batch of %i bytes, and reports it', async (bytes) => {
    const broker = new CopyingBroker()
    broker.theirs.write(['a', 'b', ...large(1, bytes)], { compression })
    alter(broker, (batch) => batch.writeInt32BE(2, BATCH.COUNT))
    broker.theirs.write(['c'])
    await broker.start().time.pass(5000)
    expect(broker.own.batches).toEqual(broker.theirs.batches.slice(0, 2))
    expect(broker.report().problem).toMatchObject({
      code: 'source-batch-rejected',
      message: expect.stringContaining('from offset 2')
    })
  })

  test.each([1, 300_000])('a low timestamp is raised, and the logs still match (%i bytes)', async (bytes) => {
    const broker = new CopyingBroker()
    broker.theirs.write(large(1, bytes), { compression })
    const right = Buffer.from(broker.theirs.batches[0]!)
    alter(broker, (batch) => batch.writeBigInt64BE(0n, BATCH.MAX_TIMESTAMP))
    await broker.start().caughtUp()
    expect(broker.own.batches).toEqual([right])
    await broker.start().caughtUp()
    expect([broker.mirror.state, broker.report().problem]).toEqual(['copying', undefined])
  })

  test('a batch that is too large to check is copied, and reported to the log', async () => {
    const broker = new CopyingBroker()
    broker.theirs.write(large(1, 2_000_000), { compression })
    await broker.start().caughtUp()
    expect(broker.own.batches).toEqual(broker.theirs.batches)
    expect(broker.own.unverifiable).toEqual([{ from: 0, to: 1, reason: expect.stringContaining('decompresses') }])
  })

  test.each([
    ['within the limit for decompression is saved', 5 << 20, { saved: 1, end: 1, problem: undefined }],
    ['beyond that limit is kept', 7 << 20, { saved: 0, end: 2, problem: expect.stringContaining('memory.max.bytes') }]
  ])('a large diverged batch %s', async (_, bytes, expected) => {
    const broker = await copied(['a'])
    broker.theirs.write(['x'.repeat(bytes)], { compression })
    await broker.caughtUp()
    broker.theirs.truncate(1)
    broker.theirs.elect()
    await broker.time.pass(5000)
    const problem = broker.report().problem?.message
    expect({ saved: broker.saved.length, end: broker.own.end, problem }).toEqual(expected)
  })
})

describe('a source that was restored from a backup', () => {
  /** After the restore, the source reuses the leader epoch that it had started after the backup was taken. */
  async function restored(written: readonly string[], options?: Options): Promise<CopyingBroker> {
    const broker = await copied(['a'], options)
    broker.theirs.elect(1)
    broker.theirs.write(['b', 'c'])
    await broker.caughtUp()
    broker.source.isDown = true
    await broker.time.pass(1000)
    broker.theirs.truncate(1)
    broker.theirs.elect(1)
    broker.theirs.timestamp++
    broker.theirs.write(written)
    broker.source.isDown = false
    await broker.time.pass(8000)
    return broker
  }

  test.each([[[]], [['X']], [['X', 'Y', 'Z']]])('stops the mirror, which keeps its records (%j)', async (written) => {
    const broker = await restored(written)
    expect([broker.own.values, broker.mirror.problem?.code]).toEqual([['a', 'b', 'c'], 'source-log-differs'])
  })

  test('also stops a compacted mirror, even though the source log has grown past the end of the mirror', async () => {
    const broker = await restored(['X', 'Y', 'Z'], { configs: { 'cleanup.policy': 'compact' } })
    expect([broker.own.values, broker.mirror.problem?.code]).toEqual([['a', 'b', 'c'], 'source-log-differs'])
  })
})

describe('a re-created topic', () => {
  test.each([0, 1, 2, 5])(
    'is detected without topic ids when it has %i records, and the mirror is kept',
    async (count) => {
      const broker = await copied(['a', 'b'], { mirror: { hasSourceId: false } })
      await broker.time.pass(100)
      broker.source.logs = [new SourceLog()]
      broker.theirs.write(large(count, 1))
      await broker.time.until(() => broker.mirror.state === 'stopped')
      expect([broker.own.values, broker.report().problem?.code]).toEqual([['a', 'b'], 'source-topic-recreated'])
    }
  )

  test('is detected even without topic ids if it was replaced between two fetches', async () => {
    const broker = await copied(['a'], { mirror: { hasSourceId: false } })
    broker.source.grantsSessions = false
    broker.source.sessions.clear()
    broker.source.throttleTimeMs = 3000
    await broker.time.pass(1000)
    Object.assign(broker.source, { throttleTimeMs: 0, logs: [new SourceLog()] })
    broker.theirs.write(['x', 'y'])
    await broker.time.until(() => broker.mirror.state === 'stopped')
    expect(broker.own.values).toEqual(['a'])
  })

  test('is not copied if it has a different id', async () => {
    const broker = await copied(['a'])
    Object.assign(broker.source, { topicId: 'other', logs: [new SourceLog()] })
    broker.theirs.write(['a', 'b'])
    await broker.time.pass(3000)
    expect([broker.own.values, broker.report().problem?.code]).toEqual([['a'], 'source-topic-recreated'])
  })
})

describe('retention and compaction', () => {
  test.each([false, true])(
    'the log start follows an idle source unless records are kept (%s)',
    async (keepsRecords) => {
      const broker = await copied(['a', 'b'], { link: { keepsRecords } })
      broker.theirs.deleteBefore(2)
      await broker.caughtUp()
      expect([broker.own.start, broker.incidents]).toEqual([keepsRecords ? 0 : 2, []])
    }
  )

  describe('a repartition topic of Kafka Streams', () => {
    const options = { topic: 'app-by-word-repartition', link: { groups: ['*'] } }

    test('deletes purged records only after applying group offsets that were read after the purge', async () => {
      const broker = await copied(['a', 'b', 'c'], options)
      broker.offsetsReadMs = broker.time.nowMs
      broker.theirs.deleteBefore(1)
      await broker.time.pass(12_000)
      expect(broker.own.start).toBe(0)
      broker.offsetsReadMs = broker.time.nowMs
      broker.theirs.deleteBefore(3)
      await broker.time.pass(12_000)
      expect(broker.own.start).toBe(1)
      broker.offsetsReadMs = broker.time.nowMs
      await broker.time.pass(12_000)
      expect(broker.own.start).toBe(3)
    })

    test('keeps its records, and delays the group offsets, if the source purges uncopied records', async () => {
      const broker = await copied(['a'], options)
      expect(broker.report().skippedPurgedAgeMs).toBeUndefined()
      const purgedMs = broker.time.nowMs
      broker.theirs.write(['b', 'c'])
      broker.theirs.deleteBefore(2)
      await broker.caughtUp()
      expect(broker.own.values).toEqual(['a', 'c'])
      expect(broker.report().skippedPurgedAgeMs).toBeLessThanOrEqual(broker.time.nowMs - purgedMs)
    })

    test('applies the log start offset of the source immediately if the link copies no groups', async () => {
      const broker = await copied(['a', 'b'], { ...options, link: { groups: [] } })
      broker.theirs.deleteBefore(2)
      await broker.caughtUp()
      expect(broker.own.start).toBe(2)
    })
  })

  test.each([false, true])(
    'records that expired before they were copied are counted (records are kept: %s)',
    async (keepsRecords) => {
      const broker = new CopyingBroker({ link: { keepsRecords } })
      broker.theirs.write(['before the link', 'a'])
      broker.theirs.deleteBefore(1)
      await broker.start().caughtUp()
      broker.theirs.write(['b', 'c', 'd'])
      broker.theirs.deleteBefore(4)
      await broker.caughtUp()
      expect(broker.own.values).toEqual(keepsRecords ? ['a', 'd'] : ['d'])
      expect(broker.incidents).toMatchObject([
        { code: 'records-expired', message: expect.stringContaining('offsets 2 to 3') }
      ])
      expect(broker.scrape()['gregor_link_lost_records_total dr expired']).toBe(2)
    }
  )

  test.each([
    { removed: [0, 2], aborts: [2], saved: ['open'] },
    { removed: [2], aborts: [], saved: [] }
  ])('a compacted archive aborts an open transaction only if the source has none of it left: %j', async (scenario) => {
    const configs = { 'cleanup.policy': 'compact,delete', 'delete.retention.ms': '5000' }
    const broker = new CopyingBroker({ configs, link: { keepsRecords: true } })
    broker.theirs.write(['open'], { producerId: 7, producerEpoch: 0, transactional: true })
    broker.theirs.write(['plain'])
    await broker.start().caughtUp()
    const producer = { producerId: 7, producerEpoch: 0, coordinatorEpoch: -1, lastTimestampMs: 1 }
    broker.own.producers = [{ ...producer, currentTransactionStartOffset: 0 }]
    broker.setLink({ state: 'paused' })
    broker.theirs.write(['removed', 'later'])
    broker.theirs.compactAway(...scenario.removed)
    await broker.time.pass(6000)
    broker.setLink({ state: 'running' })
    await broker.caughtUp()
    const aborts = broker.own.batches.filter((batch) => isControl(attributesOf(batch)) && isAbortMarker(batch, 0))
    expect(aborts.map((batch) => baseOffsetOf(batch))).toEqual(scenario.aborts)
    expect(broker.saved.map(({ value }) => String(value))).toEqual(scenario.saved)
    expect(broker.incidents.filter(({ code }) => code === 'transaction-outcome-unknown')).toHaveLength(aborts.length)
  })

  test.each([
    { pausedMs: 6000, removed: [0, 2], restarts: false, codes: ['copied-again'], values: ['b', 'd'] },
    { pausedMs: 6000, removed: [0, 2], restarts: true, codes: ['copied-again'], values: ['b', 'd'] },
    { pausedMs: 6000, removed: [0], restarts: false, codes: [], values: ['a', 'b', 'c', 'd'] },
    { pausedMs: 1000, removed: [0, 2], restarts: false, codes: [], values: ['a', 'b', 'd'] }
  ])('a compacted mirror is copied again only if it may have missed a tombstone: %j', async (scenario) => {
    const broker = await copied(['a', 'b'], { configs: { 'cleanup.policy': 'compact', 'delete.retention.ms': '5000' } })
    broker.setLink({ state: 'paused' })
    broker.theirs.write(['c', 'd'])
    broker.theirs.compactAway(...scenario.removed)
    await broker.time.pass(scenario.pausedMs)
    if (scenario.restarts) broker.start()
    broker.setLink({ state: 'running' })
    await broker.caughtUp()
    expect([broker.own.values, broker.incidents.map(({ code }) => code)]).toEqual([scenario.values, scenario.codes])
  })

  test('a compacted mirror continues if the source has removed the last batch that the two logs had in common', async () => {
    const broker = await copied(['a', 'b'], { configs: { 'cleanup.policy': 'compact' } })
    broker.theirs.compactAway(1)
    await broker.start().caughtUp()
    expect(broker.report()).toMatchObject({ isVerified: true, problem: undefined })
  })

  test("a mirror is also copied again if it is compacted because of this cluster's default configs", async () => {
    const broker = await copied(['a', 'b'], {
      defaults: { 'cleanup.policy': 'compact', 'delete.retention.ms': '2500' }
    })
    broker.setLink({ state: 'paused' })
    broker.theirs.write(['tombstone of a', 'c'])
    broker.theirs.compactAway(0, 2)
    await broker.time.pass(3000)
    broker.setLink({ state: 'running' })
    await broker.caughtUp()
    expect(broker.own.values).toEqual(['b', 'c'])
  })

  test.each([
    [1000, ['a', 'c']],
    [6000, ['c']]
  ])(
    'if a compacted topic was taken over %i ms before the link was reversed, it ends up with the records %j',
    async (agoMs, values) => {
      const configs = { 'cleanup.policy': 'compact', 'delete.retention.ms': '5000' }
      const broker = new CopyingBroker({ configs, mirror: { takeoverAtMs: new SettlingTime().wallMs() - agoMs } })
      broker.theirs.write(['a', 'tombstone of a', 'c'])
      broker.own.add(broker.theirs.batches[0]!)
      broker.theirs.compactAway(0, 1)
      await broker.start().caughtUp()
      expect(broker.own.values).toEqual(values)
    }
  )

  test('a reversed topic whose records were all deleted resumes copying at the promotion point', async () => {
    const broker = new CopyingBroker({ mirror: { takeoverPoints: [{ offset: 1, sourceEpoch: 0 }] } })
    broker.theirs.write(['shared', 'b', 'c', 'd'])
    broker.own.deleteBefore(3)
    await broker.start().caughtUp()
    expect(broker.own.values).toEqual(['b', 'c', 'd'])
  })

  test('a truncated compacted mirror gets back the records that the lost records had superseded', async () => {
    const broker = await copied(['old', 'b', 'lost'], { configs: { 'cleanup.policy': 'compact' } })
    broker.own.compactAway(0)
    broker.theirs.truncate(2)
    broker.theirs.elect()
    await broker.time.pass(1000)
    await broker.caughtUp()
    expect([broker.own.values, broker.saved.length]).toEqual([['old', 'b'], 1])
    expect(broker.incidents).toMatchObject([{ message: expect.stringContaining('copied again from its start') }])
  })

  test('a tiered mirror is truncated only after the source has ended the transactions that began before the truncation point', async () => {
    const broker = await copied(['a', 'b', 'lost'], { configs: { 'remote.storage.enable': 'true' } })
    broker.theirs.truncate(2)
    broker.theirs.elect()
    broker.theirs.lastStableOffset = 1
    await broker.time.until(() => broker.report().problem?.message.includes('still open at the source') === true)
    expect([broker.own.values, broker.saved]).toEqual([['a', 'b', 'lost'], []])
    broker.theirs.lastStableOffset = undefined
    broker.theirs.aborted = [1, 2].map((firstOffset) => ({ producerId: 7, firstOffset }))
    await broker.time.until(() => broker.own.end === 2)
    expect(broker.own.abortedAtCut).toEqual([{ producerId: 7, firstOffset: 1 }])
  })

  test('records in the pre-0.11 Kafka format block replication of the partition until they are deleted', async () => {
    const broker = new CopyingBroker()
    broker.theirs.write(large(20, 1))
    // A message in the old format can be shorter than the header of a batch.
    broker.theirs.serve = (offset, records) => (offset < 13 ? Buffer.alloc(BATCH.MAGIC + 10, 1) : records)
    await broker.start().time.pass(500)
    const problem = { code: 'source-old-format', message: expect.stringContaining('can only begin at offset 13') }
    expect(broker.report()).toMatchObject({ state: 'stopped', endOffset: 0, problem })
    broker.theirs.deleteBefore(13)
    await broker.caughtUp()
    expect(broker.report()).toMatchObject({ state: 'copying', endOffset: 20, problem: undefined })
  })
})
