import { err, ok, type Result } from '@gregor/base'
import { isUnicode, parseJson } from '@gregor/data'
import type { DraftEncoding } from './responses.ts'

/** Returns an error for invalid input, whereas `Buffer.from` would silently drop the invalid characters. */
export function encodeText(text: string, encoding: Exclude<DraftEncoding, 'schema'>): Result<Buffer, string> {
  if (!isUnicode(text)) return err('contains an unpaired surrogate, which cannot be encoded as UTF-8.')
  if (encoding === 'text') return ok(Buffer.from(text))
  if (encoding === 'json') {
    const parsed = parseJson(text)
    return parsed.ok ? ok(Buffer.from(text)) : err(`is not JSON: ${parsed.error}`)
  }
  const digits = text.replaceAll(/\s/g, '')
  if (encoding === 'hex') {
    const isHex = /^[\da-f]*$/i.test(digits) && digits.length % 2 === 0
    return isHex ? ok(Buffer.from(digits, 'hex')) : err('is not hex. Type two digits for each byte, as in 00 1f a0.')
  }
  const isBase64 = /^[\w+/-]*={0,2}$/.test(digits) && digits.replaceAll('=', '').length % 4 !== 1
  return isBase64 ? ok(Buffer.from(digits, 'base64')) : err('is not Base64.')
}
