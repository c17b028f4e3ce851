import { expect, test } from '@jest/globals'
import { KeyHash } from '../../src/compact/key-hash.ts'

/**
 * Test vectors from the reference implementation (vectors_sip128). The key is 00 … 0f. The data is the sequence 00, 01
 * … with the given length.
 */
const known: readonly (readonly [number, string])[] = [
  [0, 'a3817f04ba25a8e66df67214c7550293'],
  [1, 'da87c1d86b99af44347659119b22fc45'],
  [3, '9c70b60c5267a94e5f33b6b02985ed51'],
  [8, '3b62a9ba6258f5610f83e264f31497b4'],
  [15, '5493e99933b0a8117e08ec0f97cfc3d9']
]

test.each(known)('hashes %i bytes as SipHash-2-4 does', (length, expected) => {
  const data = Buffer.from([99, ...Array(64).keys()])
  const hash = new KeyHash([0, 4, 8, 12].map((at) => data.readInt32LE(1 + at)))
  hash.of(data, 1, 1 + length)
  const bytes = Buffer.alloc(16)
  for (const [index, part] of [hash.first, hash.second, hash.third, hash.fourth].entries())
    bytes.writeInt32LE(part, index * 4)
  expect(bytes.toString('hex')).toBe(expected)
})
