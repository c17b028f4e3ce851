export type TopicHealth = 'inSync' | 'underReplicated' | 'underMinIsr' | 'offline'

/** What the metadata knows of a topic. */
export interface TopicRow {
  readonly name: string
  readonly isInternal: boolean
  readonly partitions: number
  readonly replicas: number
  /** That of its worst partition. */
  readonly health: TopicHealth
}

export interface TopicList {
  readonly topics: readonly TopicRow[]
  /** Whether ACLs decide which topics the list has. */
  readonly isFiltered: boolean
  readonly denied: { readonly create?: string | undefined }
}

/** What the leaders know of a topic. A figure is null unless all of them have told it. */
export interface TopicFigures {
  readonly name: string
  /** Of one replica. */
  readonly bytes: number | null
  readonly recordsPerSecond: number | null
  /** The largest timestamp; -1 without records. */
  readonly lastWriteMs: number | null
  /** Worst lag first. Null when none is known and a coordinator has not answered. */
  readonly groups: readonly { readonly group: string; readonly lag: string | null }[] | null
}

export interface TopicFiguresList {
  readonly topics: readonly TopicFigures[]
  readonly denied: { readonly bytes?: string | undefined }
}

export interface TopicTier {
  /** Of one replica. Null unless all leaders have told them. */
  readonly sizes: { readonly remoteBytes: number | null; readonly toUploadBytes: number } | null
  /** Each with its cause, and what to do. */
  readonly troubles: readonly string[]
  readonly denied?: string
}

export interface TopicSummary extends TopicRow {
  readonly isTiered: boolean
  /** Null without the right to see configs. */
  readonly keeps: { readonly policy: readonly string[]; readonly ms: number; readonly bytes: number } | null
  /** For how long after a deletion it could come back from the bucket; 0 = not at all. */
  readonly undeleteMs: number
  readonly denied: Readonly<Record<'read' | 'write' | 'grow' | 'delete', string | undefined>>
}

export interface TopicPartitionRow {
  readonly partition: number
  /** -1 = none. */
  readonly leader: number
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
  readonly health: TopicHealth
  /** A sentence for each replica that is not in sync. */
  readonly gaps: readonly string[]
  /** Since when replicas are missing, if this broker saw it begin. */
  readonly sinceMs: number | null
  readonly start: string | null
  readonly end: string | null
  readonly bytes: number | null
}

export interface TopicPartitions {
  readonly partitions: readonly TopicPartitionRow[]
  readonly denied: { readonly bytes?: string | undefined; readonly why?: string | undefined }
}
