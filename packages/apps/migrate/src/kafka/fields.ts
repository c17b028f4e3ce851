import type { Reader } from '@gregor/protocol'

/** Reads a compact array. A null array is treated as empty. */
export function listOf<Item>(reader: Reader, item: () => Item): Item[] {
  return Array.from({ length: Math.max(reader.compactNullableArrayCount(1), 0) }, item)
}

export const idsOf = (reader: Reader): number[] => listOf(reader, () => reader.int32())

/** Reads a compact array of structs, skipping their tagged fields. */
export function structsOf<Item>(reader: Reader, struct: () => Item): Item[] {
  return listOf(reader, () => {
    const item = struct()
    reader.skipTaggedFields()
    return item
  })
}

/** Reads the tagged fields (KIP-482) that have a handler in `fields`, and skips the rest. */
export function readTags(reader: Reader, fields: Readonly<Record<number, () => unknown>>): void {
  for (let left = reader.taggedFieldCount(), tag = -1; left > 0; left--) {
    tag = reader.tag(tag)
    const end = reader.taggedFieldEnd()
    fields[tag]?.()
    reader.skipTaggedField(end)
  }
}
