import { expect, test } from '@jest/globals'
import { type BatchRules, ErrorCode } from '@gregor/protocol'
import { MemoryPool } from '../../src/memory/memory-pool.ts'
import { prepareWithin, SMALL_BYTES } from '../../src/memory/prepare-within.ts'

const poolBytes = 24 * SMALL_BYTES
const rules: BatchRules = { needsKeys: true, timestamps: undefined, compression: undefined }

/**
 * Fakes a batch that decompresses to `unpackedBytes`. Each attempt to prepare the batch records the size limit and how
 * much of the pool is in use.
 */
function setUp(unpackedBytes: number) {
  const requests = new MemoryPool({ bytesMax: poolBytes })
  const tries: { readonly bound: number; readonly used: number }[] = []
  const prepare = prepareWithin(requests, async (batch, _rules, bound) => {
    tries.push({ bound, used: requests.usedBytes })
    if (unpackedBytes <= bound) return { ok: true, value: batch }
    return { ok: false, error: { code: ErrorCode.MESSAGE_TOO_LARGE, message: `more than ${bound}` } }
  })
  return { requests, tries, prepare }
}

test('a small batch uses no memory from the request pool', async () => {
  const { prepare, tries } = setUp(SMALL_BYTES)
  expect(await prepare(Buffer.alloc(10), rules)).toMatchObject({ ok: true })
  expect(tries).toEqual([{ bound: SMALL_BYTES, used: 0 }])
})

test('a large batch counts against the request pool only while it is being decompressed', async () => {
  const { requests, prepare, tries } = setUp(10 * SMALL_BYTES)
  expect(await prepare(Buffer.alloc(10), rules)).toMatchObject({ ok: true })
  expect(await prepare(Buffer.alloc(SMALL_BYTES + 1), rules)).toMatchObject({ ok: true })
  const open = { bound: poolBytes / 2, used: poolBytes / 2 }
  expect(tries).toEqual([{ bound: SMALL_BYTES, used: 0 }, open, open])
  expect(requests.usedBytes).toBe(0)
})

test('concurrent large batches take turns, and leave half of the pool to other requests', async () => {
  const { prepare, tries } = setUp(10 * SMALL_BYTES)
  await Promise.all([1, 2, 3].map(() => prepare(Buffer.alloc(SMALL_BYTES + 1), rules)))
  expect(tries.map(({ used }) => used)).toEqual([poolBytes / 2, poolBytes / 2, poolBytes / 2])
})

test('a batch that exceeds the memory limit is rejected', async () => {
  const { requests, prepare } = setUp(poolBytes / 2 + 1)
  expect(await prepare(Buffer.alloc(10), rules)).toMatchObject({
    ok: false,
    error: { code: ErrorCode.MESSAGE_TOO_LARGE }
  })
  expect(requests.usedBytes).toBe(0)
})
