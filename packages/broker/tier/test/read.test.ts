import { BucketError } from '@gregor/s3'
import { describe, expect, test } from '@jest/globals'
import { TimestampMs } from '@gregor/base'
import { defaultBrokerConfig } from '@gregor/config'
import { memoryFileSystem, wrapFileSystem } from '@gregor/log'
import { batchesOf, buildEndTransactionBatch, buildRecordBatch } from '@gregor/protocol'
import { seededRandom } from '../../../../test/support/seeded-random.ts'
import { at, epoch } from '../../log/test/support/logs.ts'
import { type LeaderOptions, TieredLeader } from './support/tiered-leader.ts'

const MIB = 1024 * 1024

/** Creates one object with 28 batches of 1 MiB each, which is slightly more than seven chunks. */
async function largeObject(options: LeaderOptions = {}): Promise<TieredLeader> {
  const leader = await TieredLeader.start({
    ...options,
    config: { 'segment.bytes': 29 * MIB, 'max.message.bytes': 2 * MIB }
  })
  await leader.write(29, { bytes: MIB })
  await leader.round()
  leader.calls.length = 0
  return leader
}

describe('reads from the bucket', () => {
  test('return the same records as the local log, from any offset and with any limit', async () => {
    const random = seededRandom()
    const leader = await TieredLeader.start({ config: { 'segment.bytes': 400_000 } })
    for (let batch = 0; batch < 400; batch++) {
      const records = Array.from({ length: 1 + random.int(4) }, () => ({
        key: null,
        timestamp: 1,
        value: Buffer.alloc(random.int(batch % 50 === 0 ? 90_000 : 2000))
      }))
      leader.log.appendAsLeader(buildRecordBatch({ records }), { leaderEpoch: epoch(0), origin: 'client' })
    }
    await leader.commit()
    const before = await leader.readAll()
    const batches = [...batchesOf(before)]
    await leader.round()
    expect(leader.log.localStartOffset).toBeGreaterThan(700)
    for (const maxBytes of [1, 5000, MIB]) expect((await leader.readAll(maxBytes)).equals(before)).toBe(true)
    for (let offset = 0; offset < leader.log.localStartOffset; offset += 7) {
      const { position, sizeBytes } = batches.find(({ lastOffset }) => lastOffset >= offset)!
      expect(
        (await leader.read(offset, { maxBytes: 1 })).records.equals(before.subarray(position, position + sizeBytes))
      ).toBe(true)
    }
    expect(await leader.read(0, { maxBytes: 1, minOneBatch: false })).toMatchObject({
      records: { length: 0 },
      nextOffset: 0
    })
    expect(await leader.read(0, { maxBytes: 1, batchBytesMax: 10 })).toMatchObject({
      neededBytes: batches[0]!.sizeBytes
    })
  })

  test('need only one object to identify an aborted transaction, even if the abort marker is in another object', async () => {
    const leader = await TieredLeader.start()
    const producer = { producerId: 7, producerEpoch: 0 }
    await leader.write(1)
    await leader.write(1, { ...producer, baseSequence: 0, transactional: true })
    await leader.write(3)
    const marker = buildEndTransactionBatch({ ...producer, type: 0, coordinatorEpoch: 0, timestamp: leader.time.nowMs })
    leader.log.appendAsLeader(marker, { leaderEpoch: epoch(0), origin: 'coordinator' })
    await leader.commit()
    await leader.round()
    expect((await leader.read(1, { withAborted: true })).aborted).toMatchObject([
      { producerId: 7, firstOffset: 1, lastOffset: 5 }
    ])
    expect(leader.count('get')).toBe(2)
    expect((await leader.read(0, { withAborted: true })).aborted).toEqual([])
  })

  test('aiven#538, aiven#297: small reads share chunks, and chunks are prefetched for a sequential reader', async () => {
    const leader = await largeObject()
    await Promise.all([leader.read(0), leader.read(0)])
    expect(leader.count('get')).toBe(2)
    leader.before = () => new Promise(() => {})
    await leader.read(1)
    await leader.pass()
    expect(leader.count('get')).toBe(6)
  })

  test('remote.log.index.file.cache.total.size.bytes: the cache stays within the limit, and each chunk is fetched once', async () => {
    const cacheDisk = memoryFileSystem()
    await cacheDisk.makeDirectory('/cache')
    await cacheDisk.replaceFile('/cache/old.chunk', 'of an earlier process')
    const leader = await largeObject({
      cacheDisk,
      settings: { 'remote.log.index.file.cache.total.size.bytes': 16 * MIB }
    })
    expect((await leader.readAll()).length).toBeGreaterThan(29 * MIB)
    await leader.pass()
    const sizes = await Promise.all(
      (await cacheDisk.list('/cache')).map(async (name) => (await cacheDisk.stat(`/cache/${name}`))!.size)
    )
    expect(leader.metric('gregor_tier_cache_bytes')).toBe(sizes.reduce((sum, size) => sum + size))
    expect(leader.metric('gregor_tier_cache_bytes')).toBeLessThanOrEqual(16 * MIB)
    expect(leader.count('get')).toBe(1 + 8)
  })

  test.each([false, true])(
    'chunks stay intact when their buffer is reused (with disk write failures: %j)',
    async (refuses) => {
      let writes = 0
      const cacheDisk = wrapFileSystem(memoryFileSystem(), ({ kind }, work) =>
        refuses && kind === 'write' && writes++ % 2 === 0 ? Promise.reject(new Error('ENOSPC')) : work()
      )
      const config = { 'segment.bytes': 29 * MIB, 'max.message.bytes': 2 * MIB }
      const leader = await TieredLeader.start({ cacheDisk, config })
      for (let batch = 0; batch < 29; batch++) await leader.write(1, { bytes: MIB, fill: batch.toString(36) })
      const before = await leader.readAll()
      await leader.round()
      expect(leader.log.localStartOffset).toBe(28)
      for (let read = 0; read < 2; read++) expect((await leader.readAll()).equals(before)).toBe(true)
    }
  )

  test('the cache shrinks on a nearly full disk, and grows again when there is space', async () => {
    const cacheDisk = memoryFileSystem()
    const leader = await largeObject({ cacheDisk })
    let spareBytes = 2 * defaultBrokerConfig['log.dir.reserved.bytes'] + 13 * MIB
    cacheDisk.room = () => spareBytes - leader.metric('gregor_tier_cache_bytes')!
    const records = await leader.readAll()
    await leader.pass()
    expect(records.length).toBeGreaterThan(29 * MIB)
    expect(leader.metric('gregor_tier_cache_bytes')).toBeLessThanOrEqual(13 * MIB)
    spareBytes = 20 * MIB
    expect((await leader.readAll()).equals(records)).toBe(true)
    await leader.pass()
    expect(leader.metric('gregor_tier_cache_bytes')).toBeLessThanOrEqual(8 * MIB)
    spareBytes = 10_000 * MIB
    await leader.readAll()
    expect(leader.metric('gregor_tier_cache_bytes')).toBeGreaterThan(28 * MIB)
  })

  test('an idle cache shrinks when producers fill the disk', async () => {
    const cacheDisk = memoryFileSystem()
    const leader = await largeObject({ cacheDisk })
    await leader.readAll()
    await leader.pass(1000)
    expect(leader.metric('gregor_tier_cache_bytes')).toBeGreaterThan(28 * MIB)
    cacheDisk.room = () => defaultBrokerConfig['log.dir.reserved.bytes']
    await leader.pass(1000)
    expect(leader.metric('gregor_tier_cache_bytes')).toBeLessThanOrEqual(8 * MIB)
    expect((await cacheDisk.list('/cache')).length).toBeLessThanOrEqual(2)
  })

  test('the cache of an earlier process is removed at startup, even if nothing is read', async () => {
    const cacheDisk = memoryFileSystem()
    await cacheDisk.makeDirectory('/cache')
    await cacheDisk.replaceFile('/cache/0.chunk', 'of an earlier process')
    await (await TieredLeader.start({ cacheDisk })).pass()
    expect(await cacheDisk.stat('/cache/0.chunk')).toBeUndefined()
  })

  test('the cache gives up its files when another program has filled the disk', async () => {
    const cacheDisk = memoryFileSystem()
    const leader = await largeObject({ cacheDisk })
    let writes = 0
    cacheDisk.intercept(({ kind }) => {
      if (kind !== 'write' || ++writes <= 5) return
      cacheDisk.room = () => 0
      throw new Error('ENOSPC')
    })
    await leader.readAll()
    await leader.pass()
    expect(leader.metric('gregor_tier_cache_bytes')).toBeLessThanOrEqual(8 * MIB)
  })

  test('the cache uses its configured size if the free space cannot be measured', async () => {
    const cacheDisk = memoryFileSystem()
    cacheDisk.room = () => {
      throw new Error('ENOSYS')
    }
    const leader = await largeObject({ cacheDisk })
    await leader.readAll()
    expect(leader.metric('gregor_tier_cache_bytes')).toBeGreaterThan(28 * MIB)
  })

  test('lowering the cache limit frees disk space immediately', async () => {
    const leader = await largeObject()
    await leader.readAll()
    expect(leader.metric('gregor_tier_cache_bytes')).toBeGreaterThan(28 * MIB)
    leader.manager.configure({ ...defaultBrokerConfig, 'remote.log.index.file.cache.total.size.bytes': 8 * MIB })
    expect(leader.metric('gregor_tier_cache_bytes')).toBeLessThanOrEqual(8 * MIB)
  })

  test('if the cache limit is lowered while a chunk is being read, the chunk is evicted after the read', async () => {
    let reading = Promise.resolve()
    const cacheDisk = wrapFileSystem(memoryFileSystem(), ({ kind }, work) =>
      kind === 'read' ? reading.then(work) : work()
    )
    const leader = await largeObject({ cacheDisk })
    await leader.readAll()
    reading = new Promise((resolve) => void leader.time.after(1, resolve))
    const reads = [1, 5, 9, 13].map((offset) => leader.read(offset))
    await leader.pass()
    leader.manager.configure({ ...defaultBrokerConfig, 'remote.log.index.file.cache.total.size.bytes': 8 * MIB })
    await leader.pass(1)
    expect((await Promise.all(reads)).map(({ nextOffset }) => nextOffset)).toEqual([2, 6, 10, 14])
    expect(leader.metric('gregor_tier_cache_bytes')).toBeLessThanOrEqual(8 * MIB)
  })

  test.each([1, 8 * MIB])('readers can cross chunk boundaries if the cache holds %i bytes', async (bytes) => {
    const leader = await largeObject({ settings: { 'remote.log.index.file.cache.total.size.bytes': bytes } })
    const offsets = [at(3), at(11), at(19)]
    await Promise.all(offsets.map(async (offset) => leader.cold.prepare(offset)))
    for (const offset of offsets) {
      expect(leader.cold.prepare(offset)).toBeUndefined()
      expect((await leader.read(offset)).nextOffset).toBe(offset + 1)
    }
  })

  test('a batch that spans chunks is not ready until it is fully cached, so a fetch never blocks on it', async () => {
    const leader = await TieredLeader.start({ config: { 'segment.bytes': 11 * MIB, 'max.message.bytes': 6 * MIB } })
    await leader.write(3, { bytes: 5 * MIB })
    await leader.round()
    for (const offset of [0, 1]) {
      await leader.cold.prepare(at(offset))
      expect(leader.metric('gregor_tier_cache_bytes')).toBeGreaterThan((offset + 1) * 5 * MIB)
    }
  })

  test('repeated fetches share one download, so an unresponsive bucket gets few requests', async () => {
    const leader = await TieredLeader.start()
    await leader.write(100)
    await leader.round()
    leader.before = () => new Promise(() => {})
    const waits = Array.from({ length: 2 * 99 }, (_, count) => leader.cold.prepare(at(count % 99)))
    await leader.pass()
    expect([new Set(waits).size, leader.count('get')]).toEqual([64, 6 + 8])
  })

  test.each(['write', 'read'])('reads still succeed when the cache disk cannot %s', async (failing) => {
    const cacheDisk = wrapFileSystem(memoryFileSystem(), ({ kind }, work) =>
      kind === failing ? Promise.reject(new Error('EIO')) : work()
    )
    const leader = await largeObject({ cacheDisk })
    expect([...batchesOf(await leader.readAll())]).toHaveLength(29)
    expect(leader.metric('gregor_tier_cache_bytes')).toBeLessThanOrEqual(16 * MIB)
  })

  test('remote.log.manager.fetch.max.bytes.per.second: reads above the limit are delayed without errors', async () => {
    const leader = await largeObject({ settings: { 'remote.log.manager.fetch.max.bytes.per.second': MIB } })
    await leader.read(0)
    void leader.cold.prepare(at(10))
    await leader.pass(3000)
    expect(leader.cold.prepare(at(10))).toBeDefined()
    await leader.pass(1100)
    expect([leader.cold.prepare(at(10)), leader.report.problems]).toEqual([undefined, []])
  })

  test('an unavailable bucket is retried once per second, no matter how many consumers are waiting', async () => {
    const leader = await largeObject()
    leader.before = () => Promise.reject(new BucketError('unavailable', 'away'))
    for (let fetch = 0; fetch < 10; fetch++) {
      void leader.cold.prepare(at(0))
      await leader.pass(250)
    }
    expect([leader.count('get'), leader.report.problems[0]?.activity]).toEqual([2, 'read'])
    leader.before = () => {}
    await leader.pass(1000)
    expect([(await leader.read(0)).nextOffset, leader.report.problems]).toEqual([1, []])
  })

  test('redpanda#15422: a reader whose object was deleted lists the bucket again and finds the replacement', async () => {
    const leader = await TieredLeader.start()
    await leader.write(2)
    await leader.round()
    const [[key, bytes] = ['', Buffer.alloc(0)]] = leader.bucket.objects
    leader.bucket.objects.delete(key)
    leader.bucket.objects.set(`${key}ff`, bytes)
    void leader.cold.prepare(at(0))
    await leader.pass()
    await leader.pass(1000)
    expect((await leader.read(0)).nextOffset).toBe(1)
  })

  test('a damaged footer is reported and is not used for reading', async () => {
    const leader = await TieredLeader.start()
    await leader.write(2)
    await leader.round()
    for (const bytes of leader.bucket.objects.values()) bytes.fill(1, 180, 181)
    void leader.cold.prepare(at(0))
    await leader.pass()
    expect(leader.report.problems[0]!.message).toMatch(/^the footer of the object .* is damaged$/)
  })
})

