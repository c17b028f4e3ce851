export interface QuorumNode {
  readonly id: number
  readonly address: string | null
  readonly directoryId: string | null
  /** False for observers, which replicate the metadata log but do not vote. */
  readonly isVoter: boolean
  /** `unknown` if there is no leader, because only the leader knows the state of the members. */
  readonly state: 'leading' | 'following' | 'silent' | 'unknown'
  readonly lag: string | null
  readonly heardMs: number | null
}

export interface QuorumView {
  /** Null if this broker cannot reach a leader. `members` then contains the last known members. */
  readonly leader: { readonly id: number; readonly epoch: number; readonly highWatermark: string } | null
  readonly members: readonly QuorumNode[]
  /** The number of additional voter failures that the quorum can tolerate. */
  readonly spare: number
  readonly summary: string
}

export interface QuorumResponse extends Omit<QuorumView, 'members'> {
  /** `afterChange` is what `summary` would be if the member were promoted to voter or demoted to observer. */
  readonly members: readonly (QuorumNode & { readonly afterChange: string })[]
  /** A bootstrap address for Kafka's command-line tools. */
  readonly bootstrap: string
  readonly denied: { readonly alter?: string | undefined }
}
