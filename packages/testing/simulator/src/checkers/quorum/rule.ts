import type { RaftWrite } from '@gregor/controller'
import type { RaftMessage, RaftStatus } from 'raft-ts'
import type { ObservedNode } from '../../types.ts'
import type { StoredEntry, StoredLog } from './stored-log.ts'

/** A quorum member. This object survives process restarts. */
export interface Member {
  readonly node: ObservedNode
  /** The log on the member's disk. It is replaced after a wipe. */
  readonly log: StoredLog
  /**
   * The number of times that the node has lost its log, whether or not it also lost its disk. This number identifies
   * the current log.
   */
  readonly wipes: number
  readonly incarnation: number
  /** The status when this process was last observed, or undefined if it has not been observed yet. */
  readonly status: RaftStatus | undefined
}

export interface Written {
  readonly write: RaftWrite
  readonly removed: readonly StoredEntry[]
}

/** An invariant of the quorum. The rule observes a member after each event in which that member was active. */
export interface QuorumRule {
  observed?(member: Member, now: RaftStatus, before: RaftStatus | undefined): void
  sent?(member: Member, message: RaftMessage): void
  /** Called after the write has been applied to the member's log. */
  written?(member: Member, written: Written): void
  applied?(member: Member, index: number): void
}
