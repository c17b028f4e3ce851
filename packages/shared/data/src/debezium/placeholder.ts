import { createHash } from 'node:crypto'
import { JsonNumber } from '../json/value.ts'
import { isList, isMap } from '../types/access.ts'
import type { Value } from '../types/schema.ts'

export const DEFAULT_PLACEHOLDER = '__debezium_unavailable_value'
/** Its value is a JSON array of the columns whose real values look like the placeholder. */
export const LITERAL_HEADER = '__gregor.literal'

/** Recognizes the forms in which Debezium marks a large value that Postgres left out of an update (TOAST). */
export function placeholderTest(placeholder: string): (value: Value) => boolean {
  const bytes = placeholder.startsWith('hex:') ? Buffer.from(placeholder.slice(4), 'hex') : Buffer.from(placeholder)
  const text = bytes.toString()
  const texts = [text, bytes.toString('base64'), bytes.toString('hex'), JSON.stringify({ [text]: text }), uuidOf(bytes)]
  const lengths = new Set(texts.map(({ length }) => length))
  const isByte = (item: Value, index: number): boolean =>
    (item instanceof JsonNumber ? item.value : typeof item === 'bigint' ? Number(item) : item) === bytes.readInt8(index)
  const test = (value: Value): boolean => {
    if (typeof value === 'string') return lengths.has(value.length) && texts.includes(value)
    if (typeof value !== 'object' || value === null) return false
    if (value instanceof Uint8Array) return bytes.equals(value)
    if (isMap(value)) return value.size === 1 && value.get(text) === text
    if (!isList(value)) return false
    return (value.length === 1 && test(value[0]!)) || (value.length === bytes.length && value.every(isByte))
  }
  return bytes.length === 0 ? () => false : test
}

/**
 * In a UUID array, the placeholder is a single element: the name-based UUID (RFC 4122 version 3) of the placeholder
 * bytes.
 */
export function uuidOf(bytes: Buffer): string {
  const hash = createHash('md5').update(bytes).digest()
  hash[6] = (hash[6]! & 0x0f) | 0x30
  hash[8] = (hash[8]! & 0x3f) | 0x80
  return hash.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
}
