export interface GroupRow {
  readonly id: string
  /** Kafka's name: Stable, Empty, Reconciling … */
  readonly state: string
  /** `classic`, or `consumer` for the protocol of KIP-848. */
  readonly type: string
  readonly topics: readonly string[]
  /** Null where the end of no partition is known. */
  readonly lag: string | null
  readonly lagSeconds: number | null
  /** Some partitions were not measured, so the lag is at least this. */
  readonly isPartial: boolean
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
