import type { BrokerId, Clock, Logger, Metrics, Random, Scheduler } from '@gregor/base'
import type { Authorizer, BrokerMemory, BrokerPort, MetadataSource } from '@gregor/kafka-api'
import type { BrokerConfig } from '@gregor/config'
import type { Caller } from './caller.ts'

/** Per-node state that routes share. */
export interface Part<State> {
  open(node: HttpNode): State
  /** Called during shutdown, while the node is still serving Kafka requests. */
  close?(state: State): void | Promise<void>
}

export interface HttpNode {
  readonly nodeId: BrokerId
  readonly version: string
  readonly config: BrokerConfig
  /** The metadata is not filtered by permissions. */
  readonly metadata: MetadataSource
  /** Undefined if no authorizer is configured. */
  readonly authorizer: Authorizer | undefined
  /** Sends inter-broker requests, which are not subject to permission checks. */
  readonly brokers: BrokerPort
  readonly clock: Clock
  readonly scheduler: Scheduler
  /** A cryptographically secure source of randomness. */
  readonly random: Random
  readonly logger: Logger
  readonly metrics: Metrics
  /** The number of records that producers have written to this broker since it started. */
  readonly recordsIn: () => number
  /** The maximum number of concurrent HTTP connections. */
  readonly connectionsMax: number
  /** Services keep files that can be rebuilt in subdirectories of this directory, which may not exist yet. */
  readonly cacheDirectory: string
  /** The ports and directories that this node uses on its host. Connectors are not allowed to access them. */
  readonly local: {
    readonly ports: readonly number[]
    /** True if only clients on this host can use the broker. */
    readonly isLoopbackOnly: boolean
    readonly dataDirectories: readonly string[]
  }
  /** The broker's memory budget. Request bodies and unsent responses are already counted against it. */
  readonly memory: BrokerMemory
  /** The caller that represents the broker itself. It has all permissions. */
  readonly self: Caller
  /** Returns the caller for a job's requests. It has the owner's permissions, and can use the job's own resources. */
  actForJob(job: { readonly owner: string; readonly ownerAddress: string }, jobResources: readonly string[]): Caller
  /** Aborts when the node starts to shut down. */
  readonly stopping: AbortSignal
  /** Returns the state of a `Part`, which is opened on first use. */
  part<State>(part: Part<State>): State
}
