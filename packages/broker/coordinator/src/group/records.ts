import type { OffsetMark } from '@gregor/metadata'
import type { GroupMetadataValue } from '@gregor/protocol/messages/group-metadata-value'
import type { ConsumerRecord } from './consumer/records.ts'
import type { ShareRecord } from './share/records.ts'
import type { StreamsRecord } from './streams/records.ts'

export interface CommittedOffset {
  readonly offset: number
  /** -1 if the client did not send a leader epoch. */
  readonly leaderEpoch: number
  readonly metadata: string
  readonly commitTimestampMs: number
  /** The expiry time if OffsetCommit v2-4 specified a retention time, otherwise -1. */
  readonly expireTimestampMs: number
  /** ZERO_TOPIC_ID if the client committed by topic name. */
  readonly topicId: string
  /** Set if the offset was stored while its topic was a mirror. */
  readonly mark?: OffsetMark | undefined
}

export interface OffsetKey {
  readonly group: string
  readonly topic: string
  readonly partition: number
}

/** A record of __consumer_offsets; a null value is a tombstone. */
export type GroupRecord =
  | { readonly type: 'offset'; readonly key: OffsetKey; readonly value: CommittedOffset | null }
  | { readonly type: 'group'; readonly group: string; readonly value: GroupMetadataValue | null }
  | ConsumerRecord
  | ShareRecord
  | StreamsRecord

export type GroupLevelRecord = Exclude<GroupRecord, { readonly type: 'offset' }>
