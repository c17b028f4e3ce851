// Relocates a group that Kafka stored in a different partition than this cluster expects. The coordinator of that
// partition hands the group over to the correct partition and then deletes the local copy.
import { ErrorCode } from '@gregor/protocol'
import type { Misplaced } from '../relocation/inputs.ts'
import { committedResponse, type RequestId } from '../runtime/core.ts'
import { GroupStateName } from './classic/classic-group.ts'
import type { GroupContext } from './context.ts'
import { dropSoftState, groupRecordTombstones } from './delete-group.ts'
import { groupIds, groupStateOf, groupTypeOf } from './groups.ts'
import type { GroupRecord } from './records.ts'
import { appendShareChange } from './share/changes.ts'
import { shareGroupTombstones } from './share/delete-group.ts'
import { withNames } from './share/state-partitions.ts'
import { nextEpochRecord } from './streams/streams-group.ts'
import { appendTombstones, offsetTombstones } from './tombstones.ts'

export function listMisplacedGroups(
  context: GroupContext,
  isMisplaced: (groupId: string) => boolean
): Misplaced<GroupRecord>[] {
  const { state } = context
  return [...groupIds(state)].filter(isMisplaced).map((group) => {
    const offsets = [...state.offsets.committedTopics(group)].flatMap(([topic, partitions]) =>
      partitions.map(([partition, value]): GroupRecord => ({ type: 'offset', key: { group, topic, partition }, value }))
    )
    return {
      key: group,
      records: [...emptyGroupRecords(context, group), ...offsets],
      isUndecided: state.pendingOffsets.isAnyUndecided(group),
      isFinal: isFinal(context, group)
    }
  })
}

/** True if the group can no longer change. A misplaced group gets no heartbeats, so it eventually becomes empty. */
function isFinal({ state }: GroupContext, group: string): boolean {
  const isBusy = state.pendingOffsets.isAnyUndecided(group) || state.shareSoftState.get(group)?.job !== undefined
  return !isBusy && groupStateOf(state, group) === GroupStateName.empty
}

/**
 * Returns the records that recreate the group as an empty group. The members will rejoin the group on the new
 * coordinator.
 */
function emptyGroupRecords({ state, cluster, now }: GroupContext, group: string): GroupRecord[] {
  const consumerGroup = state.consumerGroups.get(group)
  if (consumerGroup !== undefined) {
    const { epoch } = consumerGroup
    return [
      { type: 'consumer-group', group, value: { epoch, metadataHash: 0 } },
      { type: 'consumer-target-epoch', group, value: epoch }
    ]
  }
  const shareGroup = state.shareGroups.get(group)
  if (shareGroup !== undefined) {
    const { epoch, states } = shareGroup.committed
    return [
      { type: 'share-group', group, value: { epoch, metadataHash: 0 } },
      { type: 'share-target-epoch', group, value: epoch },
      { type: 'share-states', group, value: withNames(states, cluster.topics) }
    ]
  }
  const streamsGroup = state.streamsGroups.get(group)
  if (streamsGroup !== undefined) {
    const { topology } = streamsGroup.header
    return [
      nextEpochRecord(streamsGroup),
      ...(topology ? [{ type: 'streams-topology', group, value: topology } as const] : [])
    ]
  }
  const stored = state.groupMetadata.get(group)
  if (stored === undefined) return []
  // Offset retention starts when a group becomes empty.
  const emptied = { ...stored, protocol: null, leader: null, members: [], currentStateTimestamp: now.wallMs }
  return [{ type: 'group', group, value: stored.members.length === 0 ? stored : emptied }]
}

/** Deletes the group's records. Share partition state is kept, because the relocated group still uses it. */
export function releaseGroup(context: GroupContext, group: string, requestId: RequestId<number>): void {
  if (!isFinal(context, group)) return context.respond(requestId, ErrorCode.NONE)
  const responses = [committedResponse(requestId, ErrorCode.NONE, (errorCode) => errorCode)]
  if (groupTypeOf(context.state, group) === 'share') {
    return appendShareChange(context, group, shareGroupTombstones(group), { responses })
  }
  appendTombstones(context, group, [...offsetTombstones(context, group), ...groupRecordTombstones(context, group)], {
    responses,
    whenComplete(next, errorCode) {
      if (errorCode === ErrorCode.NONE) dropSoftState(next, group)
    }
  })
}
