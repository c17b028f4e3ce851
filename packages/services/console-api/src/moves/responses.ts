import type { Copy } from '@gregor/admin/moves'
import type { TopicPartition } from '@gregor/client'

export interface ReassignmentRow extends TopicPartition {
  /** The replicas before the reassignment. A cancellation restores them. */
  readonly original: readonly number[]
  readonly target: readonly number[]
  readonly hasLeader: boolean
  readonly copies: readonly Copy[]
  readonly secondsLeft: number | null
}

export interface ReassignmentsResponse {
  readonly moving: readonly ReassignmentRow[]
  /** A bootstrap address for Kafka's command-line tools. */
  readonly bootstrap: string
  readonly denied: { readonly alter?: string | undefined }
}

export interface PlacementResponse {
  readonly replicas: readonly number[]
  readonly minIsr: number
  readonly brokers: readonly { readonly id: number; readonly rack: string | null; readonly isFenced: boolean }[]
}
