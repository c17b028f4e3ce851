import type { BrokerId, Clock, Logger, Metrics, Random, Scheduler } from '@gregor/base'
import type { Authorizer, BrokerMemory, BrokerPort, MetadataSource } from '@gregor/kafka-api'
import type { BrokerConfig } from '@gregor/config'
import type { Caller } from './caller.ts'

/** State that routes keep in a node. */
export interface Part<State> {
  open(node: HttpNode): State
  /** Called when the node stops, while Kafka requests are still served. */
  close?(state: State): void | Promise<void>
}

/** What a node offers to routes. */
export interface HttpNode {
  readonly nodeId: BrokerId
  /** Of Gregor. */
  readonly version: string
  readonly config: BrokerConfig
  /** Not filtered by anybody's rights. */
  readonly metadata: MetadataSource
  /** Undefined where everybody may do everything. */
  readonly authorizer: Authorizer | undefined
  /** For the requests that brokers send each other. Nobody's rights are checked. */
  readonly brokers: BrokerPort
  readonly clock: Clock
  readonly scheduler: Scheduler
  /** Good enough for secrets. */
  readonly random: Random
  readonly logger: Logger
  readonly metrics: Metrics
  /** How many records producers have written to this broker since its start. */
  readonly recordsIn: () => number
  /** How many HTTP clients can be connected at once. */
  readonly connectionsMax: number
  /** Bodies of requests and unsent answers are counted already. */
  readonly memory: BrokerMemory
  /** The broker as a caller, with all rights. */
  readonly self: Caller
  /** Aborts when the node begins to stop. */
  readonly stopping: AbortSignal
  /** The state of a part, which is opened at its first use. */
  part<State>(part: Part<State>): State
}
