import { isUtf8 } from 'node:buffer'

/** Larger data counts as binary: parsing and escaping take many times its memory, and stop the event loop. */
export const TEXT_BYTES_MAX = 4 << 20

/** The bytes as one line, if they are JSON. Numbers, repeated keys and their order stay as they were written. */
export function asJsonLine(bytes: Buffer): string | undefined {
  if (bytes.length > TEXT_BYTES_MAX || !isUtf8(bytes)) return undefined
  const text = bytes.toString()
  try {
    JSON.parse(text)
  } catch {
    return undefined
  }
  return oneLine(text)
}

/** JSON has line breaks only between its tokens. */
export const oneLine = (json: string): string => json.replaceAll(/[\r\n][ \t]*/g, '')

export const asBase64 = (bytes: Buffer): string => `"${bytes.toString('base64')}"`

/** A string, or `{"base64": …}` for what is not UTF-8. */
export function asText(bytes: Buffer): string {
  return bytes.length <= TEXT_BYTES_MAX && isUtf8(bytes)
    ? JSON.stringify(bytes.toString())
    : `{"base64":${asBase64(bytes)}}`
}
