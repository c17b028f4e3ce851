import { describe, expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import { type LogManager, memoryFileSystem, type MemoryFileSystem, type PartitionLog } from '../../src/index.ts'
import { append, batchOf, epoch, flushed, openLogs, orders, readAll, smallLog } from '../support/logs.ts'
import { ManualTime } from '../../../../../test/support/manual-time.ts'

const reservedBytes = 10_000

/** A log manager with one log, on a disk with the given free space. */
async function onDisk(
  room: number,
  config: Partial<typeof smallLog> = {}
): Promise<{ disk: MemoryFileSystem; time: ManualTime; logs: LogManager; log: PartitionLog }> {
  const disk = memoryFileSystem()
  disk.room = () => room
  const time = new ManualTime()
  const isInternalTopic = (topic: string): boolean => topic === '__consumer_offsets'
  const logs = await openLogs(disk, { time, 'log.dir.reserved.bytes': reservedBytes, isInternalTopic })
  return { disk, time, logs, log: await logs.open(orders, { ...smallLog, ...config }) }
}

/** Triggers the next disk space check and waits a few event-loop iterations for it to take effect. */
async function nextLook(time: ManualTime): Promise<void> {
  time.advance(1000)
  for (let turns = 0; turns < 50; turns++) await new Promise(setImmediate)
}

const send = (log: PartitionLog, origin: 'client' | 'coordinator' = 'client'): number => {
  const sent = log.appendAsLeader(batchOf(['v']), { leaderEpoch: epoch(0), origin })
  return sent.ok ? ErrorCode.NONE : sent.error.code
}

describe('a log dir whose disk is nearly full', () => {
  test('log.dir.reserved.bytes: produce requests fail with an actionable error, but reads and restarts still work', async () => {
    const { disk, log, logs } = await onDisk(reservedBytes + 1000)
    append(log, ['kept'])
    await flushed(log)
    disk.room = () => reservedBytes - 1
    const again = await restarted(logs, disk)
    const refused = again.log.appendAsLeader(batchOf(['v']), { leaderEpoch: epoch(0), origin: 'client' })
    expect(refused).toMatchObject({ ok: false, error: { code: ErrorCode.KAFKA_STORAGE_ERROR } })
    expect(refused).toHaveProperty(
      'error.message',
      expect.stringMatching(/9999 bytes left, and log\.dir\.reserved\.bytes/)
    )
    expect((await readAll(again.log)).length).toBeGreaterThan(0)
    expect(again.log.failure).toBeUndefined()
    await again.logs.close()
  })

  test('automatically accepts records again at the amount of free space that its error names', async () => {
    const { disk, time, log, logs } = await onDisk(0)
    expect(send(log)).toBe(ErrorCode.KAFKA_STORAGE_ERROR)
    disk.room = () => 10_999
    await nextLook(time)
    expect(log.appendAsLeader(batchOf(['v']), { leaderEpoch: epoch(0), origin: 'client' })).toHaveProperty(
      'error.message',
      expect.stringMatching(/has 10999 bytes left.*writes resume at 11000 free bytes/)
    )
    disk.room = () => 11_000
    await nextLook(time)
    expect(send(log)).toBe(ErrorCode.NONE)
    await logs.close()
  })

  test('accounts for bytes appended between two checks', async () => {
    const { log, logs } = await onDisk(reservedBytes + 100)
    expect(send(log)).toBe(ErrorCode.NONE)
    append(log, ['x'.repeat(50)])
    expect(send(log)).toBe(ErrorCode.KAFKA_STORAGE_ERROR)
    await logs.close()
  })

  test.each([
    { topic: 'orders', limitBytes: reservedBytes / 2 },
    { topic: '__consumer_offsets', limitBytes: reservedBytes / 4 }
  ])('lets a follower of $topic use the reserve until $limitBytes bytes are left', async ({ topic, limitBytes }) => {
    const { disk, time, log, logs } = await onDisk(2 * reservedBytes)
    expect(send(log)).toBe(ErrorCode.NONE)
    const stamped = await readAll(log)
    const follower = await logs.open({ ...orders, topic, partition: 1 as typeof orders.partition }, smallLog)
    disk.room = () => limitBytes - 1
    await nextLook(time)
    expect(follower.appendAsFollower(stamped)).toMatchObject({
      ok: false,
      error: { code: ErrorCode.KAFKA_STORAGE_ERROR }
    })
    disk.room = () => limitBytes + stamped.length
    await nextLook(time)
    expect(follower.appendAsFollower(stamped)).toMatchObject({ ok: true })
    await logs.close()
  })

  test('lets coordinators write after followers have used up their share of the reserve', async () => {
    const { disk, time, log, logs } = await onDisk(reservedBytes / 4 + 1000)
    expect(send(log, 'coordinator')).toBe(ErrorCode.NONE)
    disk.room = () => reservedBytes / 4 - 1
    await nextLook(time)
    expect(send(log, 'coordinator')).toBe(ErrorCode.KAFKA_STORAGE_ERROR)
    await logs.close()
  })

  test('removes the files of a log that was deleted just before space ran low', async () => {
    const { disk, time, log, logs } = await onDisk(reservedBytes * 3, { 'file.delete.delay.ms': 60_000 })
    append(log, ['some value'])
    await flushed(log)
    const deleted = async () => (await disk.list('/data')).filter((name) => name.endsWith('-delete'))
    await logs.delete(orders.topicId, orders.partition)
    await nextLook(time)
    expect(await deleted()).toHaveLength(1)
    disk.room = () => 1
    await nextLook(time)
    expect(await deleted()).toEqual([])
    await logs.close()
  })

  test('applies retention immediately', async () => {
    const { disk, time, log, logs } = await onDisk(reservedBytes * 3, { 'segment.bytes': 100, 'retention.bytes': 200 })
    for (let count = 0; count < 10; count++) append(log, ['some value'])
    await flushed(log)
    log.setHighWatermark(log.logEndOffset)
    expect(log.logStartOffset).toBe(0)
    disk.room = () => 1
    await nextLook(time)
    expect(log.logStartOffset).toBeGreaterThan(0)
    await logs.close()
  })

  test.each([
    { expired: 'some', retentionBytes: 200, kept: 3 },
    { expired: 'all', retentionBytes: 0, kept: 1 }
  ])(
    'frees space if $expired segments have expired and another program has filled the disk',
    async ({ retentionBytes, kept }) => {
      const config = { 'segment.bytes': 100, 'retention.bytes': retentionBytes }
      const { disk, time, log } = await onDisk(reservedBytes * 3, config)
      for (let count = 0; count < 10; count++) append(log, ['some value'])
      await flushed(log)
      log.setHighWatermark(log.logEndOffset)
      // Let the pending checkpoints finish, so that no write is waiting when retention starts.
      for (let seconds = 0; seconds < 61; seconds++) await nextLook(time)
      disk.room = () => 0
      disk.intercept(({ kind }) => {
        if (kind === 'write' || kind === 'replace') throw Object.assign(new Error('ENOSPC'), { code: 'ENOSPC' })
      })
      await nextLook(time)
      const names = (await disk.list('/data/orders-0')).filter((name) => name.includes('.log'))
      const files = await Promise.all(names.map((name) => disk.stat(`/data/orders-0/${name}`)))
      expect(files.filter((file) => file!.size > 0)).toHaveLength(kept)
      // Neither the checkpoints nor the manifest could be written, yet the segments do not count as lost.
      let restarted = disk
      for (let restarts = 0; restarts < 2; restarts++) {
        restarted = restarted.crash()
        const options = { hasOtherReplicas: true, mustBeComplete: true }
        const reopened = await (await openLogs(restarted)).open(orders, log.config, options)
        expect(reopened.sizeBytes).toBe(log.sizeBytes)
      }
    }
  )
})

async function restarted(
  logs: LogManager,
  disk: MemoryFileSystem
): Promise<{ readonly logs: LogManager; readonly log: PartitionLog }> {
  await logs.close()
  const next = await openLogs(disk, { 'log.dir.reserved.bytes': reservedBytes })
  return { logs: next, log: await next.open(orders, smallLog) }
}
