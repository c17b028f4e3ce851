import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterAll, describe, expect, test } from '@jest/globals'
import {
  BATCH,
  type BatchRules,
  buildRecordBatch,
  CompressionCodec,
  computeCrc,
  ErrorCode,
  prepareBatch
} from '@gregor/protocol'
import { BatchPreparer } from '../../../src/io/threads/batch-preparer.ts'

/** Worker threads can run only compiled code. */
const preparer = new BatchPreparer(new URL('../../../dist/io/threads/batch-worker.js', import.meta.url))
afterAll(() => preparer.close())

const gzip: BatchRules = {
  needsKeys: true,
  timestamps: undefined,
  compression: { codec: CompressionCodec.GZIP, level: 9 }
}
const unpackedBytesMax = 10_000_000

function batchOf(key: string | null, bytes: number): Buffer {
  const record = { key: key === null ? null : Buffer.from(key), value: Buffer.alloc(bytes, key ?? ''), timestamp: 1 }
  return buildRecordBatch({ records: [record] })
}

describe('the batch preparer thread', () => {
  test('gives the same results as prepareBatch, in order, for many concurrent batches', async () => {
    const batches = Array.from({ length: 20 }, (_value, index) => batchOf(`key ${index}`, 1000 + index * 10_000))
    const expected = batches.map((batch) => {
      const result = prepareBatch(batch, gzip, unpackedBytesMax)
      return result.ok && result.value
    })
    const order: number[] = []
    const prepared = await Promise.all(
      batches.map(async (batch, index) => {
        const result = await preparer.prepare(batch, gzip, unpackedBytesMax)
        order.push(index)
        return result.ok && result.value.equals(expected[index] as Buffer)
      })
    )
    expect(prepared).toEqual(batches.map(() => true))
    expect(order).toEqual([...order].sort((one, other) => one - other))
  })

  test('returns the given buffer if nothing changes, and a corrected copy otherwise', async () => {
    const rules = { ...gzip, compression: undefined }
    const batch = batchOf('a', 5000)
    const unchanged = await preparer.prepare(batch, rules, unpackedBytesMax)
    expect(unchanged.ok && unchanged.value === batch).toBe(true)
    const low = Buffer.from(batch)
    low.writeBigInt64BE(0n, BATCH.MAX_TIMESTAMP)
    low.writeUInt32BE(computeCrc(low), BATCH.CRC)
    const corrected = await preparer.prepare(low, rules, unpackedBytesMax)
    expect(corrected.ok && corrected.value.equals(batch)).toBe(true)
  })

  test('initializes its own zstd codec', async () => {
    const rules = { ...gzip, compression: { codec: CompressionCodec.ZSTD, level: 1 } }
    expect(await preparer.prepare(batchOf('a', 5000), rules, unpackedBytesMax)).toMatchObject({ ok: true })
  })

  test('reports which records are rejected', async () => {
    expect(await preparer.prepare(batchOf(null, 10), gzip, unpackedBytesMax)).toMatchObject({
      ok: false,
      error: { code: ErrorCode.INVALID_RECORD, recordErrors: [{ batchIndex: 0 }] }
    })
  })

  test('if the thread dies, its current batch fails, and the thread is restarted for the next batch', async () => {
    const deadly = undefined as unknown as BatchRules
    const lost = await Promise.allSettled([
      preparer.prepare(batchOf('a', 10), deadly, unpackedBytesMax),
      preparer.prepare(batchOf('a', 10), gzip, unpackedBytesMax)
    ])
    expect(lost.map(({ status }) => status)).toEqual(['rejected', 'rejected'])
    expect(await preparer.prepare(batchOf('a', 10), gzip, unpackedBytesMax)).toMatchObject({ ok: true })
  })

  test('if the thread cannot start because no file descriptor is available, its batches stay queued and the start is retried', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'gregor-thread-'))
    const [entry, mark] = [join(directory, 'worker.mjs'), join(directory, 'started')]
    const worker = new URL('../../../dist/io/threads/batch-worker.js', import.meta.url).href
    await writeFile(
      entry,
      `import { existsSync, writeFileSync } from 'node:fs'
      if (!existsSync('${mark}')) {
        writeFileSync('${mark}', '')
        throw new Error('Worker initialization failure: EMFILE')
      }
      await import('${worker}')`
    )
    const late = new BatchPreparer(pathToFileURL(entry))
    const prepared = await Promise.all([1, 2, 3].map(() => late.prepare(batchOf('a', 1000), gzip, unpackedBytesMax)))
    expect(prepared.map(({ ok }) => ok)).toEqual([true, true, true])
    await late.close()
    await rm(directory, { recursive: true })
  })

  test('receives a limited number of bytes at a time, but still accepts a single batch that exceeds the limit', async () => {
    const large = Array.from({ length: 4 }, () => preparer.prepare(batchOf('a', 5_000_000), gzip, unpackedBytesMax))
    for (const result of await Promise.all(large)) expect(result.ok).toBe(true)
  })
})
