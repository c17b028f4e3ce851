export type Entry = readonly [key: Buffer, value: Buffer]

/** The keys from `from` up to, but not including, `to`. */
export interface KeyRange {
  readonly from: Buffer
  readonly to: Buffer
}

/** A sorted map on disk. It is only a cache, so it does not sync its writes and starts empty. */
export interface KeyStore {
  put(entries: readonly Entry[]): Promise<void>
  delete(keys: readonly Buffer[]): Promise<void>
  /** Returns at most `limit` entries in key order. Fewer entries may be returned if they are large. */
  read(range: KeyRange, limit: number): Promise<Entry[]>
  /** Returns every entry of a short range. */
  readAll(range: KeyRange): Promise<Entry[]>
  /** Deletes the entries, and frees their disk space. */
  clear(range: KeyRange): Promise<void>
  /** Estimates the disk space of a range, or of the whole store. */
  sizeBytes(range?: KeyRange): Promise<number>
  /** Closes the store, and removes its files. */
  destroy(): Promise<void>
}
