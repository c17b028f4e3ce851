import type { GroupContext } from '../context.ts'
import { alterShareOffsets } from './alter-offsets.ts'
import { sendHeldResponse } from './respond-to-member.ts'
import { deleteShareOffsets } from './delete-offsets.ts'
import { describeShareGroup, listSharePartitions } from './describe.ts'
import { shareHeartbeat } from './heartbeat.ts'
import type { ShareInput } from './inputs.ts'
import { onShareSessionTimer } from './leave.ts'
import { onTaskDone } from './state-jobs.ts'
import { onUpkeepTimer } from './upkeep.ts'

export function dispatchShare(context: GroupContext, input: ShareInput): void {
  switch (input.type) {
    case 'share-heartbeat':
      return shareHeartbeat(context, input)
    case 'share-response-timer':
      return sendHeldResponse(context, input)
    case 'share-session-timer':
      return onShareSessionTimer(context, input.groupId, input.memberId)
    case 'share-describe':
      return describeShareGroup(context, input)
    case 'share-partitions':
      return listSharePartitions(context, input)
    case 'share-alter-offsets':
      return alterShareOffsets(context, input)
    case 'share-delete-offsets':
      return deleteShareOffsets(context, input)
    case 'share-upkeep-timer':
      return onUpkeepTimer(context, input.groupId)
    case 'share-task-done':
      return onTaskDone(context, input)
  }
}
