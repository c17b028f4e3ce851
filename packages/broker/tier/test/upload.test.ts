import { BucketError } from '@gregor/s3'
import { describe, expect, test } from '@jest/globals'
import { buildEndTransactionBatch, crc32c } from '@gregor/protocol'
import { at, batchOf, epoch } from '../../log/test/support/logs.ts'
import { DamagedBatchError, SegmentSurvey } from '../src/core/segment-survey.ts'
import { TieredLeader } from './support/tiered-leader.ts'

const refuse =
  (kind: string, fault: BucketError['reason'] = 'unavailable') =>
  (call: { kind: string }) => {
    if (call.kind === kind) throw new BucketError(fault, `the bucket is ${fault}`)
  }

describe('uploads', () => {
  test('remote.storage.enable, remote.log.manager.task.interval.ms: closed segments are uploaded in the next round', async () => {
    const leader = await TieredLeader.start({
      config: { 'remote.storage.enable': false },
      settings: { 'remote.log.manager.task.interval.ms': 5000 }
    })
    await leader.write(4)
    await leader.pass(5000)
    leader.log.setConfig({ ...leader.log.config, 'remote.storage.enable': true })
    await leader.pass(4999)
    expect(leader.calls).toEqual([])
    await leader.pass(1)
    expect(leader.objects).toEqual(['0-0', '1-1', '2-2'])
    await leader.log.applyRetention()
    expect(leader.report).toMatchObject({
      logStartOffset: 0,
      localStartOffset: 3,
      tierEndOffset: 3,
      remote: { objects: 3 },
      toUpload: { bytes: 0 }
    })
    expect(leader.metric('kafka_server_brokertopicmetrics_remotecopybytes_total orders')).toBe(3 * leader.log.sizeBytes)
    await leader.round()
    expect([leader.count('list'), leader.count('put')]).toEqual([1, 3])
  })

  test('a segment is not uploaded until its records are committed and its transactions have ended', async () => {
    const leader = await TieredLeader.start()
    const producer = { producerId: 7, producerEpoch: 0 }
    await leader.write(1)
    await leader.write(1, { ...producer, baseSequence: 0, transactional: true })
    await leader.write(2)
    const marker = buildEndTransactionBatch({ ...producer, type: 1, coordinatorEpoch: 0, timestamp: leader.time.nowMs })
    leader.log.appendAsLeader(marker, { leaderEpoch: epoch(0), origin: 'coordinator' })
    await leader.round()
    expect(leader.objects).toEqual(['0-0'])
    await leader.commit()
    await leader.round()
    expect(leader.objects).toEqual(['0-0', '1-1', '2-2', '3-3'])
  })

  test.each([
    [{ 'remote.copy.lag.ms': 100_000, 'local.retention.bytes': -1 }, [0, 4]],
    [{ 'remote.copy.lag.ms': -1, 'local.retention.ms': 100_000, 'local.retention.bytes': -1 }, [0, 4]],
    [{ 'remote.copy.lag.ms': 1e9, 'remote.copy.lag.bytes': 400 }, [2, 2]],
    [{ 'remote.copy.lag.ms': 1e9, 'local.retention.bytes': 400 }, [2, 2]],
    [{ 'remote.log.copy.disable': true }, [0, 0]]
  ])(
    'remote.copy.lag.ms, remote.copy.lag.bytes, remote.log.copy.disable: %j holds back uploads',
    async (config, counts) => {
      const leader = await TieredLeader.start({ config })
      await leader.write(5)
      await leader.pass(90_000)
      const early = leader.objects.length
      await leader.pass(30_000)
      expect([early, leader.objects.length]).toEqual(counts)
    }
  )

  test('KAFKA-20609: a record with a future timestamp does not prevent its segment from being uploaded or deleted locally', async () => {
    const config = {
      'remote.copy.lag.ms': -1,
      'local.retention.ms': 20_000,
      'local.retention.bytes': -1,
      'message.timestamp.after.max.ms': 2 ** 63
    }
    const leader = await TieredLeader.start({ config })
    await leader.write(1, { timestamp: 4_000_000_000_000 })
    await leader.round()
    await leader.round()
    expect([leader.objects, leader.log.sizeBytes]).toEqual([['0-0'], 0])
  })

  test('remote.log.manager.copy.max.bytes.per.second: uploads respect the limit, and throttling is not treated as a stall', async () => {
    const leader = await TieredLeader.start({ settings: { 'remote.log.manager.copy.max.bytes.per.second': 1 } })
    await leader.write(3)
    await leader.pass(30_000)
    await leader.pass(140_000)
    expect(leader.objects).toEqual(['0-0'])
    await leader.pass(20_000)
    expect([leader.objects, leader.logger.lines]).toEqual([['0-0', '1-1'], []])
  })

  test('a rate-limited upload sends small pieces, so that the store does not consider the connection idle and close it', async () => {
    const settings = { 'remote.log.manager.copy.max.bytes.per.second': 10_000 }
    const leader = await TieredLeader.start({ settings, config: { 'segment.bytes': 60_000 } })
    await leader.write(2, { bytes: 50_000 })
    const sizes: number[] = []
    const put = leader.bucket.put.bind(leader.bucket)
    leader.bucket.put = (key, body) =>
      put(key, {
        ...body,
        async *chunks() {
          for await (const chunk of body.chunks()) {
            sizes.push(chunk.length)
            yield chunk
          }
        }
      })
    await leader.pass(30_000)
    for (let step = 0; step < 40; step++) await leader.pass(200)
    expect([leader.objects, Math.max(...sizes)]).toEqual([['0-0'], 2000])
  })

  test('a new leader uploads only the batches that the bucket lacks, even if its segment boundaries differ', async () => {
    const first = await TieredLeader.start()
    await first.write(3)
    await first.round()
    const second = await TieredLeader.start({ after: first, config: { 'segment.bytes': 800 } })
    await second.write(6)
    const all = await second.readAll()
    await second.round()
    expect([second.objects, second.log.localStartOffset]).toEqual([['0-0', '1-1', '2-4'], 5])
    expect((await second.readAll()).length).toBe(all.length)
  })
})

