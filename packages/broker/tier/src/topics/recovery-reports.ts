import type { Gap } from '../core/recovery.ts'

export interface RecoveryOptions {
  readonly dryRun: boolean
  /** A partition with gaps begins after the last one, and its earlier objects are deleted. */
  readonly acceptLoss: boolean
}

export interface RestoreRequest extends RecoveryOptions {
  /** As in `s3://name/prefix`. */
  readonly from: string
  /** Names or ids; none = all. */
  readonly topics: readonly string[]
  /** Take the prefix even from a cluster that lives. */
  readonly force: boolean
}

export interface RecoveredPartition {
  readonly partition: number
  readonly startOffset: number
  /** The offset of the next record. Those that had it and later ones were not uploaded. */
  readonly endOffset: number
  readonly bytes: number
  /** The largest timestamp in its last object; null = it has none. */
  readonly newestMs: number | null
  readonly gaps: readonly Gap[]
}

export interface RecoveredTopic {
  readonly name: string
  readonly topicId: string
  /** `exists`: the cluster has it already. `deleted`: it is left so. In a dry run `restored` means that it would be. */
  readonly outcome: 'restored' | 'exists' | 'deleted' | 'failed'
  /** Sentences: what is not as it was, or why it has failed. */
  readonly remarks: readonly string[]
  readonly partitions: readonly RecoveredPartition[]
}

export interface RestoreReport {
  /** The cluster that owned the prefix; null = this one. */
  readonly formerCluster: string | null
  /** When that cluster last showed that it lived; null = unknown. */
  readonly lastSeenMs: number | null
  readonly topics: readonly RecoveredTopic[]
  /** Its topics that were not tiered, and the first of their names; null = unknown. */
  readonly otherTopics: { readonly count: number; readonly names: readonly string[] } | null
}

export interface DeletedTopic {
  readonly name: string
  readonly topicId: string
  readonly partitions: number
  readonly deletedMs: number
  /** From then on its objects are deleted. */
  readonly untilMs: number
}
