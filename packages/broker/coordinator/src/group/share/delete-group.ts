import { ErrorCode } from '@gregor/protocol'
import { groupResponse } from '../responses.ts'
import { rejection, type Rejection, rejectionOf } from '../consumer/responses.ts'
import type { GroupContext } from '../context.ts'
import type { DeleteGroupInput } from '../inputs.ts'
import { appendShareChange } from './changes.ts'
import { deletionOf } from './delete-states.ts'
import { SUCCESS } from './offsets-responses.ts'
import { openEmptyShareGroup } from './open-group.ts'
import type { ShareRecord } from './records.ts'
import { firstFailure, startJob, waitForJob } from './state-jobs.ts'
import { topicsWithState } from './state-partitions.ts'

/**
 * DeleteGroups (key 42) for a share group. Deletes the group's share state first, then the group itself. If the request
 * is interrupted, the state is still deleted, but the empty group remains until the request is retried.
 */
export function deleteShareGroup(context: GroupContext, input: DeleteGroupInput): void {
  const { groupId, requestId } = input
  const reject = (rejected: Rejection, now = context): void => now.respond(requestId, { groupId, ...rejected })
  const off = context.cluster.whyNoShareGroups()
  if (off !== undefined) return reject(rejection(ErrorCode.UNSUPPORTED_VERSION, off))
  const group = openEmptyShareGroup(context, groupId, { creates: false })
  if ('errorCode' in group) return reject(group)
  if (waitForJob(context, groupId, { input, reject })) return
  const topicIds = topicsWithState(group.states)
  if (topicIds.size === 0) return appendTombstones(context, input)
  startJob(context, groupId, {
    ...deletionOf(context, group, topicIds),
    reject: (next, rejected) => reject(rejected, next),
    finish(next, _group, outcomes) {
      const failure = firstFailure(outcomes)
      if (failure === undefined) appendTombstones(next, input)
      else reject(failure, next)
    }
  })
}

export function shareGroupTombstones(groupId: string): ShareRecord[] {
  const types = ['share-states', 'share-target-epoch', 'share-group'] as const
  return types.map((type) => ({ type, group: groupId, value: null }))
}

function appendTombstones(context: GroupContext, { groupId, requestId }: DeleteGroupInput): void {
  appendShareChange(context, groupId, shareGroupTombstones(groupId), {
    responses: [
      groupResponse(requestId, { groupId, ...SUCCESS }, (errorCode) => ({ groupId, ...rejectionOf(errorCode) }))
    ],
    whenComplete(next, errorCode) {
      if (errorCode === ErrorCode.NONE) next.emit({ type: 'group-deleted', group: groupId, cause: 'request' })
    }
  })
}
