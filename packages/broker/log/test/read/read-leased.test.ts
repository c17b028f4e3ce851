import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { bufferPool, type FileHandle } from '@gregor/base'
import { memoryFileSystem } from '../../src/index.ts'
import { readLeased } from '../../src/read/read-leased.ts'
import { seededRandom } from '../../../../../test/support/seeded-random.ts'

const MEBIBYTE = 1024 * 1024
const content = Buffer.alloc(4 * MEBIBYTE + 1234, seededRandom(1).bytes(65_537))

/** The position and length of the last read of the file. */
let requested: readonly [number, number] | undefined
let file: FileHandle

beforeAll(async () => {
  const stored = await memoryFileSystem().open('/file', 'create')
  await stored.write([content], 0)
  const read: FileHandle['read'] = (target, position) => {
    requested = [position, target.length]
    return stored.read(target, position)
  }
  file = { ...stored, read }
})
afterAll(() => {
  bufferPool.allocateAligned = undefined
})

describe.each([
  ['without', undefined],
  ['with', (bytes: number) => Buffer.alloc(bytes, 0xee)]
])('an uncached read %s aligned memory', (_, allocateAligned) => {
  beforeAll(() => {
    bufferPool.allocateAligned = allocateAligned
  })

  test('returns exactly the requested range, and stops at the end of the file', async () => {
    const random = seededRandom(2)
    const edges = [0, 1, 4095, 4096, content.length - MEBIBYTE, content.length - 1, content.length, content.length + 9]
    const lengths = [MEBIBYTE - 1, MEBIBYTE, MEBIBYTE + 1, 2 * MEBIBYTE, 2 * MEBIBYTE + 1]
    const ranges = [
      ...edges.flatMap((position) => lengths.map((length) => ({ position, length }))),
      ...Array.from({ length: 30 }, () => ({
        position: random.int(content.length),
        length: MEBIBYTE / 2 + random.int(2 * MEBIBYTE)
      }))
    ]
    for (const { position, length } of ranges) {
      const { records, lease } = await readLeased(file, position, length, 'uncached')
      const isExact = records.equals(content.subarray(position, position + length))
      expect({ position, length, isExact }).toEqual({ position, length, isExact: true })
      lease.release()
    }
  })
})

test.each([
  ['an uncached read is extended to whole blocks', MEBIBYTE, 'uncached', [4096, MEBIBYTE + 4096]],
  ['an ordinary read is not extended', MEBIBYTE, undefined, [5000, MEBIBYTE]],
  ['a read that is too large for an aligned buffer is not extended', 3 * MEBIBYTE, 'uncached', [5000, 3 * MEBIBYTE]]
] as const)('%s', async (_, length, hint, expected) => {
  bufferPool.allocateAligned = (bytes) => Buffer.alloc(bytes)
  await readLeased(file, 5000, length, hint)
  expect(requested).toEqual(expected)
})
