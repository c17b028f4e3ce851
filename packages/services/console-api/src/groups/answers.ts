export interface GroupRow {
  readonly id: string
  /** Kafka's name: Stable, Empty, Reconciling … */
  readonly state: string
  /** `classic`, `consumer` for the protocol of KIP-848, or `share`. */
  readonly type: string
  readonly topics: readonly string[]
  /** Null where the end of no partition is known. */
  readonly lag: string | null
  readonly lagSeconds: number | null
  /** Some partitions were not measured, so the lag is at least this. */
  readonly isPartial: boolean
  /** The records of a share group's lag that wait for their time, as far as leaders know them. Null in other groups. */
  readonly scheduled: number | null
}

export interface GroupListAnswer {
  readonly groups: readonly GroupRow[]
  /** Why groups or their offsets may be missing. */
  readonly missing: readonly string[]
  /** The caller sees only the groups that it may describe. */
  readonly isFiltered: boolean
}

export interface GroupPartition {
  readonly topic: string
  readonly partition: number
  /** In a share group, the first offset that is not done. */
  readonly committed: string | null
  readonly end: string | null
  /** Where an open transaction holds readers back; null without one. */
  readonly heldAt: string | null
  readonly lag: string | null
  readonly lagSeconds: number | null
  /** Offsets that were deleted before the group read them; null without any. */
  readonly expired: string | null
  readonly member: string | null
}

/** What the leader knows of one record of a share group. */
export interface RecordStory {
  readonly offset: string
  /** As in `a worker has it`. */
  readonly status: string
  /** Who has it, which try it is, and what happens next. */
  readonly details: readonly string[]
}

export type DeliveryCounts = Readonly<Record<'acquired' | 'scheduled' | 'backoff' | 'blocked' | 'archiving', number>>

export interface PartitionDeliveries {
  readonly topic: string
  readonly partition: number
  readonly counts: DeliveryCounts
  /** The record that was asked for, or else the oldest that is not done. */
  readonly record: RecordStory
  /** Why records are not delivered, or dead letters not written. */
  readonly findings: readonly string[]
}

/** Leaves out the partitions from which no member has fetched lately. */
export interface DeliveriesAnswer {
  readonly partitions: readonly PartitionDeliveries[]
  /** Why leaders may be missing. */
  readonly missing: readonly string[]
}

export interface ShareGroupFacts extends DeliveriesAnswer {
  /** Null = records that the group gives up are dropped. */
  readonly deadLetters: {
    readonly topic: string
    readonly isMissing: boolean
    readonly areCopies: boolean
    /** Why they are not written. */
    readonly fault: string | null
  } | null
}

export interface GroupMemberRow {
  readonly id: string
  readonly clientId: string
  readonly host: string
  readonly instanceId: string | null
  readonly assignment: readonly { readonly topic: string; readonly partitions: readonly number[] }[]
  readonly heardAtMs: number | null
}

export interface GroupEventRow {
  readonly atMs: number
  readonly what: string
  readonly epoch: number
  readonly detail: string
  readonly clientId: string | null
  readonly host: string | null
  /** What a member had when it left, as in `orders-0 at 17`. */
  readonly had: readonly string[]
}

export interface GroupAnswer extends GroupRow {
  readonly assignor: string
  readonly coordinator: number
  readonly partitions: readonly GroupPartition[]
  readonly members: readonly GroupMemberRow[]
  /** Newest first. Null when the coordinator did not tell it. */
  readonly history: { readonly sinceMs: number; readonly events: readonly GroupEventRow[] } | null
  readonly share: ShareGroupFacts | null
  readonly denied: { readonly move?: string | undefined; readonly delete?: string | undefined }
}

/** Null stands for "no offset". */
export interface OffsetMove {
  readonly topic: string
  readonly partition: number
  readonly from: string | null
  readonly to: string | null
}

export interface PreviewedMove extends OffsetMove {
  /** The offset that was asked for, if it is outside the log. */
  readonly wanted: string | null
  /** What the group would read next. Null when it was not looked up. */
  readonly next: NextRecord | 'end' | null
}

export interface NextRecord {
  readonly timestampMs: number
  /** Their beginnings. */
  readonly key: string | null
  readonly value: string | null
}

export interface OffsetPreviewAnswer {
  readonly moves: readonly PreviewedMove[]
  readonly isShare: boolean
}

export interface OffsetsMovedAnswer {
  /** The moves that lead back. */
  readonly undo: readonly OffsetMove[]
}

/** Offsets as they were before a change. */
export interface KeptOffsetsRow {
  readonly id: string
  readonly group: string
  readonly act: 'move' | 'delete'
  readonly principal: string
  readonly atMs: number
  readonly partitions: number
  readonly denied?: string | undefined
}
