import { describe, expect, test } from '@jest/globals'
import { readInt16BE, readInt32BE, readUInt32BE } from '../../src/wire/big-endian.ts'

const edges = [0x00, 0x01, 0x7f, 0x80, 0xff]
/** Contains every sequence of four edge values. */
const bytes = Buffer.from(
  edges.flatMap((a) => edges.flatMap((b) => edges.flatMap((c) => edges.flatMap((d) => [a, b, c, d]))))
)

describe.each([
  ['readInt16BE', readInt16BE, 2],
  ['readInt32BE', readInt32BE, 4],
  ['readUInt32BE', readUInt32BE, 4]
] as const)('%s', (method, read, width) => {
  test('returns the same values as the Buffer method', () => {
    const positions = Array.from({ length: bytes.length - width + 1 }, (_, at) => at)
    expect(positions.map((at) => read(bytes, at))).toEqual(positions.map((at) => bytes[method](at)))
  })

  test.each([-1, 0.5, Number.NaN, bytes.length - width + 1, bytes.length])('rejects the position %d', (at) => {
    expect(() => read(bytes, at)).toThrow(expect.objectContaining({ code: 'ERR_OUT_OF_RANGE' }))
  })
})
