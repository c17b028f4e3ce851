import type { Fetched, FetchPosition, PartitionReader } from '@gregor/client'

/** A source of records to print. */
export interface RecordSource {
  /** Whether there is, or may be, more to read. */
  pending(unfinished: (position: FetchPosition) => boolean): boolean
  /** The next records of the unfinished partitions, perhaps none. */
  next(unfinished: (position: FetchPosition) => boolean): Promise<readonly Fetched[]>
  /** All records of a partition before this position are printed. */
  printed(position: FetchPosition): void
  /** Rejects when the positions could not be committed. */
  close(): Promise<void>
}

/** A source that reads partitions without a group. With `readsAhead` it asks for the next records while others are printed. */
export function ungrouped(reader: PartitionReader, { readsAhead }: { readonly readsAhead: boolean }): RecordSource {
  let asked: Promise<readonly Fetched[]> | undefined
  return {
    pending: (unfinished) => asked !== undefined || reader.positions.some(unfinished),
    async next(unfinished) {
      const fetched = await (asked ?? reader.next(unfinished))
      asked = readsAhead && reader.positions.some(unfinished) ? reader.next(unfinished) : undefined
      // It may fail before it is awaited.
      asked?.catch(() => {})
      return fetched
    },
    printed() {},
    close: () => Promise.resolve()
  }
}
