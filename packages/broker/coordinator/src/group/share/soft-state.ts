import type { Effect, Now } from '../../runtime/core.ts'
import type { GroupOutput } from '../events.ts'
import type { GroupInput } from '../inputs.ts'
import { MemberSessions } from '../member-sessions.ts'
import type { GroupRecord } from '../records.ts'
import type { HeldResponseInput } from './inputs.ts'
import type { CallOutcome, StateTask } from './state-calls.ts'

export interface RunningJob {
  readonly task: StateTask
  /** True if an administrator requested the job. The group stays empty until the job ends. */
  readonly isRequested: boolean
  readonly finish: (
    outcomes: readonly CallOutcome[],
    now: Now
  ) => readonly Effect<GroupRecord, GroupInput, GroupOutput>[]
  timer?: number
}

/** The soft state of a share group, which may be lost in a failover. */
export interface ShareSoftState {
  readonly sessions: MemberSessions<GroupInput>
  /** Heartbeats whose responses are delayed until the member's partitions are initialized. Keyed by member id. */
  readonly held: Map<string, { readonly timer: number; readonly input: HeldResponseInput }>
  /** The state change that is in progress. A group runs at most one at a time. */
  job: RunningJob | undefined
  /** The requests that are waiting for the job to end. */
  readonly waiting: GroupInput[]
  upkeepTimer: number | undefined
  /** The number of consecutive failed jobs, and the last error message. */
  failure: { readonly count: number; readonly message: string } | undefined
  /** The highest state epoch of any earlier group with the same name. */
  foreignStateEpoch: number
  /** The inputs that were used the last time the target assignment was checked. */
  checkedInputs: string
}

export function createShareSoftState(groupId: string): ShareSoftState {
  return {
    sessions: new MemberSessions((memberId) => ({ type: 'share-session-timer', groupId, memberId })),
    held: new Map(),
    job: undefined,
    waiting: [],
    upkeepTimer: undefined,
    failure: undefined,
    foreignStateEpoch: 0,
    checkedInputs: ''
  }
}
