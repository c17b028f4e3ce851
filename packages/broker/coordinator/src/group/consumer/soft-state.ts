import type { CommittedResponse } from '../../runtime/core.ts'
import { MemberSessions } from '../member-sessions.ts'

interface MemberTimer<Type> {
  readonly type: Type
  readonly groupId: string
  readonly memberId: string
}

export type ConsumerSessionTimer = MemberTimer<'consumer-session-timer'>
export type ConsumerRebalanceTimer = MemberTimer<'consumer-rebalance-timer'> & { readonly memberEpoch: number }
export type ClassicStepTimer = MemberTimer<'classic-step-timer'> & { readonly step: ClassicStep }

/** The request that a classic member must send next: JoinGroup or SyncGroup. */
export type ClassicStep = 'join' | 'sync'

interface ClassicDeadline {
  readonly timer: number
  readonly step: ClassicStep
}

/** The soft state of a consumer group, which may be lost in a failover. */
export interface ConsumerSoftState {
  readonly sessions: MemberSessions<ConsumerSessionTimer>
  /** The rebalance timers of members that have to revoke partitions. */
  readonly rebalances: Map<string, number>
  /** For each classic member, the request that it must send next and the timer that enforces the deadline. */
  readonly classicDeadlines: Map<string, ClassicDeadline>
  /** The number of topic changes that the group epoch already reflects. */
  topicChangesSeen: number
  /** The topics created or deleted since the regular expressions were last evaluated. Undefined if unknown. */
  changedTopics: Set<string> | undefined
  /** Responses that are held until the group's latest change is committed. Undefined if all changes are committed. */
  pendingResponses: CommittedResponse[] | undefined
}

export function createConsumerSoftState(groupId: string): ConsumerSoftState {
  return {
    sessions: new MemberSessions((memberId) => ({ type: 'consumer-session-timer', groupId, memberId })),
    rebalances: new Map(),
    classicDeadlines: new Map(),
    topicChangesSeen: -1,
    changedTopics: undefined,
    pendingResponses: undefined
  }
}