describe('a failing bucket', () => {
  test.each(['list', 'put'])(
    'AutoMQ#2402: segments stay local while %s is forbidden, and uploads resume afterwards',
    async (kind) => {
      const leader = await TieredLeader.start()
      leader.before = refuse(kind, 'forbidden')
      await leader.write(4)
      for (let round = 0; round < 2; round++) await leader.round()
      const activity = kind === 'put' ? 'upload' : 'list'
      expect(leader.report).toMatchObject({
        localStartOffset: 0,
        toUpload: { segments: 3 },
        problems: [{ activity, sinceMs: leader.time.nowMs - 30_000 }]
      })
      expect(leader.metric(`gregor_tier_failing_partitions ${activity}`)).toBe(1)
      expect(leader.logger.lines).toEqual([`tiered storage cannot ${activity}: the bucket is forbidden`])
      leader.before = () => {}
      await leader.round()
      expect(leader.report).toMatchObject({ localStartOffset: 3, problems: [] })
    }
  )

  test('aiven#820: a hanging upload is aborted, reported and retried', async () => {
    const leader = await TieredLeader.start()
    leader.before = ({ kind }) => (kind === 'put' ? new Promise(() => {}) : undefined)
    await leader.write(2)
    await leader.round()
    leader.before = () => {}
    await leader.pass(120_000)
    expect(leader.logger.lines).toEqual(['tiered storage cannot upload: an upload made no progress for 120 s'])
    expect(leader.objects).toEqual(['0-0'])
  })

  test('kafka#16959: an upload that reached the bucket is counted exactly once, even if its response was lost', async () => {
    const leader = await TieredLeader.start({ config: { 'retention.bytes': 450 } })
    await leader.write(3)
    const { intercept } = leader.bucket
    leader.bucket.intercept = async (call, perform) => {
      const value = await intercept(call, perform)
      refuse('put')(call)
      return value
    }
    await leader.round()
    expect([leader.objects, leader.log.localStartOffset]).toEqual([['0-0'], 0])
    leader.bucket.intercept = intercept
    leader.before = refuse('put')
    await leader.round()
    expect([leader.objects, leader.log.logStartOffset, leader.log.localStartOffset]).toEqual([['0-0'], 0, 1])
  })

  test('if uploaded objects are missing from the bucket, uploads stop and the log start offset does not move', async () => {
    const leader = await TieredLeader.start()
    await leader.write(3)
    await leader.round()
    const objects = new Map(leader.bucket.objects)
    leader.bucket.objects.clear()
    leader.manager.becomeLeader(leader.log, 10)
    await leader.write(2)
    await leader.round()
    expect([leader.objects, leader.log.logStartOffset, leader.log.localStartOffset]).toEqual([[], 0, 2])
    expect(leader.report.problems[0]!.message).toContain('the bucket is missing offsets 0 to 1')
    await expect(leader.read(1)).rejects.toThrow('`gregor topics trim` to make the log start at 2')
    for (const [key, bytes] of objects) leader.bucket.objects.set(key, bytes)
    await leader.round()
    expect(leader.objects).toEqual(['0-0', '1-1', '2-2', '3-3'])
    expect((await leader.read(1)).nextOffset).toBe(at(2))
  })
})

describe('SegmentSurvey', () => {
  const batches = [3, 200_000, 50, 70_000].map((bytes, baseOffset) =>
    batchOf(['x'.repeat(bytes)], { baseOffset, timestamp: 10 - baseOffset })
  )
  const surveyOf = (segment: Buffer, chunkBytes: number, fromOffset = 0): SegmentSurvey => {
    const survey = new SegmentSurvey(0, fromOffset)
    while (survey.position < segment.length) {
      survey.take(
        segment.subarray(survey.position, survey.position + chunkBytes),
        survey.position + chunkBytes >= segment.length
      )
    }
    return survey
  }

  test.each([61, 100, 4096, 1 << 20])('gives the same result with chunks of %i bytes', (chunkBytes) => {
    const { index, startPosition, maxTimestampMs } = surveyOf(Buffer.concat(batches), chunkBytes, 1)
    expect({ index, startPosition, maxTimestampMs }).toEqual({
      index: [
        { position: 0, baseOffset: 1, timestampBeforeMs: -1 },
        { position: batches[1]!.length, baseOffset: 2, timestampBeforeMs: 9 }
      ],
      startPosition: batches[0]!.length,
      maxTimestampMs: 9
    })
  })

  test.each([61, 100, 4096, 70_000, 1 << 20])(
    'computes the checksum of the uploaded bytes with chunks of %i bytes',
    (chunkBytes) => {
      const firsts = [0, 1, 2, 3]
      expect(firsts.map((first) => surveyOf(Buffer.concat(batches), chunkBytes, first).crc32c)).toEqual(
        firsts.map((first) => crc32c(Buffer.concat(batches.slice(first))))
      )
    }
  )

  test.each([
    ['a flipped bit', (segment: Buffer) => segment.fill(0, 1000, 1001)],
    ['a wrong length', (segment: Buffer) => segment.fill(0x7f, 8, 9)],
    ['a truncated segment', (segment: Buffer) => segment.subarray(0, -1)]
  ])('detects %s', (_, damage) => {
    expect(() => surveyOf(damage(Buffer.concat(batches)), 4096)).toThrow(DamagedBatchError)
  })
})
