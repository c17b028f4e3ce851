export { allGroups, type ListedGroup } from './all-groups.ts'
export { commitOffsets, committedOffsets, offsetsByPartition } from './committed.ts'
export { withCoordinator } from './coordinator.ts'
export { deleteGroup } from './delete.ts'
export { deleteCommittedOffsets, deleteOffsets } from './delete-offsets.ts'
export { describeGroup, lagsOfGroup, withMembers } from './describe.ts'
export { groupLags } from './group-lags.ts'
export { describeHistory, type GroupHistory } from './history.ts'
export {
  type LagSummary,
  lagSummary,
  type PartitionLag,
  shareLags,
  subscribed,
  totalLag,
  unreadOffset,
  worstFirst
} from './lag.ts'
export { type UnreadTimes, withLagSeconds } from './lag-seconds.ts'
export { logEnds } from './log-ends.ts'
export { mapInSlices } from './map-in-slices.ts'
export { listGroups } from './list.ts'
export { type OffsetChange, offsetChanges, type OffsetTarget } from './offset-target.ts'
export { describeStarts, STARTS_GROUPS_MAX } from './positions.ts'
export { firstRecord, firstTimestamp, recordsAt } from './records-at.ts'
export { namedPartitions, resetOffsets } from './reset-offsets.ts'
export { alterShareOffsets, deleteShareOffsets, type ShareOffset, shareOffsets, startsIn } from './share-offsets.ts'
export { findAnyGroup, findGroup, findShareGroup, type GroupMember, type GroupState } from './state.ts'
export { inputTopicsOf } from './subscriptions.ts'
export { describeStreamsGroup, type StreamsWithLag, withTaskLags } from './streams.ts'
export { type StreamsFinding, streamsFindings } from './streams-findings.ts'
