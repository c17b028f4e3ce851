import type { EndpointToPartitions } from '@gregor/protocol/messages/streams-group-heartbeat'
import type { TopologyDescription } from '@gregor/protocol/messages/streams-group-topology-description-update'
import { MemberSessions } from '../member-sessions.ts'
import type { TaskOffsets, Tasks } from './assignors/tasks.ts'
import type { StreamsTimer } from './inputs.ts'
import type { SizedTopology } from './topology/sizing.ts'
import type { Topology } from './topology/topology.ts'

/** The offsets that a member has reported to this coordinator for its local state. */
interface MemberReport {
  /** The version of the member's heartbeats. */
  readonly version: number
  readonly taskOffsets: TaskOffsets
  readonly taskEndOffsets: TaskOffsets
  /** The warm-up tasks whose lag the member does not report, by task key. */
  readonly progress: ReadonlyMap<string, WarmupProgress>
}

/** The times are on the monotonic clock. */
export interface WarmupProgress {
  readonly startMs: number
  readonly sampledMs: number
  /** Undefined until the member lists the task in its end offsets. */
  readonly offset: number | undefined
  readonly isCaughtUp: boolean
}

/** The result of checking a topology against the cluster's topics. */
export interface CheckedTopology extends SizedTopology {
  readonly topology: Topology
  /** The number of topic changes that had occurred when the topology was checked. */
  readonly topicChanges: number
  readonly metadataHash: number
}

/** The partitions that one endpoint serves, along with the inputs from which they were computed. */
export interface EndpointEntry {
  readonly checked: CheckedTopology
  readonly assignments: readonly Tasks[]
  readonly partitions: EndpointToPartitions
  readonly hash: number
}

export interface Endpoints {
  readonly epoch: number
  readonly partitions: readonly EndpointToPartitions[]
}

/** The soft state of a streams group, which may be lost in a failover. */
export interface StreamsSoftState {
  readonly sessions: MemberSessions<StreamsTimer>
  /** The rebalance timers of members that have to revoke tasks. */
  readonly rebalances: Map<string, number>
  readonly reports: Map<string, MemberReport>
  checked: CheckedTopology | undefined
  /** Undefined if the group has changed since the endpoints were last computed. */
  endpoints: Endpoints | undefined
  /** The cached entries, by address. When a member changes, only the entry of its own instance is recomputed. */
  endpointEntries: ReadonlyMap<string, EndpointEntry>
  /** The end of the initial rebalance delay, on the monotonic clock. */
  delayedUntilMs: number
  /** The member that asked the application to shut down. */
  shutdownBy: string | undefined
  description: TopologyDescription | 'too large' | undefined
  /** The earliest time at which a member may be asked for the topology description, on the monotonic clock. */
  askForDescriptionAtMs: number
}

export function createStreamsSoftState(groupId: string): StreamsSoftState {
  return {
    sessions: new MemberSessions((memberId) => ({ type: 'streams-session-timer', groupId, memberId })),
    rebalances: new Map(),
    reports: new Map(),
    checked: undefined,
    endpoints: undefined,
    endpointEntries: new Map(),
    delayedUntilMs: -Infinity,
    shutdownBy: undefined,
    description: undefined,
    askForDescriptionAtMs: -Infinity
  }
}
