/** A `silent` broker is not responding, but has not been fenced yet. */
export type BrokerState = 'up' | 'stopping' | 'silent' | 'fenced'

export interface BrokerDir {
  readonly path: string
  readonly failure: string | null
  readonly freeBytes: number | null
  /** Excludes the blocks that the file system reserves. */
  readonly usedBytes: number | null
  readonly totalBytes: number | null
  readonly logs: number
  readonly logBytes: number
  /** True if the directory is so low on space that writes are rejected. */
  readonly isShort: boolean
  /** True if no new logs are placed in the directory. */
  readonly isCordoned: boolean
}

export interface DirReport extends BrokerDir {
  /** The size of the disk, excluding the blocks that the file system reserves. */
  readonly capacityBytes: number | null
  readonly fullInMs: number | null
}

interface MemoryShare {
  readonly usedBytes: number
  readonly bytesMax: number
}

export interface BrokerMemoryUse {
  readonly residentBytes: number
  /** The value of `gregor.memory.max.bytes`. */
  readonly budgetBytes: number
  /** The memory limit of the broker's container or host. */
  readonly limitBytes: number
  readonly requests: MemoryShare
  readonly answers: MemoryShare
}

export interface BrokerReport {
  readonly version: string
  readonly startedMs: number
  /** The clock offset relative to the broker that serves the console. 0 if it is within the measurement error. */
  readonly clockAheadMs: number
  readonly dirs: readonly DirReport[]
  readonly memory: BrokerMemoryUse
  /** The round trips to the nodes that the broker exchanges messages with, ordered by node id. */
  readonly roundTrips: readonly { readonly peer: number; readonly rack: string | null; readonly ms: number }[]
}

export interface BrokerRow {
  readonly id: number
  readonly state: BrokerState
  readonly fencedMs: number | null
  readonly rack: string | null
  /** Null if the broker has no rack, or if no rack in the cluster has the form `site/zone`. */
  readonly site: string | null
  readonly listeners: readonly { readonly name: string; readonly address: string; readonly protocol: string }[]
  readonly isController: boolean
  readonly isDraining: boolean
  readonly leaders: number
  readonly replicas: number
  readonly inSync: number
  /** Null if the broker did not send a report. */
  readonly report: BrokerReport | null
}

export interface BrokersResponse {
  readonly clusterId: string | null
  readonly brokers: readonly BrokerRow[]
}

export interface BrokerResponse extends BrokerRow {
  readonly denied: { readonly drain?: string | undefined; readonly remove?: string | undefined }
}
