import type { GroupMember, StreamsFinding, StreamsWithLag } from '@gregor/admin/groups'
import type { TopicPartition } from '@gregor/client'

/** Says how the reported lag in records relates to the true lag. */
export type LagBound = 'exact' | 'atLeast' | 'upTo' | 'unknown'

interface LagFigures {
  /** Null if no partition's end offset is known. */
  readonly lag: string | null
  readonly bound: LagBound
  readonly lagSeconds: number | null
  /** True if some partitions were not measured, so the lag in seconds is a lower bound. */
  readonly isPartial: boolean
}

export interface GroupRow extends LagFigures {
  readonly id: string
  /** Kafka's name for the state, such as Stable, Empty or Reconciling. */
  readonly state: string
  /** `classic`, `consumer` (KIP-848), `share` or `streams`. */
  readonly type: string
  /** Omits the topics that the group no longer subscribes to. */
  readonly topics: readonly string[]
  /** For a share group, the number of scheduled records that the leaders have read so far. Otherwise null. */
  readonly scheduled: number | null
}

export interface GroupListResponse {
  readonly groups: readonly GroupRow[]
  readonly missing: readonly string[]
  /** True if the list contains only the groups that the caller may describe. */
  readonly isFiltered: boolean
}

export interface GroupPartition extends TopicPartition {
  /** For a share group, this is the offset of the first record that has not been fully processed. */
  readonly committed: string | null
  readonly end: string | null
  /** The offset at which an open transaction blocks consumers. Null if no transaction is open. */
  readonly heldAt: string | null
  readonly lag: string | null
  readonly lagSeconds: number | null
  /** The number of offsets that were deleted before the group read them. Null if there are none. */
  readonly expired: string | null
  /** Set if the committed offset is missing or beyond the end of the log. The lag is counted from this offset. */
  readonly countedFrom: string | null
  /** True if the group's position is unknown, so the lag counts the whole log. */
  readonly isUpperBound: boolean
  /** True if the group has members, and none of them subscribes to the topic. */
  readonly isUnsubscribed: boolean
  readonly member: string | null
}

export interface RecordDescription {
  readonly offset: string
  /** The record's status as a short phrase, for example `a worker has it`. */
  readonly status: string
  /** Sentences that say which worker holds the record, which delivery attempt this is, and what happens next. */
  readonly details: readonly string[]
}

export type DeliveryCounts = Readonly<Record<'acquired' | 'scheduled' | 'backoff' | 'blocked' | 'archiving', number>>

export interface PartitionDeliveries extends TopicPartition {
  readonly counts: DeliveryCounts
  /** The requested record. By default, the oldest unfinished record. */
  readonly record: RecordDescription
  /** The reasons why records are not being delivered or dead letters are not being written. */
  readonly findings: readonly string[]
}

/** A partition is omitted if no member has fetched from it recently. */
export interface DeliveriesResponse {
  readonly partitions: readonly PartitionDeliveries[]
  readonly missing: readonly string[]
}

export interface ShareGroupFacts extends DeliveriesResponse {
  /** The reasons why the group's state cannot be stored or read, which prevents all deliveries. */
  readonly faults: readonly string[]
  /** Null if the group has no dead-letter topic, in which case failed records are dropped. */
  readonly deadLetters: {
    readonly topic: string
    readonly isMissing: boolean
    readonly areCopies: boolean
    /** The reason why dead letters are not being written. */
    readonly fault: string | null
  } | null
}

export interface GroupMemberRow extends GroupMember {
  readonly heardAtMs: number | null
}

export interface GroupEventRow {
  readonly atMs: number
  readonly what: string
  readonly epoch: number
  readonly detail: string
  readonly clientId: string | null
  readonly host: string | null
  /** The partitions that a member owned when it left the group, for example `orders-0 at 17`. */
  readonly had: readonly string[]
}

export interface GroupResponse extends GroupRow {
  readonly assignor: string
  readonly coordinator: number
  readonly partitions: readonly GroupPartition[]
  readonly members: readonly GroupMemberRow[]
  /** The group's events, newest first. Null if the coordinator did not return the history. */
  readonly history: { readonly sinceMs: number; readonly events: readonly GroupEventRow[] } | null
  readonly share: ShareGroupFacts | null
  readonly streams: (StreamsWithLag & { readonly findings: readonly StreamsFinding[] }) | null
  readonly denied: Readonly<Partial<Record<'move' | 'delete' | 'redrive', string | undefined>>>
}

export interface RedriveResponse {
  readonly sent: number
  /** One sentence for each reason why dead letters are still pending. */
  readonly failures: readonly string[]
}

export interface TopologyNode {
  readonly kind: 'topic' | 'processor'
  readonly name: string
  /** The state stores that a processor uses. */
  readonly stores: readonly string[]
  readonly row: number
  /** May be fractional, because the nodes in each row are centered. */
  readonly column: number
  /** The indexes of the nodes that receive this node's records. */
  readonly successors: readonly number[]
}

export interface TopologyResponse {
  /** False if the application has not described its processors, so that each subtopology is a single node. */
  readonly isDescribed: boolean
  readonly subtopologies: readonly { readonly id: string; readonly nodes: readonly TopologyNode[] }[]
  readonly globalStores: readonly (readonly TopologyNode[])[]
}

/** In `from` and `to`, null means that the group has no offset. */
export interface OffsetMove extends TopicPartition {
  readonly from: string | null
  readonly to: string | null
}

export interface PreviewedMove extends OffsetMove {
  /** The offset that was requested. Set only if that offset is outside the log. */
  readonly wanted: string | null
  /** The record that the group would read next. Null if it was not looked up. */
  readonly next: NextRecord | 'end' | null
}

export interface NextRecord {
  readonly timestampMs: number
  /** `key` and `value` are truncated. */
  readonly key: string | null
  readonly value: string | null
}

export interface OffsetPreviewResponse {
  readonly moves: readonly PreviewedMove[]
  readonly isShare: boolean
}

export interface OffsetsMovedResponse {
  readonly undo: readonly OffsetMove[]
}

export interface KeptOffsetsRow {
  readonly id: string
  readonly group: string
  readonly act: 'move' | 'delete'
  readonly principal: string
  readonly atMs: number
  readonly partitions: number
  readonly denied?: string | undefined
}
