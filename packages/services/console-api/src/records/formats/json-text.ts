import { isUtf8 } from 'node:buffer'

/** These limits apply to MessagePack and CBOR, in which a single byte can open a list or add an item. */
export const limits = { bytes: 8 << 20, items: 500_000, depth: 100 }

export const problems = {
  truncated: 'the data is incomplete',
  trailing: 'there are extra bytes after the first value',
  bytes: `it is larger than ${limits.bytes >> 20} MiB`,
  items: `it has more than ${limits.items} items`,
  depth: `it is nested deeper than ${limits.depth} levels`
}

/** JSON has no NaN or infinity, so those values become strings. */
export const numberJson = (text: string): string => (/\d/.test(text) ? text : `"${text}"`)

/** A byte string is shown as text if it contains text, and otherwise as `0x` followed by hex digits. */
export function bytesJson({ buffer, byteOffset, length }: Uint8Array): string {
  const data = Buffer.from(buffer, byteOffset, length)
  const text = isUtf8(data) ? data.toString() : undefined
  return text === undefined || hasControls(text) ? `"0x${data.toString('hex')}"` : JSON.stringify(text)
}

/** Whether the text has control characters other than whitespace. */
export const hasControls = (text: string): boolean => /[^\t\n\r -~\x80-\uffff]/.test(text)

/**
 * Converts the JSON text of a map key to a JSON string. Nested keys are rejected, because each level of nesting doubles
 * the number of escape characters.
 */
export function nameJson(key: string): string {
  if (key.startsWith('"')) return key
  if (key.includes('\\\\\\"')) throw new RangeError('its map keys are nested too deeply')
  return JSON.stringify(key)
}

/** Returns undefined if the time is outside the range of dates. */
export function timeJson(seconds: number, nanoseconds: number): string | undefined {
  const date = new Date(seconds * 1000)
  if (Number.isNaN(date.getTime())) return undefined
  const fraction = `.${String(nanoseconds).padStart(9, '0')}`.replace(/\.?(?:000)+$/, '')
  return `"${date.toISOString().replace('.000', fraction)}"`
}
