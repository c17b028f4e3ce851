import type { SiteRule } from '@gregor/base'
import type { KnownBroker } from '../brokers/known.ts'
import type { CopyLimit, Growth } from '../moves/copy-limits.ts'
import type { Move } from '../moves/moves.ts'
import type { PartitionState } from '../topics/partitions.ts'

export interface ReplicaFacts {
  /** The reason why the broker could not be queried. Undefined if it responded. */
  readonly unreachable?: string
  /** The size of the replica's log. Undefined if the broker has no such log. */
  readonly logBytes?: number | undefined
  readonly freeBytes?: number | undefined
  /** The replica's log directory, if it rejects records for lack of space. */
  readonly shortDir?: string | undefined
  readonly hasMissingRecords?: boolean | undefined
  /** The copy rate of a lagging replica, if it was measured. */
  readonly growth?: Growth
  readonly limits?: readonly CopyLimit[]
  readonly offlineDirs: readonly string[]
  /** The destination log directory of a move, and the number of bytes copied so far. */
  readonly move?: { readonly to: string; readonly copiedBytes: number; readonly isShort?: boolean } | undefined
}

export interface PartitionFacts {
  readonly topic: string
  readonly state: PartitionState
  readonly brokers: readonly KnownBroker[]
  readonly replicas: ReadonlyMap<number, ReplicaFacts>
  readonly minInsyncReplicas: number
  /** What `min.insync.racks` requires, if anything. */
  readonly sites?: SiteRule | undefined
  readonly leaderLogFailed?: boolean
  readonly move?: Move | undefined
}
