import { isUtf8 } from 'node:buffer'
import { BACKSLASH } from './json-cursor.ts'
import type { StringVector } from './vector.ts'

const SPACE = 0x20
const TILDE = 0x7e
const LOWER_X = 0x78
const HEX_DIGITS = Buffer.from('0123456789ABCDEF')
const ESCAPE_BYTES = 4

/**
 * Stores valid UTF-8 unchanged. For other data, escapes each byte that is not printable ASCII as `\xNN`, as in a BLOB.
 * Returns true if the data was escaped.
 */
export function setPrintable(vector: StringVector, row: number, bytes: Buffer, start: number, end: number): boolean {
  let allBits = 0
  for (let at = start; at < end; at++) allBits |= bytes[at]!
  if (allBits < 0x80 || isUtf8(bytes.subarray(start, end))) {
    vector.setBytes(row, bytes, start, end)
    return false
  }
  const text = escapeBytes(bytes, start, end)
  vector.setBytes(row, text, 0, text.length)
  return true
}

function escapeBytes(bytes: Buffer, start: number, end: number): Buffer {
  const text = Buffer.allocUnsafe((end - start) * ESCAPE_BYTES)
  let length = 0
  for (let at = start; at < end; at++) {
    const byte = bytes[at]!
    if (byte >= SPACE && byte <= TILDE && byte !== BACKSLASH) text[length++] = byte
    else {
      text[length++] = BACKSLASH
      text[length++] = LOWER_X
      text[length++] = HEX_DIGITS[byte >> 4]!
      text[length++] = HEX_DIGITS[byte & 0xf]!
    }
  }
  return text.subarray(0, length)
}
