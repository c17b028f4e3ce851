import type { Effect, Now } from '../../runtime/core.ts'
import type { GroupOutput } from '../events.ts'
import type { GroupInput } from '../inputs.ts'
import { MemberSessions } from '../member-sessions.ts'
import type { GroupRecord } from '../records.ts'
import type { HeldResponseInput } from './inputs.ts'
import type { CallOutcome, StateTask } from './state-calls.ts'

export interface RunningJob {
  readonly task: StateTask
  /** An administrator has asked for it. The group stays empty until it ends. */
  readonly isRequested: boolean
  readonly finish: (
    outcomes: readonly CallOutcome[],
    now: Now
  ) => readonly Effect<GroupRecord, GroupInput, GroupOutput>[]
  timer?: number
}

/** The soft state of a share group, which a failover may lose. */
export interface ShareSoftState {
  readonly sessions: MemberSessions<GroupInput>
  /** Heartbeats whose answers wait for the states of their partitions, by member id. */
  readonly held: Map<string, { readonly timer: number; readonly input: HeldResponseInput }>
  /** The one change to the group's states that is under way. */
  job: RunningJob | undefined
  /** Requests that wait for the end of the job. */
  readonly waiting: GroupInput[]
  upkeepTimer: number | undefined
  /** How many jobs have failed in a row, and why the last one did. */
  failure: { readonly count: number; readonly message: string } | undefined
  /** The highest epoch of a state that an earlier group of this name has left behind. */
  foreignStateEpoch: number
  /** What the target assignment was last found to agree with. */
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
