import type { Schema, Value } from '@gregor/data'

export interface Header {
  readonly key: string
  readonly value: Uint8Array | null
}

/**
 * Set by a source on the records of a read of a whole table, and on the table's changes during that read. From the
 * first record on, the topic mentions every row that the table has, so a copy can remove all other rows once it has
 * seen the last record. A truncate is a read with one record. A read that is abandoned has no last record.
 */
export interface ReadMark {
  readonly isFirst?: boolean
  readonly isLast?: boolean
  /** Set on the last record if the read left out rows that the table has. */
  readonly isIncomplete?: boolean
  /**
   * The record exists only to end the read: it says that the table is empty, or repeats a row. It is not needed in a
   * topic that had no record before the read.
   */
  readonly isFiller?: boolean
}

export interface ConnectRecord {
  readonly topic: string
  /** If a source omits it, the partition is chosen by the key. */
  readonly partition?: number
  readonly timestamp?: number
  readonly keySchema: Schema | null
  readonly key: Value
  readonly valueSchema: Schema | null
  readonly value: Value
  readonly headers?: readonly Header[]
  /** The runtime turns this into headers after the transforms. A transform that makes a row into something else drops it. */
  readonly read?: ReadMark
}

export interface KafkaOffset {
  readonly topic: string
  readonly partition: number
  readonly offset: number
}

export interface SinkRecord extends ConnectRecord {
  /** Where the record was read. Unlike `topic`, this is not changed by transforms. */
  readonly origin: KafkaOffset
}
