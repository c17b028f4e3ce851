import type { Schema, Value } from '@gregor/data'
import type { ReadMark } from './reads.ts'

export interface Header {
  readonly key: string
  readonly value: Uint8Array | null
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
