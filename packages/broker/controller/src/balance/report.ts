/** What the balancer does, and would do. */
export interface BalanceReport {
  readonly state: 'off' | 'waiting' | 'moving' | 'balanced'
  /** Why it waits. */
  readonly reason: string | undefined
  readonly moving: number
  readonly moves: readonly PlannedMove[]
  /** Why brokers stay uneven though no move is left. */
  readonly notes: readonly string[]
  /** Replicas that have to leave their broker, and have no place elsewhere now. */
  readonly stuck: readonly StuckReplica[]
}

export interface StuckReplica {
  readonly topic: string
  readonly partition: number
  readonly broker: number
  /** One sentence for people. */
  readonly text: string
}

export interface PlannedMove {
  readonly topic: string
  readonly partition: number
  readonly from: number
  readonly to: number
  readonly replicas: readonly number[]
  readonly bytes: number
  /** One sentence for people. */
  readonly text: string
}
