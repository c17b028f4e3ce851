export interface QuorumNode {
  readonly id: number
  readonly address: string | null
  readonly directoryId: string | null
  /** The others are observers: they copy the metadata and do not vote. */
  readonly isVoter: boolean
  /** Only a leader knows how the members are. */
  readonly state: 'leading' | 'following' | 'silent' | 'unknown'
  /** Entries behind the leader. */
  readonly lag: string | null
  readonly heardMs: number | null
}

export interface QuorumView {
  /** Null when this broker reaches none. The members are then those that it knew last. */
  readonly leader: { readonly id: number; readonly epoch: number; readonly highWatermark: string } | null
  readonly members: readonly QuorumNode[]
  /** How many more voters may fail. */
  readonly spare: number
  readonly summary: string
}

export interface QuorumAnswer extends Omit<QuorumView, 'members'> {
  /** `afterChange` is the summary if the member became a voter, or ceased to be one. */
  readonly members: readonly (QuorumNode & { readonly afterChange: string })[]
  /** An address for Kafka's tools. */
  readonly bootstrap: string
  readonly denied: { readonly alter?: string | undefined }
}
