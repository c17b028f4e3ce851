import type { KafkaRecord } from '@gregor/protocol'
import type { ClientContext } from '../context.ts'
import type { TopicPartition } from '../partitions.ts'

export type ConsumerSession = Pick<ClientContext, 'cluster' | 'clock' | 'pause' | 'newId' | 'stopping' | 'remark'>

/** Share requests identify topics by id. */
export interface SharePartition extends TopicPartition {
  readonly topicId: string
}

/** A record that this member has acquired with a time-limited lock. */
export interface Delivery extends KafkaRecord, TopicPartition {
  /** 1 for the first delivery. */
  readonly deliveryCount: number
  /** Identifies this delivery in `acknowledge`. A redelivery of the same record gets a different number. */
  readonly lock: number
  /** How long the lock lasts unless it is renewed. */
  readonly lockMs: number
}

export type Verdict = 'accept' | 'release' | 'reject' | 'renew'

export type Outcome =
  /** `lockMs` is the duration of a renewed lock. */
  | { readonly status: 'done'; readonly lockMs: number }
  /** The member no longer held the lock, so the acknowledgement had no effect. */
  | { readonly status: 'lost'; readonly why: string; readonly errorCode?: number | undefined }
  /** The request failed or got no response, so the acknowledgement may or may not have taken effect. */
  | { readonly status: 'failed'; readonly why: string; readonly errorCode: number | undefined }
