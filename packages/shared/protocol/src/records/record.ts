/** One header of a record. Keys may repeat. */
export interface RecordHeader {
  readonly key: string
  /** The stored bytes of a key that is not valid UTF-8. They are written instead of `key` when the record is copied. */
  readonly rawKey?: Buffer
  readonly value: Buffer | null
}

/** A record as read from a batch. Its key, value and header values are views into the batch. */
export interface KafkaRecord {
  readonly offset: number
  readonly timestamp: number
  readonly key: Buffer | null
  readonly value: Buffer | null
  readonly headers: readonly RecordHeader[]
}

export interface NewRecord {
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers?: readonly (Omit<RecordHeader, 'value'> & { readonly value: Uint8Array | null })[]
  /** Milliseconds since 1970. */
  readonly timestamp: number
  /** The offset relative to the base offset. Defaults to the record's index in the batch. Deltas must be ascending. */
  readonly offsetDelta?: number
}
