import { createReader } from './wire-reader.ts'

/**
 * Splits an encoded message into views that have at most `fieldsMax` top-level fields each. Every view is a valid
 * message of the same type, so the elements of a long repeated field can be decoded a few at a time.
 */
export function* splitMessage(bytes: Uint8Array, fieldsMax: number): Generator<Uint8Array, void> {
  const reader = createReader(bytes)
  while (reader.pos < reader.len) {
    const start = reader.pos
    for (let fields = 0; fields < fieldsMax && reader.pos < reader.len; fields++) reader.skipType(reader.uint32() & 7)
    yield bytes.subarray(start, reader.pos)
  }
}
