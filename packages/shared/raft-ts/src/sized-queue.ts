/** This overhead is added to the size of each entry, so that byte limits also bound the number of empty entries. */
const ENTRY_OVERHEAD_BYTES = 16

/** Returns the size of an entry for the purpose of the byte limits. */
export function entryBytes(entry: { readonly data: Uint8Array }): number {
  return entry.data.byteLength + ENTRY_OVERHEAD_BYTES
}

/** Returns the total size of the entries for the purpose of the byte limits. */
export function totalBytes(entries: readonly { readonly data: Uint8Array }[]): number {
  let bytes = 0
  for (const entry of entries) bytes += entryBytes(entry)
  return bytes
}

/** Returns the entries in the range [from, to), up to `bytesMax` bytes. Always returns at least one entry. */
export function sliceWithin<Item extends { readonly data: Uint8Array }>(
  entries: readonly Item[],
  { from, to, bytesMax }: { readonly from: number; readonly to: number; readonly bytesMax: number }
): readonly Item[] {
  let bytes = 0
  let end = from
  for (let entry = entries[end]; entry !== undefined && end < to; entry = entries[end]) {
    bytes += entryBytes(entry)
    if (bytes > bytesMax && end > from) break
    end += 1
  }
  return entries.slice(from, end)
}

/** Tracks the count and total size of in-flight log ranges, each identified by its last index. */
export class SizedQueue {
  private items: { readonly index: number; readonly bytes: number }[] = []
  private head = 0
  private bytesSum = 0

  /** Indexes must be added in increasing order. */
  add(index: number, bytes: number): void {
    this.items.push({ index, bytes })
    this.bytesSum += bytes
  }

  /** Drops all ranges that end at or before `index`. */
  freeUpTo(index: number): void {
    for (let item = this.items[this.head]; item !== undefined && item.index <= index; item = this.items[this.head]) {
      this.bytesSum -= item.bytes
      this.head += 1
    }
    if (this.head * 2 > this.items.length) {
      this.items = this.items.slice(this.head)
      this.head = 0
    }
  }

  clear(): void {
    this.items = []
    this.head = 0
    this.bytesSum = 0
  }

  get count(): number {
    return this.items.length - this.head
  }

  get bytes(): number {
    return this.bytesSum
  }
}
