import type { KafkaRecord } from '@gregor/protocol'
import type { ClientContext } from '../context.ts'
import type { TopicPartition } from '../partitions.ts'

/** What a share consumer needs of a session. */
export type ConsumerSession = Pick<ClientContext, 'cluster' | 'clock' | 'pause' | 'newId' | 'stopping' | 'remark'>

/** Share requests name a topic by its id. */
export interface SharePartition extends TopicPartition {
  readonly topicId: string
}

/** A record that a member has to itself for a while. */
export interface Delivery extends KafkaRecord, TopicPartition {
  /** 1 at the first try. */
  readonly deliveryCount: number
  /** Names this delivery in `acknowledge`. Another delivery of the same record has another number. */
  readonly lock: number
  /** How long the lock lasts unless it is renewed. */
  readonly lockMs: number
}

/** What a member says about a record. */
export type Verdict = 'accept' | 'release' | 'reject' | 'renew'

/** What came of an acknowledgement. */
export type Outcome =
  /** `lockMs`: how long a renewed lock lasts. */
  | { readonly status: 'done'; readonly lockMs: number }
  /** The member no longer had the lock, so nothing has changed. */
  | { readonly status: 'lost'; readonly why: string; readonly errorCode?: number | undefined }
  /** It was refused or not answered, and may or may not have taken effect. */
  | { readonly status: 'failed'; readonly why: string; readonly errorCode: number | undefined }
