import { ErrorCode, errorInfo } from '@gregor/protocol'
import { groupAppendError } from '../responses.ts'
import { rejection, type Rejection, rejectionOf } from '../consumer/responses.ts'
import type { GroupContext } from '../context.ts'
import type { GroupInput } from '../inputs.ts'
import { appendShareChange, planUpkeep } from './changes.ts'
import type { TaskDoneInput } from './inputs.ts'
import type { ShareRecord } from './records.ts'
import type { ShareGroup } from './share-group.ts'
import type { RunningJob } from './soft-state.ts'
import type { CallOutcome, StateCall } from './state-calls.ts'

const JOB_TIMEOUT_MS = 30_000
const WAITING_MAX = 1000

/**
 * A job that changes a group's state on the share coordinators. A group runs one job at a time, because concurrent jobs
 * would fence each other or replace state that members are already using.
 */
interface StateJob {
  /** These records are committed before the job makes any calls, so that another coordinator can resume the job. */
  readonly records: readonly ShareRecord[]
  readonly calls: readonly StateCall[]
  readonly finish: (context: GroupContext, group: ShareGroup, outcomes: readonly CallOutcome[]) => void
  /** Responds to the administrator if the log rejects the records. Not set for jobs that the group starts itself. */
  readonly reject?: (context: GroupContext, rejection: Rejection) => void
}

export function startJob(context: GroupContext, groupId: string, { records, calls, finish, reject }: StateJob): void {
  const job: RunningJob = {
    task: { type: 'share-task', group: groupId, calls },
    isRequested: reject !== undefined,
    finish: context.later((next, outcomes) => finish(next, next.state.shareGroups.get(groupId)!, outcomes))
  }
  context.shareSoftStateOf(groupId).job = job
  appendShareChange(context, groupId, records, {
    whenComplete(next, errorCode) {
      if (errorCode === ErrorCode.NONE) return call(next, job)
      reject?.(next, rejectionOf(groupAppendError(errorCode)))
      return endJob(next, groupId)
    }
  })
}

function call(context: GroupContext, job: RunningJob): void {
  const { task } = job
  const late = rejection(ErrorCode.COORDINATOR_NOT_AVAILABLE, 'Timed out waiting for a share coordinator')
  job.timer = context.setTimer(JOB_TIMEOUT_MS, { type: 'share-task-done', task, outcomes: task.calls.map(() => late) })
  context.run(task)
}

/** Outcomes that arrive after the timeout, or that were meant for a previous coordinator, are ignored. */
export function onTaskDone(context: GroupContext, { task, outcomes }: TaskDoneInput): void {
  const { group: groupId } = task
  const soft = context.state.shareSoftState.get(groupId)
  if (soft?.job?.task !== task) return
  context.cancelTimer(soft.job.timer)
  for (const { stateEpoch = 0 } of outcomes) soft.foreignStateEpoch = Math.max(soft.foreignStateEpoch, stateEpoch)
  noteFailure(context, groupId, firstFailure(outcomes))
  context.effects.push(...soft.job.finish(outcomes, context.now))
  endJob(context, groupId)
}

/** Stores the job's result. A repeated failure is reported only once. */
function noteFailure(context: GroupContext, groupId: string, failed: Rejection | undefined): void {
  const soft = context.shareSoftStateOf(groupId)
  const before = soft.failure
  soft.failure = failed && {
    count: (before?.count ?? 0) + 1,
    message: failed.errorMessage ?? errorInfo(failed.errorCode).message
  }
  if (soft.failure === undefined || soft.failure.message === before?.message) return
  context.emit({ type: 'share-states-failed', group: groupId, reason: soft.failure.message })
}

/** Each waiting request resumes on its own timer, so that it sees the records written by the previous ones. */
function endJob(context: GroupContext, groupId: string): void {
  const soft = context.shareSoftStateOf(groupId)
  soft.job = undefined
  for (const { timer, input } of soft.held.values()) {
    context.cancelTimer(timer)
    context.setTimer(0, input)
  }
  soft.held.clear()
  for (const input of soft.waiting.splice(0)) context.setTimer(0, input)
  planUpkeep(context, groupId)
}

/** Queues a request to be retried when the group's current job finishes. Returns false if no job is running. */
export function waitForJob(
  context: GroupContext,
  groupId: string,
  { input, reject }: { readonly input: GroupInput; readonly reject: (rejection: Rejection) => void }
): boolean {
  const soft = context.state.shareSoftState.get(groupId)
  if (soft?.job === undefined) return false
  if (soft.waiting.length < WAITING_MAX) soft.waiting.push(input)
  else
    reject(
      rejection(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, `Too many requests are pending for group ${groupId}: try again`)
    )
  return true
}

export const firstFailure = (outcomes: readonly Rejection[]): Rejection | undefined =>
  outcomes.find(({ errorCode }) => errorCode !== ErrorCode.NONE)