describe('lookups by timestamp', () => {
  const stamps = [50, 10, 90, 20, 70, 30, 70, 40, 60, 5]
  async function stamped(settings = {}): Promise<TieredLeader> {
    const leader = await TieredLeader.start({ config: { 'segment.bytes': 230_000 }, settings })
    for (const timestamp of stamps) await leader.write(1, { timestamp, bytes: 70_000 })
    await leader.round()
    expect(leader.objects).toEqual(['0-2', '3-5', '6-8'])
    return leader
  }

  test.each([0, 1, 3, 5])('match a full scan when the log starts at offset %i', async (start) => {
    const leader = await stamped()
    await leader.log.setLogStartOffset(at(start))
    const cold = stamps.slice(0, 9).map((stamp, offset) => (offset < start ? -1 : stamp))
    for (let wanted = 0; wanted <= 95; wanted += 5) {
      expect((await leader.cold.offsetForTimestamp(TimestampMs(wanted)))?.offset ?? -1).toBe(
        cold.findIndex((stamp) => stamp >= wanted)
      )
    }
    expect((await leader.cold.maxTimestampOffset())?.offset).toBe(cold.indexOf(Math.max(...cold)))
  })

  test('remote.list.offsets.request.timeout.ms: a lookup fails after the timeout', async () => {
    const leader = await stamped({ 'remote.list.offsets.request.timeout.ms': 2000 })
    leader.before = () => new Promise(() => {})
    const outcome = leader.cold.offsetForTimestamp(TimestampMs(0)).catch((error: Error) => error.message)
    await leader.pass(2000)
    expect(await outcome).toBe('the bucket did not respond within 2000 ms')
  })
})
