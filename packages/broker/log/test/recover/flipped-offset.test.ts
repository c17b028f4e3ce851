import { silentLogger } from '@gregor/base'
import { batchBytesOf } from '@gregor/protocol'
import { expect, test } from '@jest/globals'
import { CorruptLogError, type MemoryFileSystem, memoryFileSystem } from '../../src/index.ts'
import { compacted, put } from '../support/compacted-log.ts'
import { flushed, openLogs, orders } from '../support/logs.ts'

const SEGMENT = '/data/orders-0/00000000000000000000.log'
const config = { ...compacted, 'segment.bytes': 1 << 20 }

/** A compacted log with offsets 0 to 5 whose broker was killed. One bit of the batch at `offset` has flipped since. */
async function flipped(offset: number, bit: number): Promise<MemoryFileSystem> {
  const running = memoryFileSystem()
  const log = await (await openLogs(running)).open(orders, config)
  for (let index = 0; index < 6; index++) put(log, [`k=${index}`])
  await flushed(log)
  const disk = running.kill()
  const bytes = Buffer.from(await disk.readFile(SEGMENT))
  bytes[offset * batchBytesOf(bytes) + 7]! ^= bit
  await disk.replaceFile(SEGMENT, bytes)
  return disk
}

test.each([
  ['raises the offset of a batch in the middle', 2, 64],
  ['raises the offset of the last batch but one', 4, 2],
  ['lowers the offset of the last batch', 5, 4]
])('a compacted log is damaged if a flipped bit %s', async (_, offset, bit) => {
  await expect((await openLogs(await flipped(offset, bit))).open(orders, config)).rejects.toThrow(CorruptLogError)
})

test('a raised offset of the last batch is damage if it contradicts a checkpoint', async () => {
  const disk = await flipped(5, 64)
  await disk.replaceFile('/data/replication-offset-checkpoint', '0\n1\norders 0 6\n')
  await expect((await openLogs(disk)).open(orders, config)).rejects.toThrow('ends at offset 69 instead of 5')
})

test('a gap before the last batch is accepted with a warning if no checkpoint decides', async () => {
  const warnings: string[] = []
  const logs = await openLogs(await flipped(5, 64), {
    logger: { ...silentLogger, warn: (_, line) => void warnings.push(line) }
  })
  expect((await logs.open(orders, config)).logEndOffset).toBe(70)
  expect(warnings).toEqual([expect.stringContaining('cannot verify the offset of the last batch')])
})
