import { expect, test } from '@jest/globals'
import { Offset } from '@gregor/base'
import { append, flushed } from '../support/logs.ts'
import { meteredLog } from '../support/metered-log.ts'

const FETCH_BYTES = 256 * 1024

/** Returns an uncached log with one record of each size. */
async function logWith(sizes: readonly number[]) {
  const { log, disk } = await meteredLog()
  for (const size of sizes) append(log, ['x'.repeat(size)])
  await flushed(log)
  const read = (offset: number, { minOneBatch = false, maxBytes = FETCH_BYTES } = {}) =>
    log.read(Offset(offset), { maxBytes, upTo: log.logEndOffset, minOneBatch })
  return { log, disk, read }
}

test('a batch that exceeds the limit is not read again for each fetch that skips it', async () => {
  const { log, disk, read } = await logWith(Array.from({ length: 20 }, () => 300_000))
  for (let offset = 0; offset < 20; offset++) {
    for (let fetch = 0; fetch < 100; fetch++)
      expect(await read(offset)).toEqual({ records: Buffer.alloc(0), nextOffset: offset })
    expect((await read(offset, { minOneBatch: true })).records).toHaveLength(log.sizeBytes / 20)
  }
  expect(disk.bytesRead).toBeLessThan(2 * log.sizeBytes)
})

test('a reader with a higher limit gets the batch that another reader skipped', async () => {
  const { read } = await logWith([300_000, 300_000])
  await read(0)
  expect((await read(0, { maxBytes: 1 << 20 })).nextOffset).toBe(2)
})

test('a smaller batch that replaces a skipped batch is returned', async () => {
  const { log, read } = await logWith([100, 300_000])
  await read(1)
  await log.truncateTo(Offset(1))
  append(log, ['small'])
  await flushed(log)
  expect((await read(1)).nextOffset).toBe(2)
})

test('a read that stops before a large batch does not keep a large buffer', async () => {
  const { read } = await logWith([100, 300_000])
  const { records } = await read(0)
  expect(records.includes('x'.repeat(100))).toBe(true)
  expect(records.buffer.byteLength).toBe(4096)
})

test('a seek reads only headers until it has found its batch', async () => {
  const { disk, read } = await logWith([900_000, 900_000, 900_000])
  expect((await read(1, { maxBytes: 901_000 })).nextOffset).toBe(2)
  expect(disk.bytesRead).toBeLessThan(1_000_000)
})
