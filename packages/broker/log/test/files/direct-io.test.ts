import { BLOCK_BYTES } from '@gregor/base'
import { expect, test } from '@jest/globals'
import { alignChunks } from '../../src/files/direct-io.ts'
import { seededRandom } from '../../../../../test/support/seeded-random.ts'

const noise = Buffer.from(seededRandom(1).bytes(65_537))

/** Copies the bytes to `byteOffset` in a buffer of their own. */
function placeAt(byteOffset: number, bytes: Uint8Array): Uint8Array {
  const view = new Uint8Array(byteOffset + bytes.length).subarray(byteOffset)
  view.set(bytes)
  return view
}

test('alignChunks copies only the blocks that span two aligned chunks', () => {
  const data = Buffer.alloc(200 * BLOCK_BYTES, noise)
  const cuts = [0, 262_000, 524_000, data.length]
  const chunks = cuts.slice(1).map((end, index) => placeAt(cuts[index]! % BLOCK_BYTES, data.subarray(cuts[index], end)))
  const stage = new Uint8Array(1 << 20)
  const views = alignChunks(chunks, stage, () => true)
  expect(Buffer.concat(views).equals(data)).toBe(true)
  expect(views.filter(({ buffer }) => buffer === stage.buffer).map(({ length }) => length)).toEqual([4096, 4096])
})

test('alignChunks returns a prefix of any mix of chunks as aligned blocks, and stops early only at a full stage', () => {
  for (let seed = 0; seed < 2000; seed++) {
    const random = seededRandom(seed)
    const data = Buffer.alloc((1 + random.int(20)) * BLOCK_BYTES, noise)
    const stage = new Uint8Array((1 + random.int(12)) * BLOCK_BYTES)
    const aligned = new Set<ArrayBufferLike>([stage.buffer])
    const chunks: Uint8Array[] = []
    for (let position = 0; position < data.length; position += chunks.at(-1)!.length) {
      const nearBoundary = (1 + random.int(3)) * BLOCK_BYTES - (position % BLOCK_BYTES) + random.int(3) - 1
      const length = [random.int(100), random.int(5 * BLOCK_BYTES), nearBoundary][random.int(3)]!
      const byteOffset = random.int(4) === 0 ? random.int(BLOCK_BYTES) : position % BLOCK_BYTES
      chunks.push(placeAt(byteOffset, data.subarray(position, position + length)))
      if (random.int(4) > 0) aligned.add(chunks.at(-1)!.buffer)
    }
    const views = alignChunks(chunks, stage, (buffer) => aligned.has(buffer))
    const result = Buffer.concat(views)
    const staged = Buffer.concat(views.filter(({ buffer }) => buffer === stage.buffer))
    expect({
      seed,
      isPrefix: result.equals(data.subarray(0, result.length)),
      isComplete: result.length === data.length || staged.length === stage.length,
      isAligned: views.every(
        ({ buffer, byteOffset, length }) =>
          aligned.has(buffer) && byteOffset % BLOCK_BYTES === 0 && length % BLOCK_BYTES === 0
      )
    }).toEqual({ seed, isPrefix: true, isComplete: true, isAligned: true })
  }
})
