import { ErrorCode } from '@gregor/protocol'
import type { CommittedResponse } from '../../runtime/core.ts'
import { groupAppendError } from '../responses.ts'
import type { ClassicGroup } from '../classic/classic-group.ts'
import type { GroupContext } from '../context.ts'
import { dissolveClassicGroup } from '../migration/dissolve.ts'
import { restoreAfterUpgrade } from '../migration/upgrade.ts'
import type { GroupRecord } from '../records.ts'
import { watchMembers } from './sessions.ts'

interface Change {
  readonly records: readonly GroupRecord[]
  /** The responses to send once the change is committed. */
  readonly responses: CommittedResponse[]
  /** The classic group that this change upgrades. It is restored if the log rejects the change. */
  readonly classic?: ClassicGroup | undefined
}

export function appendChange(context: GroupContext, groupId: string, change: Change): void {
  const { records, responses } = change
  context.softStateOf(groupId).pendingResponses = responses
  context.append(records, {
    responses,
    whenComplete: (next, errorCode) => onChangeStored(next, groupId, { change, errorCode })
  })
}

/** Responds to a request that changed nothing. If an earlier change is pending, the response waits for its commit. */
export function respondWhenCommitted(context: GroupContext, groupId: string, response: CommittedResponse): void {
  const { pendingResponses } = context.softStateOf(groupId)
  if (pendingResponses === undefined) context.send(response)
  else pendingResponses.push(response)
}

function onChangeStored(
  context: GroupContext,
  groupId: string,
  { change: { responses, classic }, errorCode }: { readonly change: Change; readonly errorCode: number }
): void {
  const soft = context.softStateOf(groupId)
  if (soft.pendingResponses === responses) soft.pendingResponses = undefined
  const group = context.state.consumerGroups.get(groupId)
  if (errorCode !== ErrorCode.NONE) {
    // The rollback may have undone the result of the last check for topic changes. It may also have restored members,
    // which need timers.
    soft.topicChangesSeen = -1
    soft.changedTopics = undefined
    if (group !== undefined) {
      context.emit({ type: 'change-refused', group: groupId, errorCode: groupAppendError(errorCode) })
      dissolveClassicGroup(context, groupId)
      watchMembers(context, group)
    } else if (classic !== undefined) restoreAfterUpgrade(context, classic)
  }
  if (group === undefined && soft.pendingResponses === undefined) forgetConsumerGroup(context, groupId)
}

/** Drops the soft state of a group that no longer exists or was replaced by a classic group. */
function forgetConsumerGroup(context: GroupContext, groupId: string): void {
  const { sessions, rebalances, classicDeadlines } = context.softStateOf(groupId)
  sessions.endAll(context)
  for (const timer of rebalances.values()) context.cancelTimer(timer)
  for (const { timer } of classicDeadlines.values()) context.cancelTimer(timer)
  context.state.consumerSoftState.delete(groupId)
  context.state.consumerGroups.prune(groupId)
}
