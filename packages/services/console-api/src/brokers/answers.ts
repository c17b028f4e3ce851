/** A silent broker does not answer, and no controller has fenced it yet. */
export type BrokerState = 'up' | 'stopping' | 'silent' | 'fenced'

export interface BrokerDir {
  readonly path: string
  /** Why it is offline. */
  readonly failure: string | null
  readonly freeBytes: number | null
  readonly totalBytes: number | null
  readonly logs: number
  readonly logBytes: number
  /** So full that it refuses records. */
  readonly isShort: boolean
  /** It takes no new logs. */
  readonly isCordoned: boolean
}

interface MemoryShare {
  readonly usedBytes: number
  readonly bytesMax: number
}

export interface BrokerMemoryUse {
  readonly residentBytes: number
  /** `gregor.memory.max.bytes`. */
  readonly budgetBytes: number
  /** Of its container or host. */
  readonly limitBytes: number
  readonly requests: MemoryShare
  readonly answers: MemoryShare
}

export interface BrokerReport {
  readonly version: string
  readonly startedMs: number
  /** Against the broker that serves the console. 0 within the error of the measurement. */
  readonly clockAheadMs: number
  readonly dirs: readonly (BrokerDir & { readonly fullInMs: number | null })[]
  readonly memory: BrokerMemoryUse
}

export interface BrokerRow {
  readonly id: number
  readonly state: BrokerState
  readonly fencedMs: number | null
  readonly rack: string | null
  readonly listeners: readonly { readonly name: string; readonly address: string; readonly protocol: string }[]
  readonly isController: boolean
  readonly isDraining: boolean
  readonly leaders: number
  readonly replicas: number
  readonly inSync: number
  /** Null when the broker does not tell it. */
  readonly report: BrokerReport | null
}

export interface BrokersAnswer {
  readonly clusterId: string | null
  readonly brokers: readonly BrokerRow[]
}

export interface BrokerAnswer extends BrokerRow {
  readonly denied: { readonly drain?: string | undefined; readonly remove?: string | undefined }
}
