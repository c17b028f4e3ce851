import { isUtf8 } from 'node:buffer'
import { tryParseJson } from '@gregor/base'

/** Data above this size is treated as binary, because parsing and escaping it would take too much memory and time. */
export const TEXT_BYTES_MAX = 4 << 20

/** If the bytes are JSON, returns them as one line. Preserves number formatting, duplicate keys and key order. */
export function asJsonLine(bytes: Buffer): string | undefined {
  if (bytes.length > TEXT_BYTES_MAX || !isUtf8(bytes)) return undefined
  const text = bytes.toString()
  if (tryParseJson(text) === undefined) return undefined
  // This is safe because JSON allows line breaks only between tokens.
  return text.replaceAll(/[\r\n][ \t]*/g, '')
}

export const asBase64 = (bytes: Buffer): string => `"${bytes.toString('base64')}"`

/** Returns a JSON string, or `{"base64": …}` if the bytes are not UTF-8. */
export function asText(bytes: Buffer): string {
  return bytes.length <= TEXT_BYTES_MAX && isUtf8(bytes)
    ? JSON.stringify(bytes.toString())
    : `{"base64":${asBase64(bytes)}}`
}
