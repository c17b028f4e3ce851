import type { PartitionHealth } from '@gregor/admin/health'
import type { GroupListResponse, GroupRow, LagBound } from '../groups/responses.ts'

export interface TopicRow {
  readonly name: string
  readonly isInternal: boolean
  readonly partitions: number
  readonly replicas: number
  readonly health: PartitionHealth
  /** Null unless the topic is a read-only mirror. */
  readonly mirror: { readonly link: string; readonly forwardsWrites: boolean } | null
}

export interface TopicList {
  readonly topics: readonly TopicRow[]
  /** True if the list is filtered by ACLs. */
  readonly isFiltered: boolean
  readonly denied: { readonly create?: string | undefined }
}

/** Topic statistics from the partition leaders. A value is null unless all leaders reported it. */
export interface TopicFigures {
  readonly name: string
  /** The size of one replica. */
  readonly bytes: number | null
  readonly recordsPerSecond: number | null
  /** The largest timestamp, or -1 if there are no records. */
  readonly lastWriteMs: number | null
  /** Sorted by lag, largest first. Null if no groups were found and at least one coordinator did not respond. */
  readonly groups: readonly { readonly group: string; readonly lag: string | null; readonly bound: LagBound }[] | null
}

/** The lag covers only this topic. */
export interface TopicGroup extends GroupRow {
  /** True if the group still has offsets in the topic, but its members no longer subscribe to the topic. */
  readonly isUnsubscribed: boolean
}

export interface TopicGroups extends GroupListResponse {
  readonly groups: readonly TopicGroup[]
}

export interface TopicFiguresList {
  readonly topics: readonly TopicFigures[]
  readonly denied: { readonly bytes?: string | undefined }
}

export interface TopicTier {
  /** The sizes of one replica. Null unless all leaders reported them. */
  readonly sizes: { readonly remoteBytes: number | null; readonly toUploadBytes: number } | null
  readonly troubles: readonly string[]
  readonly denied?: string
}

export interface TopicSummary extends TopicRow {
  readonly isTiered: boolean
  /** Null if the caller is not allowed to read the topic's configs. */
  readonly keeps: { readonly policy: readonly string[]; readonly ms: number; readonly bytes: number } | null
  /** How long after deletion the topic can still be restored from the bucket. 0 if it cannot be restored. */
  readonly undeleteMs: number
  /** The share groups that write their dead letters to this topic. */
  readonly deadLettersOf: readonly string[]
  readonly denied: Readonly<Record<'read' | 'write' | 'grow' | 'delete', string | undefined>>
}

export interface TopicPartitionRow {
  readonly partition: number
  /** -1 if there is no leader. */
  readonly leader: number
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
  /** The replicas whose broker is fenced or does not respond. */
  readonly down: readonly number[]
  readonly health: PartitionHealth
  /** A sentence for each replica that is not in sync. */
  readonly gaps: readonly string[]
  /** The time when the partition became under-replicated, if this broker observed it. */
  readonly sinceMs: number | null
  readonly start: string | null
  readonly end: string | null
  readonly bytes: number | null
}

export interface TopicPartitions {
  readonly partitions: readonly TopicPartitionRow[]
  readonly denied: { readonly bytes?: string | undefined; readonly why?: string | undefined }
}
