import type { CommittedResponse } from '../../runtime/core.ts'
import { MemberSessions } from '../member-sessions.ts'

export interface ConsumerSessionTimer {
  readonly type: 'consumer-session-timer'
  readonly groupId: string
  readonly memberId: string
}

/** The request that a member of the classic protocol has to send next: JoinGroup or SyncGroup. */
export type ClassicStep = 'join' | 'sync'

interface ClassicDeadline {
  readonly timer: number
  readonly step: ClassicStep
}

/** The soft state of a consumer group, which a failover may lose. */
export interface ConsumerSoftState {
  readonly sessions: MemberSessions<ConsumerSessionTimer>
  /** Timers of members that have to give up partitions. */
  readonly rebalances: Map<string, number>
  /** The requests that members of the classic protocol have to send next, with their timers. */
  readonly classicDeadlines: Map<string, ClassicDeadline>
  /** The number of changes to topics that the group epoch includes. */
  topicChangesSeen: number
  /**
   * Topics that were created or deleted since regular expressions were last matched; undefined if that is not known.
   */
  changedTopics: Set<string> | undefined
  /**
   * Answers that wait for the newest change of the group; undefined if all changes are committed. Later answers that
   * depend on this change are added.
   */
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
