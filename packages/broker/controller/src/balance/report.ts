export interface BalanceReport {
  readonly state: 'off' | 'waiting' | 'moving' | 'balanced'
  /** Why the balancer is waiting. */
  readonly reason: string | undefined
  readonly moving: number
  readonly moves: readonly PlannedMove[]
  /** If the brokers are still unbalanced but no further move would help, these notes explain why. */
  readonly notes: readonly string[]
  /** Replicas that must move off their brokers but currently cannot be placed anywhere else. */
  readonly stuck: readonly StuckReplica[]
}

export interface StuckReplica {
  readonly topic: string
  readonly partition: number
  readonly broker: number
  readonly text: string
}

export interface PlannedMove {
  readonly topic: string
  readonly partition: number
  readonly from: number
  readonly to: number
  readonly replicas: readonly number[]
  readonly bytes: number
  readonly text: string
}
