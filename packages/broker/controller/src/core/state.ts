import type { BrokerId, Random } from '@gregor/base'
import type { BrokerConfig } from '@gregor/config'
import type { MetadataStore } from '@gregor/metadata'
import type { ReplicaLoads } from './balance/replica-loads.ts'
import type { BrokerSessions } from './broker-sessions.ts'
import { isDraining } from './draining.ts'
import type { MutationAllowance } from './mutation-quotas.ts'

/** The state for operations. They read it and return records; only replay changes the image. */
export interface ControllerState {
  /** Includes changes that are proposed but not committed yet. */
  readonly image: MetadataStore
  readonly sessions: BrokerSessions
  /** How large partitions are, for balance. */
  readonly loads: ReplicaLoads
  /** This node's own config: also the defaults of topics that set nothing themselves. */
  readonly config: BrokerConfig
  /** The features that members of the quorum support (`supportedFeatures`), as far as this node has heard from them. */
  readonly memberFeatures: ReadonlyMap<BrokerId, string>
}

/** The input of an operation besides the state. */
export interface OperationContext {
  /** Of the monotonic clock. */
  readonly nowMs: number
  /** Of the calendar. */
  readonly wallMs: number
  /** The index in the metadata log that its first record will have. */
  readonly index: number
  readonly random: Random
  /** How many partitions the request may create or delete; undefined = any number. */
  readonly allowance?: MutationAllowance
}

/** Whether a broker may lead partitions now. */
export function canLead(state: Pick<ControllerState, 'image'>, broker: BrokerId): boolean {
  const registration = state.image.brokers.get(broker)
  return registration !== undefined && !registration.fenced && !registration.inControlledShutdown
}

/** Whether a broker may be given more partitions to lead: it has room for the records of their producers, and is to stay. */
export function canTakeOver(state: Pick<ControllerState, 'image' | 'sessions'>, broker: BrokerId): boolean {
  return canLead(state, broker) && state.sessions.get(broker)?.lacksRoom !== true && !isDraining(state.image, broker)
}
