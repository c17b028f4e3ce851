import { expect, test } from '@jest/globals'
import { decodeConfigFile } from '../../src/config/decode-file.ts'

const text = 'node.id=1\nlog.dirs=/Zürich\n'
const marked = `\ufeff${text}`

test.each([
  ['UTF-8', Buffer.from(text)],
  ['UTF-8 with a BOM', Buffer.from(marked)],
  ['UTF-16 with a BOM, little endian', Buffer.from(marked, 'utf16le')],
  ['UTF-16 with a BOM, big endian', Buffer.from(marked, 'utf16le').swap16()],
  ['UTF-16 without a BOM, little endian', Buffer.from(text, 'utf16le')],
  ['UTF-16 without a BOM, big endian', Buffer.from(text, 'utf16le').swap16()],
  ['Latin-1', Buffer.from(text, 'latin1')]
])('%s is decoded correctly', (_, bytes) => {
  expect(decodeConfigFile(bytes)).toBe(text)
})

test('an empty file decodes to an empty string', () => {
  expect(decodeConfigFile(Buffer.alloc(0))).toBe('')
})
