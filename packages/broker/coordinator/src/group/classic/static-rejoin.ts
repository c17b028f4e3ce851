import { ErrorCode } from '@gregor/protocol'
import { groupAppendError } from '../responses.ts'
import type { GroupContext } from '../context.ts'
import type { JoinInput } from '../inputs.ts'
import { GroupStateName, type ClassicGroup, type Member } from './classic-group.ts'
import { groupMetadataRecord } from './group-record.ts'
import { disconnect, emitJoin, emitRemoval, respondToJoin } from './members.ts'
import { countProtocols, selectProtocol } from './protocols.ts'
import { maybeCompleteJoin, prepareRebalance } from './rebalance.ts'
import { joinFailure, joinSuccess } from './responses.ts'
import { cancelSession, extendSession } from './session.ts'

/** From this version on, the response can tell the group leader to skip the assignment step (KIP-814). */
const SKIP_ASSIGNMENT_VERSION = 9

/** A static member that has rejoined under a new member id. The new id is not committed yet. */
interface Replacement {
  readonly groupId: string
  readonly memberId: string
  readonly requestId: JoinInput['requestId']
  /** The old member. It is restored if the log rejects the change. */
  readonly replaced: Pick<Member, 'memberId' | 'protocols' | 'sessionTimeoutMs' | 'rebalanceTimeoutMs'>
  /**
   * The id of the previous group leader. If a client does not support skipping the assignment (KIP-814), it is sent
   * this id so that it acts as a follower.
   */
  readonly leaderBefore: string
  readonly canSkipAssignment: boolean
}

/**
 * Handles a static member that joins without its member id, for example after a restart. It gets a new id, and the old
 * id is fenced (KIP-345). A stable group needs no rebalance if the selected protocol stays the same. In that case, the
 * new id is stored before the member gets its response.
 */
export function rejoinStaticMember(
  context: GroupContext,
  group: ClassicGroup,
  { replaced, member, input }: { readonly replaced: Member; readonly member: Member; readonly input: JoinInput }
): void {
  const leaderBefore = group.leaderId ?? ''
  takeOver(context, group, replaced, member)
  extendSession(context, group, member)
  switch (group.state) {
    case GroupStateName.stable: {
      const protocol = selectProtocol(group)
      if (protocol === group.protocolName) {
        const { memberId, protocols, sessionTimeoutMs, rebalanceTimeoutMs } = replaced
        const replacement: Replacement = {
          groupId: group.groupId,
          memberId: member.memberId,
          requestId: input.requestId,
          replaced: { memberId, protocols, sessionTimeoutMs, rebalanceTimeoutMs },
          leaderBefore,
          canSkipAssignment: input.version >= SKIP_ASSIGNMENT_VERSION
        }
        context.append([groupMetadataRecord(group)], {
          whenComplete: (next, errorCode) => onReplacementStored(next, replacement, errorCode)
        })
      } else
        prepareRebalance(context, group, `protocol changed to ${protocol}: static member ${member.memberId} rejoined`)
      break
    }
    case GroupStateName.completingRebalance:
      // The leader may already be assigning partitions to the old id.
      prepareRebalance(context, group, `static member rejoined during assignment: ${member.memberId}`)
      break
    case GroupStateName.preparingRebalance:
      maybeCompleteJoin(context, group)
      break
    case GroupStateName.empty:
      break
  }
}

/** Replaces a member with its new instance. Pending requests of the old instance fail with FENCED_INSTANCE_ID. */
function takeOver(context: GroupContext, group: ClassicGroup, replaced: Member, member: Member): void {
  disconnect(context, group, replaced, ErrorCode.FENCED_INSTANCE_ID)
  emitRemoval(context, group, { member: replaced, cause: 'replaced by a new instance', reason: null })
  member.assignment = replaced.assignment
  member.isNew = replaced.isNew
  swapMembers(group, replaced, member)
  emitJoin(context, group, member)
  if (member.awaitingJoin !== undefined) group.awaitingJoinCount++
}

function swapMembers(group: ClassicGroup, from: Member, to: Member): void {
  group.members.delete(from.memberId)
  group.pendingSync.delete(from.memberId)
  countProtocols(group, from.protocols, -1)
  group.members.set(to.memberId, to)
  countProtocols(group, to.protocols, 1)
  if (to.groupInstanceId !== null) group.staticMembers.set(to.groupInstanceId, to.memberId)
  if (group.leaderId === from.memberId) group.leaderId = to.memberId
}

/** If a rebalance has started in the meantime, the member joins the next generation instead. */
function onReplacementStored(context: GroupContext, replacement: Replacement, errorCode: number): void {
  const group = context.state.classicGroups.get(replacement.groupId)
  const member = group?.members.get(replacement.memberId)
  if (group?.state !== GroupStateName.stable || member?.awaitingJoin !== replacement.requestId) return
  if (errorCode !== ErrorCode.NONE) revertTakeOver(context, group, { member, replacement, errorCode })
  else respondToRejoined(context, group, member, replacement)
}

/**
 * If the member is the leader, the response tells it to skip the assignment step. If the request version does not
 * support that, the response reports the old member id as the leader. The member then acts as a follower and fetches
 * its previous assignment.
 */
function respondToRejoined(context: GroupContext, group: ClassicGroup, member: Member, replacement: Replacement): void {
  const leads = group.leaderId === member.memberId
  const response = joinSuccess(group, member)
  if (replacement.canSkipAssignment) respondToJoin(context, group, member, { ...response, skipAssignment: leads })
  else respondToJoin(context, group, member, { ...response, members: [], leader: replacement.leaderBefore })
  member.isNew = false
  extendSession(context, group, member)
}

function revertTakeOver(
  context: GroupContext,
  group: ClassicGroup,
  options: { readonly member: Member; readonly replacement: Replacement; readonly errorCode: number }
): void {
  const { member, replacement, errorCode } = options
  respondToJoin(context, group, member, joinFailure(groupAppendError(errorCode), ''))
  cancelSession(context, member)
  const restored: Member = { ...member, ...replacement.replaced, isNew: false, sessionTimer: undefined }
  swapMembers(group, member, restored)
  extendSession(context, group, restored)
}
