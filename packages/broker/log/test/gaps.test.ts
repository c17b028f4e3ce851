import { expect, test } from '@jest/globals'
import { silentLogger } from '@gregor/base'
import { ErrorCode, setBaseOffset, setLeaderEpoch } from '@gregor/protocol'
import { CorruptLogError, type LogConfig, type MemoryFileSystem, memoryFileSystem } from '../src/index.ts'
import { compacted } from './support/compacted-log.ts'
import { append, at, batchOf, flushed, openLogs, orders, smallLog, valuesOf } from './support/logs.ts'

function batchAt(offset: number): Buffer {
  const batch = batchOf([`v${offset}`], { key: Buffer.from('k') })
  setBaseOffset(batch, 0, offset)
  setLeaderEpoch(batch, 0, 0)
  return batch
}

async function idle(disk: MemoryFileSystem): Promise<void> {
  for (let before = -1; before !== disk.operations; await new Promise(setImmediate)) before = disk.operations
}

const forFollower = { maxBytes: 1 << 20, minOneBatch: true, checkCrc: true }

test('before a follower accepts the first offset gap, it durably records that its log may have gaps, so that they survive a crash', async () => {
  const disk = memoryFileSystem()
  const log = await (await openLogs(disk)).open(orders, smallLog)
  // Offset 4 differs from offset 0 by one bit. In a log without gaps, recovery treats that as damage.
  expect(log.appendAsFollower(batchAt(4), 0)).toMatchObject({ error: { code: ErrorCode.OFFSET_NOT_AVAILABLE } })
  await idle(disk)
  expect(log.appendAsFollower(batchAt(4), 0).ok).toBe(true)
  await flushed(log)
  expect(await valuesOf(await (await openLogs(disk.crash())).open(orders, smallLog))).toEqual(['4:v4'])
})

test('replicated offset gaps survive a crash, even if the cleanup policy has changed from compact to delete', async () => {
  const disk = memoryFileSystem()
  const log = await (await openLogs(disk)).open(orders, compacted)
  expect(log.appendAsFollower(batchAt(4)).ok).toBe(true)
  await idle(disk)
  expect(await valuesOf(await (await openLogs(disk.crash())).open(orders, smallLog))).toEqual(['4:v4'])
})

test.each<[string, LogConfig]>([
  ['compacted', compacted],
  ['uncompacted', smallLog]
])(
  'the follower of a %s topic rejects records if the leader started reading beyond the log end offset of the follower',
  async (_, config) => {
    const log = await (await openLogs(memoryFileSystem())).open(orders, config)
    expect(log.appendAsFollower(batchAt(4), 2)).toMatchObject({ error: { code: ErrorCode.OFFSET_OUT_OF_RANGE } })
  }
)

/** Creates a log with three batches and no compaction. Then changes its file while the broker is stopped. */
async function reopenedWith(change: (file: Buffer, batchBytes: number) => Buffer) {
  const disk = memoryFileSystem()
  const logs = await openLogs(disk)
  const written = await logs.open(orders, smallLog)
  for (const value of 'abc') append(written, [value])
  await logs.close()
  const path = '/data/orders-0/00000000000000000000.log'
  const before = await disk.readFile(path)
  const after = change(Buffer.from(before), before.length / 3)
  const file = await disk.open(path, 'write')
  await file.truncate(0)
  await file.write([after], 0)
  await file.close()
  const warnings: string[] = []
  const logger = { ...silentLogger, warn: (_: object, message: string) => void warnings.push(message) }
  return { log: await (await openLogs(disk, { logger })).open(orders, smallLog), warnings }
}

test('a leader warns about an unexplained gap, and lets followers replicate it', async () => {
  const { log, warnings } = await reopenedWith((file, bytes) =>
    Buffer.concat([file.subarray(0, bytes), file.subarray(2 * bytes)])
  )
  expect(log.mayHaveGaps).toBe(false)
  expect((await log.read(at(0), { ...forFollower, upTo: at(3) })).nextOffset).toBe(3)
  expect(log.mayHaveGaps).toBe(true)
  expect(warnings).toContainEqual(expect.stringContaining('offsets are missing'))
})

test('a leader treats a wrong base offset as corruption instead of sending it to followers as an offset gap', async () => {
  const { log } = await reopenedWith((file) => {
    setBaseOffset(file, 0, 1)
    return file
  })
  await expect(log.read(at(0), { ...forFollower, upTo: at(3) })).rejects.toThrow(CorruptLogError)
})
