export { allGroups, type ListedGroup } from './all-groups.ts'
export { commitOffsets, committedOffsets, offsetsByPartition } from './committed.ts'
export { deleteGroup } from './delete.ts'
export { describeGroup, withMembers } from './describe.ts'
export { describeHistory, type GroupHistory } from './history.ts'
export {
  groupLags,
  isBehind,
  type LagSummary,
  lagSummary,
  logEnds,
  type PartitionLag,
  partitionLags,
  shareLags,
  totalLag,
  worstFirst
} from './lag.ts'
export { type UnreadTimes, withLagSeconds } from './lag-seconds.ts'
export { mapInSlices } from './map-in-slices.ts'
export { listGroups } from './list.ts'
export { type OffsetChange, offsetChanges, type OffsetTarget } from './offset-target.ts'
export { firstRecord, firstTimestamp, recordsAt } from './records-at.ts'
export { namedPartitions, resetOffsets } from './reset-offsets.ts'
export { alterShareOffsets, shareOffsets, startsIn } from './share-offsets.ts'
export { findAnyGroup, findGroup, findShareGroup, type GroupMember, type GroupState } from './state.ts'
