import type { Gap } from '../core/recovery.ts'

export interface RecoveryOptions {
  readonly dryRun: boolean
  /** If true, a partition with gaps is restored starting from the end of its last gap. Earlier objects are deleted. */
  readonly acceptLoss: boolean
  /** If true, transactions stay committed even if the bucket may lack some of their records. */
  readonly keepPartialTransactions?: boolean
}

export interface RestoreRequest extends RecoveryOptions {
  /** A URL such as `s3://name/prefix`. */
  readonly from: string
  /** Topic names or ids. An empty list means all topics. */
  readonly topics: readonly string[]
  /** If true, the prefix is taken over even if the cluster that owns it is still running. */
  readonly force: boolean
}

export interface RecoveredPartition {
  readonly partition: number
  readonly startOffset: number
  /** The offset of the next record. The original topic may have had more records, but they were never uploaded. */
  readonly endOffset: number
  readonly bytes: number
  /** The largest timestamp in the partition's last object, or null if there is none. */
  readonly newestMs: number | null
  readonly gaps: readonly Gap[]
}

export interface RecoveredTopic {
  readonly name: string
  readonly topicId: string
  /**
   * `exists`: the cluster already has the topic. `deleted`: the topic was deleted and is not restored. In a dry run,
   * `restored` means that the topic would be restored.
   */
  readonly outcome: 'restored' | 'exists' | 'deleted' | 'failed'
  /** Notes on how the restored topic differs from the original, or on why the restore failed. */
  readonly remarks: readonly string[]
  readonly partitions: readonly RecoveredPartition[]
}

export interface RestoreReport {
  /** The cluster that owned the prefix, or null if this cluster already owned it. */
  readonly formerCluster: string | null
  /** The time of that cluster's last heartbeat, or null if unknown. */
  readonly lastSeenMs: number | null
  readonly topics: readonly RecoveredTopic[]
  /** The number of non-tiered topics in that cluster, and the names of the first few. Null if unknown. */
  readonly otherTopics: { readonly count: number; readonly names: readonly string[] } | null
}

export interface DeletedTopic {
  readonly name: string
  readonly topicId: string
  readonly partitions: number
  readonly deletedMs: number
  /** The time at which the topic's objects will be deleted. */
  readonly untilMs: number
}
