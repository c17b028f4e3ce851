import { ok } from '@gregor/base'
import { expect, test } from '@jest/globals'
import { encodeText } from '../../src/records/encode.ts'

test.each([
  ['text', '', ''],
  ['json', '[ 1.10 ]', '[ 1.10 ]'],
  ['hex', '61 6A\n', 'aj'],
  ['base64', 'YQ==', 'a']
] as const)('encodes %s %j as %j', (encoding, text, bytes) => {
  expect(encodeText(text, encoding)).toEqual(ok(Buffer.from(bytes)))
})

test.each([
  ['json', '{a}'],
  ['hex', '616'],
  ['hex', '0x61'],
  ['base64', 'Y'],
  ['base64', 'YQ==YQ==']
] as const)('rejects %s %j instead of truncating it', (encoding, text) => {
  expect(encodeText(text, encoding).ok).toBe(false)
})
