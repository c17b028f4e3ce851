import type { Random } from './ports.ts'

/** A random uuid in Kafka's text form: 22 characters of URL-safe base64, never starting with '-' (KIP-516). */
export function randomUuid(random: Random): string {
  for (;;) {
    const bytes = Buffer.from(random.bytes(16))
    bytes[6] = (bytes[6]! & 0x0f) | 0x40
    bytes[8] = (bytes[8]! & 0x3f) | 0x80
    const text = bytes.toString('base64url')
    if (!text.startsWith('-')) return text
  }
}

/** Converts a uuid from Kafka's text form to 16 bytes. Throws a RangeError if `text` is not a valid uuid. */
export function uuidToBytes(text: string): Buffer {
  const bytes = Buffer.from(text, 'base64url')
  if (bytes.length !== 16) throw new RangeError(`not a 16-byte uuid in base64: ${JSON.stringify(text)}`)
  return bytes
}

/** Derives a distinct, deterministic uuid for each value of `place`. Used when one request creates several items. */
export function uuidAt(place: number, first: string): string {
  const bytes = uuidToBytes(first)
  bytes.writeUInt32BE((bytes.readUInt32BE(12) + place) >>> 0, 12)
  return uuidFromBytes(bytes)
}

/** Returns the 16 bytes at `offset` as a uuid in Kafka's text form. */
export function uuidFromBytes(bytes: Buffer, offset = 0): string {
  return bytes.toString('base64url', offset, offset + 16)
}
