import type { ClientContext } from '../context.ts'
import type { TopicPartition } from '../partitions.ts'
import type { AcquiredRecord } from './acquired.ts'

export type ConsumerSession = Pick<ClientContext, 'cluster' | 'clock' | 'pause' | 'newId' | 'stopping' | 'remark'>

/** Share requests identify topics by id. */
export interface SharePartition extends TopicPartition {
  readonly topicId: string
}

/** A record that this member has acquired with a time-limited lock. */
export interface Delivery extends AcquiredRecord, SharePartition {
  /** Identifies this delivery in `acknowledge`. A redelivery of the same record gets a different number. */
  readonly lock: number
  /** How long the lock lasts unless it is renewed. */
  readonly lockMs: number
}

/** `return` releases a record that no worker has started to process. The delivery does not count as an attempt. */
export type Verdict = 'accept' | 'release' | 'reject' | 'renew' | 'return'

export type Outcome =
  /** `lockMs` is the duration of a renewed lock. */
  | { readonly status: 'done'; readonly lockMs: number }
  /** The member no longer held the lock, so the acknowledgement had no effect. */
  | { readonly status: 'lost'; readonly why: string; readonly errorCode?: number | undefined }
  /** The request failed or got no response, so the acknowledgement may or may not have taken effect. */
  | { readonly status: 'failed'; readonly why: string; readonly errorCode: number | undefined }
