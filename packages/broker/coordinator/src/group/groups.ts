import { CONSUMER_PROTOCOL_TYPE, GroupStateName } from './classic/classic-group.ts'
import type { GroupsState } from './state.ts'
import type { StreamsStateName } from './streams/streams-group.ts'

/** Whether a group has members, a stored group record or offsets. Pending transactional offsets count too. */
export function groupExists(state: GroupsState, groupId: string): boolean {
  return (
    groupTypeOf(state, groupId) !== 'classic' ||
    state.classicGroups.has(groupId) ||
    state.groupMetadata.has(groupId) ||
    state.offsets.hasAny(groupId) ||
    state.pendingOffsets.hasAny(groupId)
  )
}

/** Returns the state of a group, or Dead if it does not exist. */
export function groupStateOf(state: GroupsState, groupId: string): GroupStateName | StreamsStateName {
  const group = state.consumerGroups.get(groupId) ?? state.shareGroups.get(groupId) ?? state.streamsGroups.get(groupId)
  return group?.state ?? classicStateOf(state, groupId)
}

/** Returns the state of a classic group, or Dead if it does not exist. */
export function classicStateOf(state: GroupsState, groupId: string): GroupStateName {
  const classic = state.classicGroups.get(groupId)
  if (classic !== undefined) return classic.state
  return groupExists(state, groupId) ? GroupStateName.empty : GroupStateName.dead
}

export function* groupIds(state: GroupsState): Generator<string> {
  const { consumerGroups, shareGroups, classicGroups, groupMetadata, offsets, pendingOffsets } = state
  for (const { groupId } of consumerGroups) yield groupId
  for (const { groupId } of shareGroups) if (groupTypeOf(state, groupId) === 'share') yield groupId
  for (const { groupId } of state.streamsGroups) if (groupTypeOf(state, groupId) === 'streams') yield groupId
  const isListed = (groupId: string): boolean => groupTypeOf(state, groupId) !== 'classic'
  for (const groupId of classicGroups.keys()) if (!isListed(groupId)) yield groupId
  for (const groupId of groupMetadata.keys()) if (!classicGroups.has(groupId) && !isListed(groupId)) yield groupId
  for (const groupId of offsets.groupIds()) {
    if (classicGroups.has(groupId) || groupMetadata.has(groupId) || isListed(groupId)) continue
    if (offsets.hasAny(groupId)) yield groupId
  }
  for (const groupId of pendingOffsets.groupIds()) {
    if (classicGroups.has(groupId) || groupMetadata.has(groupId) || isListed(groupId) || offsets.hasAny(groupId))
      continue
    yield groupId
  }
}

/** Returns a type such as "consumer" or "connect", or '' for a group that has offsets but never had members. */
export function protocolTypeOf(state: GroupsState, groupId: string): string {
  const type = groupTypeOf(state, groupId)
  if (type !== 'classic') return type === 'consumer' ? CONSUMER_PROTOCOL_TYPE : type
  return state.classicGroups.get(groupId)?.protocolType ?? state.groupMetadata.get(groupId)?.protocolType ?? ''
}

export function groupTypeOf(state: GroupsState, groupId: string): 'classic' | 'consumer' | 'share' | 'streams' {
  if (state.consumerGroups.get(groupId) !== undefined) return 'consumer'
  if (state.shareGroups.get(groupId) !== undefined) return 'share'
  return state.streamsGroups.get(groupId) === undefined ? 'classic' : 'streams'
}
