import { describe, expect, test } from '@jest/globals'
import * as fc from 'fast-check'
import { CompressionCodec } from '../../src/compression/codec.ts'
import { compress, decompress } from '../../src/compression/compression.ts'
import { lz4SearchBlock } from '../../src/compression/lz4-search.ts'
import { prepareZstd } from '../../src/compression/zstd.ts'

await prepareZstd()

/** Log lines that resemble each other, as in typical batches. */
const lines = Buffer.from(
  Array.from({ length: 4000 }, (_value, index) => {
    const user = (index * 7919) % 997
    return `{"time":${1_700_000_000_000 + index * 37},"user":"user-${user}","path":"/shop/${user % 31}/item/${index % 613}","status":${index % 17 === 0 ? 404 : 200}}`
  }).join('\n')
)

const bytesAt = (codec: CompressionCodec, level?: number): number => {
  const packed = compress(codec, lines, level)
  expect(decompress(codec, packed, lines.length).equals(lines)).toBe(true)
  return packed.length
}

describe('compression levels', () => {
  test.each([
    ['gzip', CompressionCodec.GZIP, [1, 6, 9]],
    ['lz4', CompressionCodec.LZ4, [1, 4, 12]],
    ['zstd', CompressionCodec.ZSTD, [-50, 1, 19]]
  ] as const)('a higher %s level produces smaller output', (_name, codec, levels) => {
    const bytes = levels.map((level) => bytesAt(codec, level))
    expect(bytes).toEqual([...bytes].sort((one, other) => other - one))
    expect(new Set(bytes).size).toBe(levels.length)
  })

  test("the default level is the same as Kafka's", () => {
    expect(bytesAt(CompressionCodec.GZIP)).toBe(bytesAt(CompressionCodec.GZIP, -1))
    expect(bytesAt(CompressionCodec.LZ4)).toBe(bytesAt(CompressionCodec.LZ4, 9))
    expect(bytesAt(CompressionCodec.ZSTD)).toBe(bytesAt(CompressionCodec.ZSTD, 3))
  })
})

describe('the lz4 match search', () => {
  const level = fc.integer({ min: 1, max: 17 })
  const through = (data: Buffer, at: number): void =>
    expect(decompress(CompressionCodec.LZ4, compress(CompressionCodec.LZ4, data, at), data.length).equals(data)).toBe(
      true
    )

  test('round-trips input of any size and pattern', () => {
    const pattern = fc.tuple(
      fc.uint8Array({ maxLength: 40 }),
      fc.integer({ min: 1, max: 3000 }),
      fc.uint8Array(),
      level
    )
    const property = fc.property(pattern, ([bytes, times, end, at]) =>
      through(Buffer.concat([...Array<Uint8Array>(times).fill(bytes), end]), at)
    )
    fc.assert(property, { numRuns: 100 })
  })

  test('round-trips input with many short matches', () => {
    const text = fc.array(fc.constantFrom(97, 98, 99), { minLength: 0, maxLength: 3000 })
    fc.assert(
      fc.property(text, level, (letters, at) => through(Buffer.from(letters), at)),
      { numRuns: 100 }
    )
  })

  test('keeps an incompressible block within its size bound', () => {
    const noise = Buffer.from(
      Array.from({ length: 65_536 }, (_value, index) => (index * index * 31 + (index >> 3)) & 255)
    )
    through(noise, 12)
    expect(lz4SearchBlock(Buffer.from([1, 2, 3]), 5)).toEqual(Buffer.from([0x30, 1, 2, 3]))
  })
})
