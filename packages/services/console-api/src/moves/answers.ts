export interface ReassignmentRow {
  readonly topic: string
  readonly partition: number
  /** The replicas before the move, to which a cancellation returns. */
  readonly original: readonly number[]
  readonly target: readonly number[]
  readonly hasLeader: boolean
  readonly copies: readonly {
    readonly broker: number
    readonly state: 'in sync' | 'copying' | 'down'
    readonly bytes: number | null
    readonly totalBytes: number | null
    readonly bytesPerSecond: number | null
  }[]
  readonly secondsLeft: number | null
}

export interface ReassignmentsAnswer {
  readonly moving: readonly ReassignmentRow[]
  /** An address for Kafka's tools. */
  readonly bootstrap: string
  readonly denied: { readonly alter?: string | undefined }
}

/** Where a partition is, and where it could go. */
export interface PlacementAnswer {
  readonly replicas: readonly number[]
  readonly minIsr: number
  readonly brokers: readonly { readonly id: number; readonly rack: string | null; readonly isFenced: boolean }[]
}
