import { ErrorCode } from '@gregor/protocol'
import type { DescribedGroup, DescribedGroupMember } from '@gregor/protocol/messages/describe-groups'
import type { ListedGroup } from '@gregor/protocol/messages/list-groups'
import { GroupStateName, metadataOf, NO_ASSIGNMENT, type ClassicGroup } from './classic/classic-group.ts'
import { describedBy, OPERATIONS_NOT_REQUESTED } from './consumer/describe.ts'
import type { GroupContext } from './context.ts'
import { groupExists, groupIds, groupStateOf, groupTypeOf, protocolTypeOf } from './groups.ts'
import type { DescribeInput, HistoryInput, ListInput } from './inputs.ts'
import { lastHeard } from './last-heard.ts'

/** Starting with this version, an unknown group is an error. Earlier versions report it as Dead (KIP-1043). */
const GROUP_ID_NOT_FOUND_VERSION = 6

/** DescribeGroups (key 15) for one group. */
export function describeGroup(context: GroupContext, { groupId, requestId, version }: DescribeInput): void {
  const type = groupTypeOf(context.state, groupId)
  const state = type === 'classic' ? groupStateOf(context.state, groupId) : GroupStateName.dead
  if (state === GroupStateName.dead && version >= GROUP_ID_NOT_FOUND_VERSION) {
    const message =
      type === 'classic'
        ? `Group ${groupId} not found.`
        : `Group ${groupId} is not a classic group: use ${describedBy[type]}`
    context.respond(requestId, describeFailure(groupId, ErrorCode.GROUP_ID_NOT_FOUND, message))
    return
  }
  const group = context.state.classicGroups.get(groupId)
  context.respond(requestId, {
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    groupId,
    groupState: state,
    protocolType: type === 'classic' ? protocolTypeOf(context.state, groupId) : '',
    protocolData: (state === GroupStateName.stable ? group?.protocolName : undefined) ?? '',
    members: group === undefined ? [] : describeMembers(group),
    authorizedOperations: OPERATIONS_NOT_REQUESTED
  })
}

export function describeHistory(context: GroupContext, { groupId, requestId }: HistoryInput): void {
  const { loadedAtMs, history } = context.state
  const errorCode = groupExists(context.state, groupId) ? ErrorCode.NONE : ErrorCode.GROUP_ID_NOT_FOUND
  context.respond(requestId, {
    errorCode,
    sinceMs: loadedAtMs,
    events: history.of(groupId),
    members: lastHeard(context, groupId)
  })
}

export function describeFailure(groupId: string, errorCode: number, errorMessage: string | null): DescribedGroup {
  return {
    errorCode,
    errorMessage,
    groupId,
    groupState: errorCode === ErrorCode.GROUP_ID_NOT_FOUND ? GroupStateName.dead : '',
    protocolType: '',
    protocolData: '',
    members: [],
    authorizedOperations: OPERATIONS_NOT_REQUESTED
  }
}

/** Member metadata is specific to the selected protocol, and only a stable group has a selected protocol. */
function describeMembers(group: ClassicGroup): readonly DescribedGroupMember[] {
  const stable = group.state === GroupStateName.stable
  return Array.from(group.members.values(), (member) => ({
    memberId: member.memberId,
    groupInstanceId: member.groupInstanceId,
    clientId: member.clientId,
    clientHost: member.clientHost,
    memberMetadata: stable ? metadataOf(member, group.protocolName) : NO_ASSIGNMENT,
    memberAssignment: member.assignment
  }))
}

/** ListGroups (key 16) for one coordinator partition. An empty filter matches all groups; filters ignore case. */
export function listGroups(context: GroupContext, { requestId, statesFilter, typesFilter }: ListInput): void {
  const states = new Set(statesFilter.map((name) => name.toLowerCase()))
  const types = new Set(typesFilter.map((name) => name.toLowerCase()))
  const groups: ListedGroup[] = []
  for (const groupId of groupIds(context.state)) {
    const groupType = groupTypeOf(context.state, groupId)
    if (types.size > 0 && !types.has(groupType)) continue
    const groupState = groupStateOf(context.state, groupId)
    if (states.size > 0 && !states.has(groupState.toLowerCase())) continue
    groups.push({ groupId, protocolType: protocolTypeOf(context.state, groupId), groupState, groupType })
  }
  context.respond(requestId, groups)
}
