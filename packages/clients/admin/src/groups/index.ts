export {
  commitOffsets,
  type CommittedOffset,
  committedOffsets,
  fetchCommitted,
  noMember,
  offsetsByPartition,
  offsetsOfGroups,
  sendCommit
} from './committed.ts'
export { deleteGroups } from './delete.ts'
export { describeGroups, withMembers } from './describe.ts'
export { describeHistories, type GroupHistory } from './history.ts'
export {
  isBehind,
  lagInRecords,
  logEnds,
  type PartitionLag,
  positionText,
  totalLag,
  unreadTimes,
  withSeconds
} from './lag.ts'
export { allGroups, type ListedGroup, listGroups } from './list.ts'
export { type OffsetChange, offsetChanges, type OffsetTarget } from './offset-target.ts'
export { firstRecord, firstTimestamp, recordsAt } from './records-at.ts'
export { namedPartitions, resetOffsets, type ResetOptions } from './reset-offsets.ts'
export { alterShareOffsets, offsetsOfShareGroups, type ShareOffset, shareOffsets, startsIn } from './share-offsets.ts'
export { findAnyGroup, findGroup, findShareGroup, type GroupMember, type GroupState } from './state.ts'
