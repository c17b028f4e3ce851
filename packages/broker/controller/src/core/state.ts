import type { BrokerId, Random } from '@gregor/base'
import type { BrokerConfig } from '@gregor/config'
import type { MetadataStore } from '@gregor/metadata'
import type { ReplicaLoads } from './balance/replica-loads.ts'
import type { BrokerSessions } from './broker-sessions.ts'
import { isDraining } from './draining.ts'
import type { MutationAllowance } from './mutation-quotas.ts'

/** The state that operations read. Operations never modify it. They return records that are replayed into the image. */
export interface ControllerState {
  /** Includes changes that are proposed but not committed yet. */
  readonly image: MetadataStore
  readonly sessions: BrokerSessions
  /** Partition sizes and write rates, for the balancer. */
  readonly loads: ReplicaLoads
  /** This node's config, which also provides the topic defaults. */
  readonly config: BrokerConfig
  /** The `supportedFeatures` of each quorum member that this node has heard from. */
  readonly memberFeatures: ReadonlyMap<BrokerId, string>
}

export interface OperationContext {
  readonly nowMs: number
  readonly wallMs: number
  /** The metadata log index that the operation's first record will get. */
  readonly index: number
  readonly random: Random
  /** Limits how many partitions the request may create or delete. Unlimited if undefined. */
  readonly allowance?: MutationAllowance
}

/** Whether a broker may lead partitions now. */
export function canLead(state: Pick<ControllerState, 'image'>, broker: BrokerId): boolean {
  const registration = state.image.brokers.get(broker)
  return registration !== undefined && !registration.fenced && !registration.inControlledShutdown
}

/**
 * Whether a broker can become the leader of more partitions. The broker must have free disk space and must not be
 * draining.
 */
export function canTakeOver(state: Pick<ControllerState, 'image' | 'sessions'>, broker: BrokerId): boolean {
  return canLead(state, broker) && state.sessions.get(broker)?.lacksRoom !== true && !isDraining(state.image, broker)
}
