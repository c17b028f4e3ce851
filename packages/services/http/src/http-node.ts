import type { Metrics, Random } from '@gregor/base'
import type { Authorizer, BrokerMemory } from '@gregor/kafka-api'
import type { ServiceNode } from '@gregor/runtime'
import type { Caller } from './caller.ts'

/** Per-node state that routes share. */
export interface Part<State> {
  open(node: HttpNode): State
  /** Called during shutdown, while the node is still serving Kafka requests. */
  close?(state: State): void | Promise<void>
}

export interface HttpNode extends ServiceNode {
  readonly version: string
  /** Undefined if no authorizer is configured. */
  readonly authorizer: Authorizer | undefined
  /** A cryptographically secure source of randomness. */
  readonly random: Random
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
  /** Returns the state of a `Part`, which is opened on first use. */
  part<State>(part: Part<State>): State
}
